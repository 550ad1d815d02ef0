// The rules and parameters of a block, and the votes that change them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "chain/genesis/genesis.h"
#include "chain/members/approval.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// Whether a program that knows rules up to `newest` can execute block `next`. Errors:
/// errc::unknown_rules.
Status check_rules(Height next, chain::RuleSet rules, chain::RuleSet newest);

/// Address for votes: 0x...486f6c6400000004. From rules 5 on, the links contract has the same one.
/// A vote counts in any transaction of a block, even in one that reverts.
Address rules_address();

/// Votes for newer rules (chain/rule_set.h): the operators' approvals, in one transaction. To a
/// program that knows only the first rules, this is a payment of zero to an account without code,
/// with the same result. With proof of work, blocks vote by their times.
/// The result depends on the blocks alone. So it can be computed again from a store that another
/// program has written.
struct RulesVote {
    chain::RuleSet rules;
    Height until;  ///< counts up to this block
    /// Signatures of `approval_digest`, each by another operator's account.
    std::vector<crypto::RecoverableSignature> approvals;
    bool operator==(const RulesVote&) const = default;
};
using chain::decode_approval;
using chain::encode_approval;
using chain::is_operator_quorum;
/// The call adopt(uint64 rules, uint64 until, bytes approvals), with all approvals joined.
Bytes encode_rules_vote(const RulesVote& vote);
/// Null: the data is another call.
std::optional<RulesVote> decode_rules_vote(ByteView data);

/// The text that an operator signs, and that a wallet shows before. [EIP-191]
std::string approval_text(const Hash32& genesis, chain::RuleSet rules, Height until);
Hash32 approval_digest(const Hash32& genesis, chain::RuleSet rules, Height until);

/// The operators among `members` who approved. Other signatures are ignored.
std::vector<Address> approving_operators(const RulesVote& vote, const chain::MemberSet& members,
                                         const Hash32& genesis);

/// With proof of work, votes are counted each time `blocks` more blocks have come. If `needed` of
/// them ask for newer rules, these take effect once the counted blocks are final.
struct WorkVote {
    uint64_t blocks = 0;
    uint64_t needed = 0;
};
WorkVote work_vote(const chain::Genesis& genesis);
/// The rules that blocks can ask for under `now`, if their miner wants `wanted`. A block's time can
/// express only a few steps ahead.
chain::RuleSet next_to_signal(chain::RuleSet now, chain::RuleSet wanted);
/// The first time from `at` on that asks for these rules.
WallMillis signalling_time(WallMillis at, chain::RuleSet rules);

/// The rules of the next block. `now` are those of `block`, and `members` are those before it.
chain::RuleSet rules_after(const chain::Block& block, chain::RuleSet now,
                           const chain::MemberSet& members, const LedgerView& reader,
                           const chain::Genesis& genesis);
/// The same for a block that the reader has.
chain::RuleSet rules_after(Height height, const LedgerView& reader, const chain::Genesis& genesis);
/// For a block from a snapshot, which comes without its transactions.
void put_rules_after(env::StateStore& store, Height height, chain::RuleSet rules);

// What is in force for a block, from genesis and from all votes before it.

/// Decisions of the parameters contract, as of the reader's head.
std::vector<Decision> decisions(const LedgerView& reader);
/// The parameters of block `height`, which may be above the head.
chain::ChainParams terms_at(const LedgerView& reader, const chain::Genesis& genesis, Height height);
/// The genesis with these parameters.
chain::Genesis genesis_at(const LedgerView& reader, const chain::Genesis& genesis, Height height);
/// `genesis` may have the parameters of the block after the head: then the decisions need not be
/// read again for it.
Rules rules_at(const LedgerView& reader, const chain::Genesis& genesis, Height height);

}  // namespace holdfast::ledger
