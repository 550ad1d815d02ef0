// Moves money to the ledger where its owner belongs, when accounts are spread over several ledgers.
// It only begins bundles that need no consent; relayers finish them.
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
    /// `wait`: an account must have been misplaced for so long before it is moved from here,
    /// because others may move it first. `seed` makes bundles differ from those of other movers.
    /// `ledgers` outlives the mover.
    AccountMover(Ledgers& ledgers, uint64_t seed, Duration wait = {})
        : ledgers_(ledgers), wait_(wait), random_(seed) {}

    struct Round {
        bool is_spread = false;
        size_t misplaced = 0;  ///< accounts that are not where they belong
        size_t moved = 0;      ///< of them, begun in this round
        std::vector<Problem> problems;
    };
    /// Reads the new blocks of all ledgers that answer, and begins what is due.
    Round move(Instant now);
    /// A client asks for this account, which no transaction may have named.
    void look_at(const Address& account) { requested_.insert(account); }

  private:
    struct Misplaced {
        Hash32 home;
        U256 balance;
        Instant since;
        bool was_refused = false;  ///< together with others: it is moved alone next time
        bool has_code = false;     ///< at home: the bundle has to ask for it
        std::optional<Instant> disputed_since = {};  ///< its home says that it belongs here
    };
    /// What is known of the accounts of one ledger.
    struct Side {
        uint64_t decision = 0;  ///< after a new one, all blocks are read again
        U256 instance;          ///< and after a restart from a backup
        Height next;
        std::map<Address, Misplaced> misplaced;
        /// Accounts that were moved, and when to check whether their money has gone.
        std::multimap<Instant, Address> check_at;
    };
    Status move_from(LinkedLedger& ledger);
    Status read_blocks(LinkedLedger& ledger, Side& side);
    Status check_again(LinkedLedger& ledger, Side& side);
    /// Finds money that is not where its contract is: some contracts each time, in turn.
    void look_for_contracts();
    Status look_for_contracts_at(LinkedLedger& ledger,
                                 const std::vector<std::pair<Address, Hash32>>& some);
    Status spare_sender(LinkedLedger& ledger, Side& side);
    /// Accounts that can be moved now.
    Result<std::vector<Address>> due_accounts(LinkedLedger& ledger, const Side& side);
    Status drop_disputed(LinkedLedger& ledger, Side& side, std::vector<Address>& due);
    Status begin(LinkedLedger& ledger, Side& side);
    /// Moves accounts away from `from`. Money for a contract is called for by the ledger that has
    /// the contract, which then decides.
    Status send(LinkedLedger& from, LinkedLedger& decides,
                const std::vector<chain::Bundle>& bundles);

    Ledgers& ledgers_;
    Duration wait_;
    Random random_;
    std::map<Hash32, Side> sides_;  ///< by ledger
    std::set<Address> requested_;
    std::map<Address, Hash32> contracts_;  ///< with their code on another ledger than the ring says
    Instant contracts_at_;                 ///< when to look for their money again
    Address next_contract_;                ///< where to continue then

    // Of this round.
    Instant now_;
    Round round_;
};

}  // namespace holdfast::links
