// Who may read if the ledger requires the role `reader` (ledger/contracts/governance/rights.h):
// clients with a pass of an account with this role. Used on the loop's thread, except for
// `on_block`.
#pragma once

#include <atomic>
#include <map>

#include "api/service/backend.h"
#include "api/wire/rpc_error.h"

namespace holdfast::api {

class ReaderAuth {
  public:
    /// The number of passes whose signers are remembered.
    static constexpr size_t passes_max = 10'000;

    /// `own_token`: see ServerConfig.
    ReaderAuth(Backend& backend, std::string own_token)
        : backend_(backend), own_token_(std::move(own_token)) {}

    /// Call it for each new head, in order. On any thread.
    void on_block(const chain::Header& header);

    /// Whether only readers may read the ledger. One comparison, unless rights have changed.
    [[nodiscard]] bool are_required() {
        if (seen_ != changes_) look();
        return are_required_;
    }
    /// Why a client with this token may not read; null: it may. Errors: errc::pass_needed,
    /// ledger::errc::role_missing.
    std::optional<Error> refuse(std::string_view token);
    /// The same for a client that has proven in another way that it may read for this account.
    std::optional<Error> refuse(const Address& reader);
    /// Whether it is the token of this process.
    [[nodiscard]] bool is_own(std::string_view token) const;

  private:
    struct Account {
        Address address;
        uint64_t until = 0;
        uint64_t seen = 0;  ///< `seen_` when it was looked up
        bool may_read = false;
    };
    void look();
    [[nodiscard]] std::optional<Error> refuse(Account& account);
    [[nodiscard]] Account* account_of(std::string_view token);

    Backend& backend_;
    std::string own_token_;
    std::atomic<uint64_t> changes_ = 1;  ///< changes of rights, as far as blocks show them
    std::atomic<uint64_t> time_ = 0;     ///< of the newest block, in seconds
    Height newest_;                      ///< used only by `on_block`
    uint64_t seen_ = 0;
    bool are_required_ = false;
    std::map<std::string, Account, std::less<>> accounts_;  ///< by token
    std::map<Address, Account> by_address_;                 ///< as many as the settings name
};

/// Compared in constant time.
bool is_same_secret(std::string_view given, std::string_view secret);

}  // namespace holdfast::api
