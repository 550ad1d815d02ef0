// An issuer of tokens: what it publishes, and when its keys are fetched again.
#include "oidc/issuer.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/loopback.h"
#include "base/saved_text.h"
#include "oidc/text.h"

namespace holdfast::oidc {

// Unknown members of both documents are ignored, as their standards demand.

Result<KeySet> parse_key_set(std::string_view document) {
    const auto set = parse_object(TRY(saved_text(document, errc::keys_unusable)));
    const boost::json::value* listed = set ? set->if_contains("keys") : nullptr;
    if (listed == nullptr || !listed->is_array())
        return fail(errc::keys_unusable, R"(not a key set in JSON: {"keys": [...]})");
    if (listed->get_array().size() > keys_max)
        return fail(errc::keys_unusable, fmt::format("more than {} keys", keys_max));
    KeySet keys;
    for (const boost::json::value& jwk : listed->get_array()) {
        if (!jwk.is_object()) continue;
        if (auto key = PublicKey::from_jwk(jwk.get_object())) keys.push_back(std::move(*key));
    }
    return keys;
}

bool is_safe_url(std::string_view url) {
    const bool is_https = url.starts_with("https://");
    if (!is_https && !url.starts_with("http://")) return false;
    if (!std::ranges::all_of(url, [](char one) { return one > ' ' && one <= '~'; })) return false;
    std::string_view host = url.substr(url.find("//") + 2);
    host = host.substr(0, host.find_first_of("/?#"));
    if (host.empty() || host.contains('@')) return false;
    return is_https || is_loopback(host.ends_with(']') ? host : host.substr(0, host.rfind(':')));
}

std::string metadata_url(std::string_view issuer) {
    if (issuer.ends_with('/')) issuer.remove_suffix(1);  // [OIDC Discovery §4.1]
    return fmt::format("{}/.well-known/openid-configuration", issuer);
}

Result<std::string> keys_url_in(std::string_view metadata, std::string_view issuer) {
    const auto members = parse_object(TRY(saved_text(metadata, errc::keys_unusable)));
    if (!members) return fail(errc::keys_unusable, "not a JSON object");
    // [OIDC Discovery §4.3]
    if (const std::string_view named = string_member(*members, "issuer"); named != issuer)
        return fail(errc::keys_unusable,
                    fmt::format("its issuer {} is not exactly oidc.issuer", excerpt(named)));
    const std::string_view url = string_member(*members, "jwks_uri");
    if (!is_safe_url(url) || (issuer.starts_with("https:") && !url.starts_with("https:")))
        return fail(errc::keys_unusable,
                    fmt::format("its jwks_uri {} is not a URL with https", excerpt(url)));
    return std::string(url);
}

// A regular fetch starts no pause: a key that appears just after it is still accepted at once.

std::shared_ptr<const KeySet> KeyCache::keys(Instant now) const {
    return now - fetched_at_ < age_max ? keys_ : nullptr;
}

Instant KeyCache::next_fetch() const {
    return is_requested_ ? std::min(next_regular_, next_requested_) : next_regular_;
}

void KeyCache::start_fetch(Instant now) {
    if (std::exchange(is_requested_, false)) next_requested_ = now + times_.pause;
    is_running_ = true;
}

bool KeyCache::end_fetch(Instant now, const Result<KeySet>& fetched) {
    is_running_ = false;
    has_failed_ = !fetched;
    next_regular_ = now + (fetched ? times_.regular : times_.pause);
    if (!fetched) return false;
    fetched_at_ = now;
    if (keys_ != nullptr && *keys_ == *fetched) return false;
    keys_ = std::make_shared<const KeySet>(*fetched);
    return true;
}

}  // namespace holdfast::oidc
