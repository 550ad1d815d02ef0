// What clients may do that show a JWT of the node's OIDC issuer. All listeners share it. A thread
// of its own fetches the issuer's keys, so no call here waits for the issuer. Thread-safe.
#pragma once

#include <condition_variable>
#include <map>
#include <thread>

#include "api/service/server_tls.h"
#include "base/log.h"
#include "oidc/issuer.h"
#include "oidc/token.h"

namespace holdfast::api {

class TokenAuth {
  public:
    /// So many valid tokens are remembered, and as many others: strangers cannot evict the first.
    static constexpr size_t tokens_max = 10'000;

    struct Settings {
        oidc::TokenRules rules;
        std::vector<ClientRight> rights;
        oidc::FetchTimes times;
        /// May block, but must return soon after a stop.
        std::function<Result<oidc::KeySet>(const std::stop_token& stop)> fetch_keys;
    };
    TokenAuth(Settings settings, Logger logger);

    // Errors of both: oidc::errc.
    [[nodiscard]] Status check_operator(std::string_view token);
    /// The account that the token's client reads for.
    [[nodiscard]] Result<Address> account_of(std::string_view token);

    /// If the token lacks only a known key, this requests a fetch and returns true.
    [[nodiscard]] bool request_key_of(std::string_view token);

    struct KeyState {
        size_t usable = 0;
        bool has_failed = false;  ///< the last fetch
        bool is_fetching = false;
    };
    [[nodiscard]] KeyState key_state() const;

  private:
    struct Grant {
        bool is_operator = false;
        std::optional<Address> reader;
    };
    /// All that stays true of a token until the keys change.
    struct Checked {
        oidc::Validity validity;
        Result<Grant> grant;
    };
    [[nodiscard]] Result<Grant> grant_of(std::string_view token);
    [[nodiscard]] Result<Checked> find_or_check(std::string_view token);
    [[nodiscard]] Checked check(std::string_view text, const oidc::KeySet& keys) const;
    [[nodiscard]] bool await_fetch(const std::stop_token& stop);
    void take_keys(const Result<oidc::KeySet>& fetched);

    Settings settings_;
    Logger logger_;
    LogGate failure_gate_{10min};  ///< only for the thread
    mutable Mutex mutex_;
    oidc::KeyCache cache_ GUARDED_BY(mutex_);
    std::map<Hash32, Checked> signed_ GUARDED_BY(mutex_);  ///< by hash: no token is kept
    std::map<Hash32, Checked> refused_ GUARDED_BY(mutex_);
    std::condition_variable_any wake_;
    std::jthread thread_;  ///< last: it ends before what it uses
};

/// The HTTP status for a client whose pass or token is refused. [RFC 6750 §3.1]
unsigned status_of_refusal(const Error& refusal);

}  // namespace holdfast::api
