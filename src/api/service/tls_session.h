// The TLS state of a connection, for code that does not need the stream around it.
#pragma once

#include <memory>

#include <openssl/ssl.h>

namespace holdfast::api {

struct TlsSessionFreer {
    void operator()(SSL* ssl) const { SSL_free(ssl); }
};
/// The TLS state of one connection. It already knows whether it calls or answers.
using TlsSession = std::unique_ptr<SSL, TlsSessionFreer>;

}  // namespace holdfast::api
