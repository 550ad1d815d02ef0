// One ledger as relayers see it: what it reports, and the calls that it takes. A node reaches its
// own ledger through its store (local_ledger.h), and the others by JSON-RPC.
#pragma once

#include "chain/members/member_history.h"
#include "chain/rule_set.h"
#include "ledger/contracts/links/links_work.h"
#include "ledger/queries/misplaced_accounts.h"
#include "links/books.h"

namespace holdfast::links {

namespace errc {
inline constexpr Errc no_link{"links.no_link"};        ///< a ledger was not told of the other one
inline constexpr Errc other_work{"links.other_work"};  ///< it takes another chain for final
/// Another transaction has used the nonce, so the call was not taken: it can be sent again.
inline constexpr Errc outrun{"links.outrun"};
inline constexpr Errc refused{"links.refused"};        ///< the contract's reason is the detail
inline constexpr Errc no_response{"links.no_answer"};  ///< no node of the ledger can be asked now
}  // namespace errc

/// What a ledger reports of a bundle.
struct Report {
    ledger::BundlePart part;        ///< after the newest block that other ledgers accept as final
    chain::StorageProof statement;  ///< proves `part` to other ledgers
    /// With proof of work, the status after the newest block, which may be rolled back. Otherwise
    /// the same as `part`.
    ledger::BundlePart newest;
};

/// How far a ledger follows another one.
struct FollowStatus {
    ledger::Link link;
    std::optional<ledger::TrackedChain> tracked = {};  ///< null: the other ledger has certificates
};

struct NewBundles {
    std::vector<chain::Bundle> bundles;
    Height next;  ///< where to continue
};

/// The work on top of a block.
struct ConfirmingWork {
    Hash32 checkpoint;  ///< of that block, as milestones name it
    Height head;
    U256 work;  ///< up to the head
    Bytes run;  ///< the headers, as `follow` takes them; empty: none was asked for
};

struct PlacedAccount {
    Hash32 home;  ///< where it belongs
    U256 balance;
};

/// Its books are those after its newest block.
class LinkedLedger : public Books {
  public:
    [[nodiscard]] virtual bool is_final_by_work() const = 0;

    /// The bundles that the ledger has learned of from block `from` on. If `from` is null, it
    /// returns no bundles, but only where to start. It may miss bundles, which `open_bundles` then
    /// finds.
    virtual Result<NewBundles> new_bundles(std::optional<Height> from) = 0;
    /// One report for each bundle, in order. Only a ledger with proof of work uses `height`: it
    /// then reports the status after that block, in place of the newest block that can be proven.
    virtual Result<std::vector<Report>> reports(const std::vector<Hash32>& bundles,
                                                std::optional<Height> height = {}) = 0;
    /// How far this ledger follows each other ledger that it has admitted.
    virtual Result<std::map<Hash32, FollowStatus>> followed() = 0;
    virtual Result<chain::MemberSet> members() = 0;
    /// The changes of its members after `known`, which another ledger needs to follow it further.
    virtual Result<std::vector<chain::MemberStep>> member_steps(const ledger::Link& known) = 0;
    virtual Result<ConfirmingWork> confirming_work(Height height, uint64_t headers_max) = 0;
    /// The time of its newest block, in seconds.
    virtual Result<uint64_t> time() = 0;
    virtual Result<chain::RuleSet> rules() = 0;
    virtual Result<bool> is_gas_free() = 0;

    // The number of the newest decision about the parts; 0: the accounts are not spread.
    virtual Result<uint64_t> decision() = 0;
    /// Accounts with money here that belong elsewhere, as transactions from block `from` on name
    /// them.
    virtual Result<ledger::MisplacedPage> misplaced(Height from) = 0;
    virtual Result<std::vector<PlacedAccount>> accounts(const std::vector<Address>& accounts) = 0;
    virtual Result<bool> has_code(const Address& account) = 0;
    /// For each account, whether it has a transaction in the pool.
    virtual Result<std::vector<bool>> are_sending(const std::vector<Address>& accounts) = 0;

    Result<U256> contract_balance() final;
    Result<std::vector<ledger::BundlePart>> parts(const std::vector<Hash32>& bundles) final;

    /// The account that signs the calls of `send`, if there is one.
    [[nodiscard]] virtual std::optional<Address> sender() const = 0;
    /// Whether each call of the links contract would succeed after the newest block. Nothing is
    /// sent. False also for a call that the node could not try.
    virtual Result<std::vector<bool>> would_succeed(const std::vector<Bytes>& calls) = 0;
    /// One transaction for each call of the links contract, without waiting for receipts. A call
    /// that would revert is not sent, and its reason is returned in its place. Errors of a call:
    /// errc::outrun, and why the ledger refused it.
    virtual Result<std::vector<Status>> send(const std::vector<Bytes>& calls) = 0;
};

/// For operators: which ledger, and what went wrong there.
struct Problem {
    std::string where;
    Error error;
};

}  // namespace holdfast::links
