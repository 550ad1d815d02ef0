// How this program calls nodes by HTTPS: which servers it trusts, and its own certificate.
#pragma once

#include <memory>
#include <string>

#include "api/service/tls_session.h"
#include "rpc_client/errors.h"

namespace holdfast::rpc_client {

/// Name files in PEM: certificates that commands trust in addition to the system's, and this
/// client's own certificate with its key.
inline constexpr const char* ca_variable = "HOLDFAST_CA";
inline constexpr const char* certificate_variable = "HOLDFAST_CERTIFICATE";

class HttpsCaller {
  public:
    /// `ca`: see NodeAddress. Errors: errc::rpc_tls.
    static Result<std::shared_ptr<const HttpsCaller>> create(const std::string& ca);
    ~HttpsCaller();
    HttpsCaller(const HttpsCaller&) = delete;
    HttpsCaller& operator=(const HttpsCaller&) = delete;

    /// The server must prove that it is `host`, a name or an address.
    [[nodiscard]] api::TlsSession call(const std::string& host) const;

  private:
    struct Trust;
    HttpsCaller();
    Status trust(const std::string& file);
    Status use_certificate(const std::string& file);

    std::unique_ptr<Trust> trust_;
    SSL_CTX* context_;
};

}  // namespace holdfast::rpc_client
