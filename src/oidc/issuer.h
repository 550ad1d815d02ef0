// An issuer of tokens: what it publishes, and when its keys are fetched again.
#pragma once

#include <memory>
#include <vector>

#include "base/time.h"
#include "oidc/errors.h"
#include "oidc/public_key.h"

namespace holdfast::oidc {

// What an issuer publishes: where its keys are [OIDC Discovery], and the keys [RFC 7517 §5]. The
// caller fetches both. All errors are errc::keys_unusable.

inline constexpr size_t document_bytes_max = size_t{1} << 20;
inline constexpr size_t keys_max = 256;

using KeySet = std::vector<PublicKey>;

/// Leaves out the keys that it cannot use. So the result can be empty: all keys are withdrawn.
Result<KeySet> parse_key_set(std::string_view document);

/// Whether keys from this URL can be trusted: it has HTTPS, or HTTP to this machine.
bool is_safe_url(std::string_view url);
std::string metadata_url(std::string_view issuer);
/// `metadata`: the document at metadata_url(issuer).
Result<std::string> keys_url_in(std::string_view metadata, std::string_view issuer);

struct FetchTimes {
    Duration regular = 5min;  ///< so long can a withdrawn key still be accepted
    Duration pause = 10s;     ///< after a failure, and between fetches for unknown keys
};

/// The issuer's keys as last fetched, and when to fetch them again. Strangers can show tokens with
/// unknown keys, so these cause at most one fetch in each pause.
class KeyCache {
  public:
    /// Keys outlast an outage of the issuer. But blocking it must not keep a stolen key valid.
    static constexpr Duration age_max = 24h;

    explicit KeyCache(FetchTimes times) : times_(times) {}

    /// Null: none were fetched, or too long ago. The pointer changes only with the keys.
    [[nodiscard]] std::shared_ptr<const KeySet> keys(Instant now) const;
    [[nodiscard]] bool has_failed() const { return has_failed_; }  ///< the last fetch
    [[nodiscard]] Instant next_fetch() const;
    /// Whether a fetch is running or due, so that a short wait may bring other keys.
    [[nodiscard]] bool is_fetching(Instant now) const { return is_running_ || next_fetch() <= now; }

    void on_unknown_key() { is_requested_ = true; }
    void start_fetch(Instant now);
    /// Returns whether the keys have changed.
    bool end_fetch(Instant now, const Result<KeySet>& fetched);

  private:
    FetchTimes times_;
    std::shared_ptr<const KeySet> keys_;
    Instant fetched_at_, next_regular_, next_requested_;
    bool is_requested_ = false, is_running_ = false, has_failed_ = false;
};

}  // namespace holdfast::oidc
