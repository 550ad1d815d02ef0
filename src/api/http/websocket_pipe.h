// A layer between Beast's WebSocket and its socket. A system call costs more than a response, so
// one call reads many requests, and one writes many responses. Used only on the loop's thread.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/buffer.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/bind_handler.hpp>
#include <boost/beast/core/buffer_traits.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/core/role.hpp>
#include <boost/beast/websocket/teardown.hpp>

namespace holdfast::api {

/// Text messages, one frame each. [RFC 6455 §5.2] They are copied together, since Asio gives at
/// most 16 buffers to one system call.
class TextFrames {
  public:
    using Message = std::shared_ptr<const std::string>;

    /// Takes messages from the front of `queue`: about `bytes_max` in total, but at least one.
    static TextFrames take(std::deque<Message>& queue, size_t bytes_max);
    [[nodiscard]] std::array<boost::asio::const_buffer, 2> buffers() const {
        return {boost::asio::buffer(joined_), boost::asio::buffer(*last_)};
    }
    [[nodiscard]] size_t message_bytes() const { return message_bytes_; }

  private:
    std::string joined_;  ///< all bytes before the last message
    Message last_;        ///< not copied: a large message is always alone
    size_t message_bytes_ = 0;
};

/// A stream for Beast. The handlers keep its user alive, and the user owns the stream.
template <class Next>
class WebsocketPipe {
  public:
    using executor_type = typename Next::executor_type;
    using Error = boost::beast::error_code;

    explicit WebsocketPipe(Next next) : next_(std::move(next)) {}
    executor_type get_executor() { return next_.get_executor(); }
    Next& next_layer() { return next_; }
    [[nodiscard]] const Next& next_layer() const { return next_; }

    // Not a recursion: each handler runs from the event loop.
    // NOLINTBEGIN(misc-no-recursion)
    template <class Buffers, class Handler>
    void async_read_some(const Buffers& buffers, Handler&& handler) {
        if (ahead_.size() > 0)
            return boost::asio::post(
                get_executor(), boost::beast::bind_handler(std::forward<Handler>(handler), Error{},
                                                           take_ahead(buffers)));
        if (space_.empty()) space_.resize(ahead_bytes_max);
        next_.async_read_some(boost::asio::buffer(space_),
                              [this, buffers, handler = std::forward<Handler>(handler)](
                                  Error error, size_t size) mutable {
                                  ahead_ = boost::asio::buffer(space_, size);
                                  handler(error, take_ahead(buffers));
                              });
    }

    /// Writes all buffers, so the bytes of one call stay together.
    template <class Buffers, class Handler>
    void async_write_some(const Buffers& buffers, Handler&& handler) {
        Write write{.buffers = {boost::asio::buffer_sequence_begin(buffers),
                                boost::asio::buffer_sequence_end(buffers)},
                    .on_sent = std::forward<Handler>(handler)};
        if (const auto writes = writes_.lock()) return writes->push_back(std::move(write));
        const auto writes = std::make_shared<Writes>();
        writes->push_back(std::move(write));
        writes_ = writes;
        write_next(writes);
    }

  private:
    static constexpr size_t ahead_bytes_max = size_t{16} * 1024;
    struct Write {
        std::vector<boost::asio::const_buffer> buffers;
        std::move_only_function<void(Error, size_t)> on_sent;
    };
    using Writes = std::deque<Write>;

    template <class Buffers>
    size_t take_ahead(const Buffers& buffers) {
        const size_t size = boost::asio::buffer_copy(buffers, ahead_);
        ahead_ += size;
        return size;
    }

    void write_next(const std::shared_ptr<Writes>& writes) {
        boost::asio::async_write(next_, writes->front().buffers,
                                 [this, writes](Error error, size_t size) {
                                     auto on_sent = std::move(writes->front().on_sent);
                                     writes->pop_front();
                                     if (writes->empty())
                                         writes_.reset();
                                     else
                                         write_next(writes);
                                     on_sent(error, size);
                                 });
    }

    Next next_;
    std::vector<char> space_;  ///< empty before the first read
    boost::asio::const_buffer ahead_;
    /// Owned by the handler of the pending write: if that never runs, nothing leaks.
    std::weak_ptr<Writes> writes_;
};

template <class Next, class Handler>
void async_teardown(boost::beast::role_type role, WebsocketPipe<Next>& pipe, Handler&& handler) {
    using boost::beast::websocket::async_teardown;
    async_teardown(role, pipe.next_layer(), std::forward<Handler>(handler));
}
// NOLINTEND(misc-no-recursion)

}  // namespace holdfast::api
