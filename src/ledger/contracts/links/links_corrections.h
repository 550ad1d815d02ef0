// Corrects what lost blocks have left half done between two linked ledgers. From rules 8 on.
//
// Both ledgers count what they send and receive (Total), so each payment is in two totals. A ledger
// that restarts from a backup loses its half of the newest payments. links/comparison.h compares
// the totals, and these functions of the links contract repeat the lost halves:
//
//   repay(bytes32 ledger, bytes32 asset, uint64 number, uint256 amount)
//                           by any account: pays money that `ledger` has credited already
//   release(bytes32 ledger, bytes32 asset, uint64 number, address to, uint256 amount,
//           bytes approvals)     credits money that `ledger` has paid already. Needs the
//                           operators' signatures of release_text
//   event Repaid(bytes32 indexed ledger, bytes32 indexed asset, address by, uint256 amount)
//   event Released(bytes32 indexed ledger, bytes32 indexed asset, address to, uint256 amount)
//
// `number` counts the earlier calls of that function, so a repeated call cannot pay twice. For
// `release`, it also counts lost payments that have come by their proofs or by release_lists.h.
//
// `release` needs no proof. It has the limits of any credit, so it can give away only what was sent
// to that ledger, and a quorum of operators can do that anyway.
//
// A restart can also discard a change of members, or an earlier restart, that this ledger has
// followed. Then `follow` cannot continue, and the link is closed. Accepting such a restart from
// any account would let former operators take the link over. So this ledger's operators decide:
//
//   reopen(bytes32 ledger, uint64 height, bytes32 members, bytes32 instance, bytes approvals)
//                           follows `ledger` from that restart on. Needs signatures of reopen_text
//   event Reopened(bytes32 indexed ledger, bytes32 indexed instance)
//
// A ledger with proof of work has neither members nor named restarts. For it, `members` and
// `instance` are the name of the checkpoint at `height`, and only chains through that block count.
#pragma once

#include <string>
#include <vector>

#include "base/u256.h"
#include "chain/proofs/storage_proof.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::ledger {

struct Correction {
    Hash32 ledger;  ///< the other one
    Hash32 asset;
    uint64_t number = 0;  ///< Total::repayments or Total::releases before this correction
    U256 amount;
};

/// The text that a wallet shows before an operator signs. `instance` is that of the operator's
/// ledger, so that the approvals are void after its next restart.
std::string release_text(const Hash32& instance, const Correction& correction, const Address& to);

Bytes encode_repay(const Correction& correction);
Bytes encode_release(const Correction& correction, const Address& to,
                     const std::vector<crypto::RecoverableSignature>& approvals);

/// Returns the link as `reopen` should set it if `known` is closed, and otherwise null.
/// `recoveries` are all those of the other ledger. `steps` are its steps from the known members on
/// or, if there is none, from their block on. `rules` are those of the ledger that has the link.
std::optional<Link> reopened_link(const Link& known, const chain::Recoveries& recoveries,
                                  std::span<const chain::MemberStep> steps, chain::RuleSet rules);
/// It names the instance that is given up, so its approvals count only once.
std::string reopen_text(const Hash32& here, const Hash32& ledger, const Link& known,
                        const Link& next);
Bytes encode_reopen(const Hash32& ledger, const Link& next,
                    const std::vector<crypto::RecoverableSignature>& approvals);

}  // namespace holdfast::ledger
