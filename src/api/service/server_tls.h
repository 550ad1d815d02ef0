// TLS as all listeners of a node share it: the present certificate, and what clients may do that
// have one of their own. Thread-safe.
#pragma once

#include <atomic>
#include <deque>
#include <optional>

#include "api/service/tls_certificate.h"
#include "base/bytes.h"
#include "base/mutex.h"

namespace holdfast::api {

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
