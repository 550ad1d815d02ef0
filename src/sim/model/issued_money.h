// Counts all money of linked ledgers: balances of accounts, and claims on money of other ledgers,
// against what genesis and block rewards issued. It does not know how money moves, only which
// ledgers may cause a difference.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <span>

#include "ledger/ledger.h"
#include "ledger/ledger_view.h"
#include "sim/model/link_model.h"

namespace holdfast::sim {

class IssuedMoney {
  public:
    /// `money`: the asset that accounts of each ledger have as their balance. `geneses` must
    /// outlive this.
    IssuedMoney(std::span<const chain::Genesis* const> geneses, std::span<const Hash32> money);

    /// All members of this ledger are dishonest, so its claims and its own money are worth nothing.
    void distrust(size_t place) { books_[place].is_trusted = false; }
    /// This ledger restarts from a backup, or without the members that had its newest blocks. What
    /// its accounts had paid in lost blocks is back with them, and stays with the receivers too.
    void allow_loss(size_t place) { books_[place].may_lose_blocks = true; }

    /// `store` is that of the node that executed the block. True if something is new.
    bool take(size_t place, const ledger::Executed& executed, const env::StateView& store);

    /// By the decision of this ledger, one ledger has paid out what another one still holds: the
    /// worst time to lose the decision.
    [[nodiscard]] bool is_half_paid(size_t decides) const;
    /// The number of bundles that their coordinators have committed.
    [[nodiscard]] uint64_t committed() const;
    /// Describes money that exists but was never issued. Empty if there is none.
    [[nodiscard]] std::string unissued() const;
    /// Describes money at the address of a contract on another part of the ledger, where it is
    /// stuck. Empty if there is none, or if a ledger lost blocks: then money may be unable to
    /// return.
    [[nodiscard]] std::string stranded() const;

  private:
    struct Holding {
        U256 balance;
        bool has_code = false;
    };
    struct BlockEvents {
        Hash32 hash;
        std::vector<BundleEvent> events;
    };
    struct Books {
        const chain::Genesis* genesis = nullptr;
        Hash32 id, money;
        U256 founding;  ///< balances of genesis
        bool is_trusted = true, may_lose_blocks = false;
        std::deque<BlockEvents> blocks;  ///< from the first one on
        std::map<Hash32, chain::Bundle> bundles;
        std::map<Hash32, chain::BundleStatus> statuses;
        /// Whether another payer's money has arrived, by {bundle, payer}, once that is known.
        std::map<std::pair<Hash32, Hash32>, bool> paid;
        std::set<Hash32> lost_debits;  ///< bundles that took money in blocks that are lost
        std::set<Address> payees;
        std::set<std::pair<Hash32, Address>> claimants;  ///< {asset, account}
        std::map<Address, Holding> holdings;
        std::map<Hash32, U256> claims;  ///< on the money of others, by asset
        U256 rewards, burnt;
    };
    void add_payee(const Books& books, const Address& account);
    void go_back(Books& books, size_t blocks);
    void apply(Books& books, const BlockEvents& block);
    void count(Books& books, const ledger::LedgerView& reader, Height height);
    [[nodiscard]] U256 paid_twice(const Hash32& asset) const;

    std::vector<Books> books_;
};

}  // namespace holdfast::sim
