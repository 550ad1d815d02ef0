// The certificate of a server with its key, from PEM files as certbot, step-ca and other CAs write
// them. Also the CAs of its clients.
#pragma once

#include <ctime>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/service/tls_session.h"
#include "base/result.h"

namespace holdfast::api {

namespace errc {
/// A certificate or key cannot be used. The message names the file, and what is wrong with it.
inline constexpr Errc tls_unusable{"tls.unusable"};
}  // namespace errc

struct PemFile {
    std::string name;  ///< for messages; empty: there is no such file
    std::string text;
    bool operator==(const PemFile&) const = default;
};

struct TlsFiles {
    PemFile certificate;  ///< with its chain
    PemFile key;
    PemFile client_ca;  ///< certificates, and lists of those that were revoked
    bool operator==(const TlsFiles&) const = default;
};

/// The certificate that a client showed.
struct PeerCertificate {
    std::vector<std::string> names;  ///< the common name first, then the alternative names
    std::string refusal;             ///< why it does not count; empty: it does
    std::time_t until = 0;
};

/// Does not change, so several threads can use it.
class TlsCertificate {
  public:
    /// The passphrase of an encrypted key. Not called for other keys.
    using Passphrase = std::function<Result<std::string>()>;
    /// Also for a certificate that clients refuse. Errors: errc::tls_unusable.
    static Result<std::shared_ptr<const TlsCertificate>> create(const TlsFiles& files,
                                                                const Passphrase& passphrase);
    ~TlsCertificate();
    TlsCertificate(const TlsCertificate&) = delete;
    TlsCertificate& operator=(const TlsCertificate&) = delete;

    [[nodiscard]] TlsSession server_session() const;
    /// Whether it is valid for this host name.
    [[nodiscard]] bool names(std::string_view host) const;
    /// Why clients refuse it or its chain now, such as "has expired on ..."; empty: they do not.
    [[nodiscard]] std::string refusal() const;
    /// The common name of an issuer in the chain, if that ends before the certificate itself.
    [[nodiscard]] const std::optional<std::string>& issuer_that_ends() const {
        return issuer_that_ends_;
    }
    /// Of the certificate in the chain that ends first.
    [[nodiscard]] std::time_t from() const { return from_; }
    [[nodiscard]] std::time_t until() const { return until_; }

  private:
    TlsCertificate() = default;
    Status use_certificate(const TlsFiles& files, const Passphrase& passphrase);
    Status use_client_ca(const PemFile& file);

    SSL_CTX* context_ = nullptr;
    std::time_t from_ = 0, until_ = 0;
    std::time_t valid_from_ = 0;  ///< for all of the chain
    std::optional<std::string> issuer_that_ends_;
    std::string path_error_;
};

/// For the end of a sentence about the expiry. `issuer`: see issuer_that_ends.
std::string cause_of_end(const std::optional<std::string>& issuer);

/// After a handshake. The names are empty if the client showed none.
PeerCertificate peer_certificate(const SSL* ssl);

}  // namespace holdfast::api
