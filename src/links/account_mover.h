// Moves money to the ledger where its owner belongs, when accounts are spread over several ledgers,
// the *parts*. It only begins bundles that need no consent, and relayers finish them. The contract
// checks that each such bundle takes an account to its home. So all that a mover remembers is a
// hint: a stale entry causes a refused call, and a mover that restarts reads the blocks again.
#pragma once

#include <set>

#include "base/random.h"
#include "links/ledgers.h"

namespace holdfast::links {

namespace errc {
inline constexpr Errc no_home{"links.no_home"};  ///< two parts name each other for an account
}  // namespace errc

class AccountMover {
  public:
    /// `wait`: an account must have been misplaced for so long before this mover moves it, because
    /// other movers may do so first. `seed` makes its bundles differ from those of other movers.
    /// `ledgers` must outlive the mover.
    AccountMover(Ledgers& ledgers, uint64_t seed, Duration wait = {})
        : ledgers_(ledgers), wait_(wait), random_(seed) {}

    struct Round {
        bool is_spread = false;  ///< some ledger has spread its accounts
        size_t misplaced = 0;    ///< accounts that are not where they belong
        size_t moved = 0;        ///< those of them for which this round has begun a bundle
        std::vector<Problem> problems;
    };
    /// Reads the new blocks of all ledgers that reply, and begins the moves that are due.
    Round move(Instant now);
    /// Has the next round check this account. A ledger cannot list its accounts, so one that only
    /// contracts have paid is found when a client asks for it.
    void look_at(const Address& account) { requested_.insert(account); }

  private:
    /// An account with money on one ledger that belongs on another.
    struct Misplaced {
        Hash32 home;
        U256 balance;  ///< as last read; a move takes exactly this amount
        /// When the account was found, which starts the wait for other movers. It is zero for an
        /// account that `check_again` has added, which is due at once.
        Instant since;
        /// A bundle with this account was refused. One account can make a whole bundle fail, so
        /// from now on this one moves alone, and its balance is read again in each round.
        bool was_refused = false;
        /// The address has a contract on the ledger `home`, although the placement assigns it
        /// elsewhere. That ledger begins the bundle, whose first move proves that the code is
        /// there.
        bool has_code = false;
        /// Since when the home would pass the money on until it is back here. Such an account is
        /// not moved: see `drop_disputed`. It is reset when the parts agree again.
        std::optional<Instant> disputed_since = {};
    };
    /// What is known of the accounts of one ledger.
    struct Side {
        /// The number of the ledger's decision about its parts; 0: its accounts are not spread. A
        /// new decision changes the homes of accounts, so all blocks are then read again.
        uint64_t decision = 0;
        /// The ledger's instance, as another part follows it. It changes after a restart from a
        /// backup, which can bring back money that had moved. All blocks are then read again too.
        U256 instance;
        Height next;  ///< the first block that was not searched for accounts yet
        /// The accounts that are still to be moved. An entry leaves when its bundle is sent, or
        /// when `check_again` finds it empty or at home.
        std::map<Address, Misplaced> misplaced;
        /// The accounts whose bundle was sent, by the time at which their balance is read again.
        /// Sending waits for no receipt, so only this check notices a transaction that was lost.
        std::multimap<Instant, Address> check_at;
    };
    /// Passes on the result of a call to another ledger than the one whose accounts move, and notes
    /// that ledger if the call has failed.
    template <class T>
    Result<T> from_other(const LinkedLedger& other, Result<T> result) {
        if (!result) failed_other_ = &other;
        return result;
    }
    /// Whether the part `next` is `start`, or would pass the account's money on until it is there.
    /// A part that is away passes nothing on.
    Result<bool> leads_back(const Address& account, Hash32 next, const Hash32& start);
    Status move_from(LinkedLedger& ledger);
    Status read_blocks(LinkedLedger& ledger, Side& side);
    Status check_again(LinkedLedger& ledger, Side& side);
    /// Finds money that was paid to a contract's address on a ledger without that contract. Each
    /// call checks a limited number of contracts, and the next call continues after them.
    void look_for_contracts();
    Status look_for_contracts_at(LinkedLedger& ledger,
                                 const std::vector<std::pair<Address, Hash32>>& some);
    Status spare_sender(LinkedLedger& ledger, Side& side);
    /// The accounts that have waited long enough, whose home replies, and that have no transaction
    /// in the pool.
    Result<std::vector<Address>> due_accounts(LinkedLedger& ledger, const Side& side);
    /// Removes from `due` the accounts about whose home the parts disagree.
    Status drop_disputed(LinkedLedger& ledger, Side& side, std::vector<Address>& due);
    Status begin(LinkedLedger& ledger, Side& side);
    /// Sends the bundles that move accounts away from `from`. `decides` is their coordinator, and
    /// gets the calls. That is `from` itself, except for money that goes to a contract: then it is
    /// the ledger with that contract.
    Status send(LinkedLedger& from, LinkedLedger& decides,
                const std::vector<chain::Bundle>& bundles);

    Ledgers& ledgers_;
    Duration wait_;
    Random random_;
    /// By ledger. A side is kept while its ledger is away, so the search continues where it was.
    std::map<Hash32, Side> sides_;
    std::set<Address> requested_;  ///< by `look_at`, for the next round only
    /// The contracts whose code is on another ledger than the placement says, each with the ledger
    /// that has the code. Entries are never dropped.
    std::map<Address, Hash32> contracts_;
    Instant contracts_at_;   ///< when to look for their money again
    Address next_contract_;  ///< where to continue then

    // These two are valid for one round.
    Instant now_;
    Round round_;
    const LinkedLedger* failed_other_ = nullptr;  ///< during one `move_from`; null: none
};

}  // namespace holdfast::links
