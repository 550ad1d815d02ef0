// TLS between two buffers in memory, so that timeouts, limits and the counting of bytes stay those
// of the TCP stream.
#include "api/http/tls_stream.h"

#include <deque>
#include <tuple>

#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <openssl/err.h>
#include <openssl/x509_vfy.h>
#include <poll.h>
#include <sys/socket.h>

#include "base/check.h"

namespace holdfast::api {

namespace asio = boost::asio;

/// Handlers own the pipe's user, which owns the pipe. So the pipe keeps no handler: they are in the
/// pending operations of the TCP stream.
class TlsPipe : public std::enable_shared_from_this<TlsPipe> {
  public:
    using Error = TlsStream::Error;
    using Done = TlsStream::Done;

    TlsPipe(TlsStream::Tcp next, TlsSession session)
        : tcp(std::move(next)), ssl(std::move(session)), received_(received_bytes_max) {
        BIO* in = BIO_new(BIO_s_mem());
        BIO* out = BIO_new(BIO_s_mem());
        CHECK(in != nullptr && out != nullptr, "there is memory for a connection");
        BIO_set_mem_eof_return(in, -1);  // empty is not the end
        SSL_set_bio(ssl.get(), in, out);
    }

    void handshake(const TlsStream::StepScheduler& pace, Done done);
    void read(asio::mutable_buffer into, Done done, bool is_in_handler);
    void write(std::string_view plain, Done done);
    void end() {
        if (SSL_is_init_finished(ssl.get()) == 0) return;
        SSL_shutdown(ssl.get());
        ERR_clear_error();
        send(0, {});
    }

    TlsStream::Tcp tcp;
    TlsSession ssl;
    std::string failure;

  private:
    /// Most requests are shorter. Each connection needs this memory all the time.
    static constexpr size_t received_bytes_max = size_t{8} * 1024;
    static constexpr size_t responses_max = 64;
    struct Write {
        std::string bytes;
        size_t plain_bytes;
        Done on_sent;
    };
    using Writes = std::deque<Write>;

    void send(size_t plain_bytes, Done on_sent);
    void write_next(const std::shared_ptr<Writes>& writes);
    void fail_handshake(Done done);

    std::vector<char> received_;
    std::weak_ptr<Writes> writes_;  ///< owned by the handler of the pending write
};

namespace {

std::string failure_of(const SSL* ssl) {
    const unsigned long code = ERR_peek_error();
    const char* reason = ERR_reason_error_string(code);
    std::string text = reason == nullptr ? "no common form of TLS" : reason;
    if (const long found = SSL_get_verify_result(ssl); found != X509_V_OK)
        text = X509_verify_cert_error_string(found);
    // The first bytes of a plain HTTP response are not a version of TLS.
    if (ERR_GET_LIB(code) == ERR_LIB_SSL && ERR_GET_REASON(code) == SSL_R_WRONG_VERSION_NUMBER)
        text = "the answer is not TLS: this port may have plain HTTP";
    ERR_clear_error();
    return text;
}

}  // namespace

// Not a recursion: each step but the first runs in the handler of a read.
// NOLINTBEGIN(misc-no-recursion)

void TlsPipe::handshake(const TlsStream::StepScheduler& pace, Done done) {
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl.get());
    if (result != 1 && SSL_get_error(ssl.get(), result) != SSL_ERROR_WANT_READ)
        return fail_handshake(std::move(done));
    // Only after this write: the stream keeps the deadline of a write that is pending.
    if (result == 1) return send(0, std::move(done));
    send(0, {});
    tcp.async_read_some(asio::buffer(received_), [self = shared_from_this(), pace,
                                                  done = std::move(done)](Error error,
                                                                          size_t size) mutable {
        if (error) {
            self->failure = error.message();
            return done(error, 0);
        }
        BIO_write(SSL_get_rbio(self->ssl.get()), self->received_.data(), static_cast<int>(size));
        auto next = [self, pace, done = std::move(done)]() mutable {
            self->handshake(pace, std::move(done));
        };
        if (pace) return pace(std::move(next));
        next();
    });
}

/// First sends the alert that tells the other side why.
void TlsPipe::fail_handshake(Done done) {
    failure = failure_of(ssl.get());
    send(0, [self = shared_from_this(), done = std::move(done)](Error, size_t) mutable {
        done(asio::error::connection_aborted, 0);
    });
}

void TlsPipe::read(asio::mutable_buffer into, Done done, bool is_in_handler) {
    ERR_clear_error();
    const auto capacity = static_cast<int>(std::min<size_t>(into.size(), INT32_MAX));
    const int got = capacity == 0 ? 0 : SSL_read(ssl.get(), into.data(), capacity);
    const int problem = got > 0 || capacity == 0 ? SSL_ERROR_NONE : SSL_get_error(ssl.get(), got);
    send(0, {});  // an alert, or the answer to a change of keys
    if (problem != SSL_ERROR_WANT_READ) {
        Error error;
        if (problem != SSL_ERROR_NONE)
            error = problem == SSL_ERROR_ZERO_RETURN ? Error(asio::error::eof)
                                                     : Error(asio::error::connection_reset);
        const auto size = static_cast<size_t>(std::max(got, 0));
        if (is_in_handler) return done(error, size);
        return asio::post(tcp.get_executor(),
                          [done = std::move(done), error, size]() mutable { done(error, size); });
    }
    tcp.async_read_some(asio::buffer(received_), [self = shared_from_this(), into,
                                                  done = std::move(done)](Error error,
                                                                          size_t size) mutable {
        if (error) return done(error, 0);
        BIO_write(SSL_get_rbio(self->ssl.get()), self->received_.data(), static_cast<int>(size));
        self->read(into, std::move(done), true);
    });
}

void TlsPipe::write(std::string_view plain, Done done) {
    ERR_clear_error();
    const int taken =
        plain.empty() ? 0 : SSL_write(ssl.get(), plain.data(), static_cast<int>(plain.size()));
    if (taken > 0) return send(static_cast<size_t>(taken), std::move(done));
    const Error error = plain.empty() ? Error{} : Error(asio::error::broken_pipe);
    asio::post(tcp.get_executor(), [done = std::move(done), error]() mutable { done(error, 0); });
}

/// Sends all that TLS has ready.
void TlsPipe::send(size_t plain_bytes, Done on_sent) {
    BIO* out = SSL_get_wbio(ssl.get());
    char* data = nullptr;
    const long size = BIO_get_mem_data(out, &data);
    if (size <= 0 && !on_sent) return;
    Write write{.bytes = std::string(data, static_cast<size_t>(std::max(size, 0L))),
                .plain_bytes = plain_bytes,
                .on_sent = std::move(on_sent)};
    static_cast<void>(BIO_reset(out));
    if (const auto writes = writes_.lock()) {
        // The other side asks again and again for new keys, and does not read the answers.
        if (!write.on_sent && writes->size() >= responses_max) return tcp.close();
        return writes->push_back(std::move(write));
    }
    const auto writes = std::make_shared<Writes>();
    writes->push_back(std::move(write));
    writes_ = writes;
    write_next(writes);
}

void TlsPipe::write_next(const std::shared_ptr<Writes>& writes) {
    asio::async_write(tcp, asio::buffer(writes->front().bytes),
                      [self = shared_from_this(), writes](Error error, size_t) {
                          Write written = std::move(writes->front());
                          writes->pop_front();
                          if (writes->empty())
                              self->writes_.reset();
                          else
                              self->write_next(writes);
                          if (written.on_sent)
                              written.on_sent(error, error ? 0 : written.plain_bytes);
                      });
}

// NOLINTEND(misc-no-recursion)

TlsStream::~TlsStream() {
    if (pipe_ != nullptr) pipe_->tcp.close();  // ends writes that nothing waits for
}

TlsStream::Tcp& TlsStream::tcp() {
    return pipe_ == nullptr ? tcp_ : pipe_->tcp;
}

const TlsStream::Tcp& TlsStream::tcp() const {
    return pipe_ == nullptr ? tcp_ : pipe_->tcp;
}

bool TlsStream::offers_tls() {
    constexpr char handshake_record = 22;  // [RFC 8446 §5.1]
    char first = 0;
    return ::recv(socket().native_handle(), &first, 1, MSG_PEEK | MSG_DONTWAIT) == 1 &&
           first == handshake_record;
}

bool TlsStream::is_local() const {
    Error error;
    const auto there = tcp().socket().remote_endpoint(error).address();
    const auto here = tcp().socket().local_endpoint(error).address();
    if (error) return false;
    const bool is_mapped = there.is_v6() && there.to_v6().is_v4_mapped();
    return there == here || there.is_loopback() ||
           (is_mapped &&
            asio::ip::make_address_v4(asio::ip::v4_mapped, there.to_v6()).is_loopback());
}

SSL* TlsStream::tls() const {
    return pipe_ == nullptr ? nullptr : pipe_->ssl.get();
}

std::string TlsStream::failure() const {
    return pipe_ == nullptr ? "" : pipe_->failure;
}

void TlsStream::handshake(TlsSession session, const StepScheduler& pace, Done done) {
    pipe_ = std::make_shared<TlsPipe>(std::move(tcp_), std::move(session));
    pipe_->handshake(pace, std::move(done));
}

void TlsStream::end_tls() {
    if (pipe_ != nullptr) pipe_->end();
}

void TlsStream::end_sending() {
    end_tls();
    Error ignored;
    std::ignore = socket().shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
}

bool TlsStream::has_ended() {
    if (pipe_ != nullptr) {
        // Before it closes the connection, a client sends an alert.
        pollfd socket_now{.fd = socket().native_handle(), .events = POLLRDHUP, .revents = 0};
        return ::poll(&socket_now, 1, 0) != 0;
    }
    char next = 0;
    // NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): it does not wait
    return ::recv(socket().native_handle(), &next, 1, MSG_PEEK | MSG_DONTWAIT) == 0;
}

void TlsStream::read_tls(asio::mutable_buffer into, Done done) {
    pipe_->read(into, std::move(done), false);
}

void TlsStream::write_tls(std::string_view plain, Done done) {
    pipe_->write(plain, std::move(done));
}

}  // namespace holdfast::api
