// TLS of a node's listeners: the certificate with its key, and what clients must show.
#pragma once

#include <atomic>
#include <ctime>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/service/tls_session.h"
#include "base/bytes.h"
#include "base/mutex.h"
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

/// The certificate of a server with its key, from PEM files as certbot, step-ca and other CAs write
/// them. Also the CAs of its clients.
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

/// What a client may do whose certificate has this name.
struct ClientRight {
    std::string name;               ///< common or alternative name; "*": every client
    bool is_operator = false;       ///< like a client with the operator's token
    std::optional<Address> reader;  ///< like a client with a pass of this account
    bool operator==(const ClientRight&) const = default;
};
/// "NAME=operator" or "NAME=0xACCOUNT"; null: it is neither.
std::optional<ClientRight> parse_client_right(std::string_view text);

/// What a client may do because of its certificate.
struct ClientProof {
    std::string name;     ///< for messages; empty: none was shown
    std::string refusal;  ///< why the certificate does not count; empty: it does
    std::time_t until = 0;
    bool is_operator = false;
    std::optional<Address> reader = {};

    /// Why the client is refused now. Empty: it is not.
    [[nodiscard]] std::string refused(std::time_t now) const;
};

/// TLS as all listeners of a node share it: the present certificate, and what clients may do that
/// have one of their own. Thread-safe.
class ServerTls {
  public:
    struct Rules {
        std::vector<ClientRight> rights;
        bool is_client_required = false;  ///< refuse clients without a certificate
        bool allows_local_http = true;    ///< plain HTTP from this machine
    };
    ServerTls(Rules rules, std::shared_ptr<const TlsCertificate> first)
        : rules_(std::move(rules)), certificate_(std::move(first)) {}

    [[nodiscard]] const Rules& rules() const { return rules_; }
    /// Whether operators can prove themselves with a certificate.
    [[nodiscard]] bool knows_operators() const;
    [[nodiscard]] ClientProof proof_of(const SSL* ssl) const;

    [[nodiscard]] std::shared_ptr<const TlsCertificate> certificate() const;
    /// For new connections. Older ones keep theirs.
    void replace(std::shared_ptr<const TlsCertificate> next);
    /// Why the files have no better certificate than the present one; empty: they have no other.
    [[nodiscard]] std::string problem() const;
    void set_problem(std::string problem);
    /// Until the certificate expires; 0: it has.
    [[nodiscard]] uint64_t seconds_left() const;
    /// Whether its renewal is late: most programs renew it when a third of its time is left.
    [[nodiscard]] bool expires_soon() const;

    std::atomic<uint64_t> handshakes{0};
    std::atomic<uint64_t> handshakes_failed{0};

  private:
    Rules rules_;
    mutable Mutex mutex_;
    std::shared_ptr<const TlsCertificate> certificate_ GUARDED_BY(mutex_);
    std::string problem_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::api
