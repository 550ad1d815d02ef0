// Rights from names in certificates.
#include "api/service/server_tls.h"

#include <algorithm>

#include <fmt/format.h>

namespace holdfast::api {

std::optional<ClientRight> parse_client_right(std::string_view text) {
    const size_t sign = text.rfind('=');
    if (sign == std::string_view::npos || sign == 0) return std::nullopt;
    const std::string_view right = text.substr(sign + 1);
    ClientRight parsed{
        .name = std::string(text.substr(0, sign)), .is_operator = false, .reader = {}};
    if (right == "operator") {
        parsed.is_operator = true;
        return parsed;
    }
    parsed.reader = fixed_from_hex<Address>(right);
    return parsed.reader ? std::optional(parsed) : std::nullopt;
}

std::string ClientProof::refused(std::time_t now) const {
    if (name.empty()) return {};
    if (!refusal.empty()) return fmt::format("{}: {}", name, refusal);
    return until > now ? "" : fmt::format("{}: certificate has expired", name);
}

bool ServerTls::knows_operators() const {
    return std::ranges::any_of(rules_.rights, &ClientRight::is_operator);
}

ClientProof ServerTls::proof_of(const SSL* ssl) const {
    const PeerCertificate shown = peer_certificate(ssl);
    if (shown.names.empty()) return {};
    const auto named = std::ranges::find_if_not(shown.names, &std::string::empty);
    ClientProof proof{.name = named == shown.names.end() ? "without a name" : *named,
                      .refusal = shown.refusal,
                      .until = shown.until};
    if (!proof.refusal.empty()) return proof;
    for (const ClientRight& right : rules_.rights) {
        if (right.name != "*" && std::ranges::find(shown.names, right.name) == shown.names.end())
            continue;
        proof.is_operator = proof.is_operator || right.is_operator;
        if (!proof.reader) proof.reader = right.reader;
    }
    return proof;
}

std::shared_ptr<const TlsCertificate> ServerTls::certificate() const {
    const MutexLock lock(mutex_);
    return certificate_;
}

void ServerTls::replace(std::shared_ptr<const TlsCertificate> next) {
    const MutexLock lock(mutex_);
    certificate_ = std::move(next);
    problem_.clear();
}

std::string ServerTls::problem() const {
    const MutexLock lock(mutex_);
    return problem_;
}

void ServerTls::set_problem(std::string problem) {
    const MutexLock lock(mutex_);
    problem_ = std::move(problem);
}

bool ServerTls::expires_soon() const {
    constexpr std::time_t month_seconds = 30 * 24 * 3600;
    const auto now = certificate();
    const std::time_t late = std::min((now->until() - now->from()) / 4, month_seconds);
    return now->until() - std::time(nullptr) < late;
}

uint64_t ServerTls::seconds_left() const {
    return static_cast<uint64_t>(
        std::max<std::time_t>(certificate()->until() - std::time(nullptr), 0));
}

}  // namespace holdfast::api
