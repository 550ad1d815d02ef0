// A TCP connection that can carry TLS. Without TLS, it only forwards each call. Servers and clients
// use the same class, each on one thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/basic_stream.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/core/rate_policy.hpp>
#include <boost/beast/core/role.hpp>
#include <boost/beast/websocket/teardown.hpp>

#include "api/service/tls_session.h"

namespace holdfast::api {

/// Counts the bytes of a connection without a limit: a slow connection is alive if bytes move.
class Meter {
  public:
    [[nodiscard]] uint64_t received() const { return received_; }
    [[nodiscard]] uint64_t sent() const { return sent_; }

  private:
    friend class boost::beast::rate_policy_access;
    static size_t available_read_bytes() { return SIZE_MAX; }
    static size_t available_write_bytes() { return SIZE_MAX; }
    void transfer_read_bytes(size_t size) { received_ += size; }
    void transfer_write_bytes(size_t size) { sent_ += size; }
    static void on_timer() {}

    uint64_t received_ = 0, sent_ = 0;
};

class TlsPipe;

class TlsStream {
  public:
    using Tcp =
        boost::beast::basic_stream<boost::asio::ip::tcp, boost::asio::any_io_executor, Meter>;
    using executor_type = Tcp::executor_type;
    using Error = boost::beast::error_code;
    using Done = std::move_only_function<void(Error, size_t)>;
    using Step = std::move_only_function<void()>;
    /// Runs a step of a handshake, now or later.
    using StepScheduler = std::function<void(Step)>;

    explicit TlsStream(boost::asio::ip::tcp::socket socket) : tcp_(std::move(socket)) {}
    explicit TlsStream(boost::asio::io_context& io) : tcp_(io) {}
    TlsStream(TlsStream&&) noexcept = default;
    ~TlsStream();

    /// Whether a client that has sent something begins with a greeting of TLS. Before any read.
    [[nodiscard]] bool offers_tls();
    /// Whether the other side is on this machine. No packet from elsewhere can have such a sender.
    [[nodiscard]] bool is_local() const;
    /// Call it once, on a connected stream without pending operations. `done` has no size.
    void handshake(TlsSession session, const StepScheduler& pace, Done done);
    /// Null: this connection has no TLS.
    [[nodiscard]] SSL* tls() const;
    /// Why the handshake failed.
    [[nodiscard]] std::string failure() const;
    /// The other side will read an end after all that was written.
    void end_sending();
    /// Whether the other side has closed the connection. If the next request has arrived already,
    /// it has not. Not during a read.
    [[nodiscard]] bool has_ended();

    [[nodiscard]] Tcp& tcp();
    [[nodiscard]] const Tcp& tcp() const;
    executor_type get_executor() { return tcp().get_executor(); }
    boost::asio::ip::tcp::socket& socket() { return tcp().socket(); }
    [[nodiscard]] const Meter& meter() { return tcp().rate_policy(); }
    template <class Time>
    void expires_after(Time time) {
        tcp().expires_after(time);
    }
    template <class Time>
    void expires_at(Time time) {
        tcp().expires_at(time);
    }
    void expires_never() { tcp().expires_never(); }
    void cancel() { tcp().cancel(); }
    void close() { tcp().close(); }

    // Not a recursion: each handler runs from the event loop, after these have returned.
    // NOLINTBEGIN(misc-no-recursion)
    template <class Buffers, class Handler>
    void async_read_some(const Buffers& buffers, Handler&& handler) {
        if (pipe_ == nullptr) {
            tcp_.async_read_some(buffers, std::forward<Handler>(handler));
            return;
        }
        boost::asio::mutable_buffer into;
        for (auto at = boost::asio::buffer_sequence_begin(buffers);
             into.size() == 0 && at != boost::asio::buffer_sequence_end(buffers); ++at)
            into = *at;
        read_tls(into, std::forward<Handler>(handler));
    }

    template <class Buffers, class Handler>
    void async_write_some(const Buffers& buffers, Handler&& handler) {
        if (pipe_ == nullptr) {
            tcp_.async_write_some(buffers, std::forward<Handler>(handler));
            return;
        }
        // Together, since each write to TLS costs a record and a system call.
        std::string plain(std::min(boost::asio::buffer_size(buffers), write_bytes_max), '\0');
        boost::asio::buffer_copy(boost::asio::buffer(plain), buffers);
        write_tls(plain, std::forward<Handler>(handler));
    }

    /// With TLS, first reports the end there.
    template <class Handler>
    void async_teardown(boost::beast::role_type role, Handler&& handler) {
        end_tls();
        using boost::beast::async_teardown;
        async_teardown(role, tcp(), std::forward<Handler>(handler));
    }
    // NOLINTEND(misc-no-recursion)

  private:
    /// Encrypting so much takes less than a tenth of a millisecond.
    static constexpr size_t write_bytes_max = size_t{128} * 1024;
    void read_tls(boost::asio::mutable_buffer into, Done done);
    void write_tls(std::string_view plain, Done done);
    void end_tls();

    Tcp tcp_;                        ///< moved into the pipe when TLS begins
    std::shared_ptr<TlsPipe> pipe_;  ///< pending writes keep it as well
};

/// The same as `handshake`, for coroutines.
template <class Token>
auto async_handshake(TlsStream& stream, TlsSession session, Token&& token) {
    return boost::asio::async_initiate<Token, void(TlsStream::Error, size_t)>(
        [&stream](auto&& handler, TlsSession begun) {
            stream.handshake(std::move(begun), {}, std::forward<decltype(handler)>(handler));
        },
        token, std::move(session));
}

// Beast finds these two by their names, for a WebSocket on this stream.
inline void beast_close_socket(TlsStream& stream) {
    stream.close();
}
template <class Handler>
// NOLINTNEXTLINE(misc-no-recursion): see TlsStream
void async_teardown(boost::beast::role_type role, TlsStream& stream, Handler&& handler) {
    stream.async_teardown(role, std::forward<Handler>(handler));
}

}  // namespace holdfast::api
