// The part of the validators contract about new members. From rules 4 on, an approved member is
// first *expected*. It follows the ledger until the contract has its node's signature of a recent
// block (chain/arrival.h). From rules 6 on, that also applies to a candidate with stake: after
// `bond`, after `unjail`, after a change of keys without a seat, and with dpos after it lost its
// seat for absence. From rules 8 on, it applies to each standby after a recovery. Earlier
// signatures of its node do not count then.
//
// Slots by area: 9 index 0: field 0 their number; 10 by index: the member. Candidates have a flag
// in the staking contract instead (staking_store.h).
#pragma once

#include "chain/arrival.h"
#include "ledger/contracts/staking/staking_store.h"

namespace holdfast::ledger {

///   arrive(uint64 id, uint64 height, bytes signature)  for one of the last `arrival_age_max`
///                                                      blocks; any account may call it
///   expected() view returns (uint64 epoch, Member[])
///   event MemberExpected(uint64 indexed id, address indexed account)
/// The call has the effect that the approval itself had before rules 4. A candidate with stake can
/// get a seat from the next end of an epoch on.
///   event MemberArrived(uint64 indexed id, address indexed account)    of a candidate
inline constexpr std::string_view arrive_signature = "arrive(uint64,uint64,bytes)";
inline constexpr std::string_view expected_signature = "expected()";
Bytes encode_arrive(const chain::Arrival& arrival, const crypto::NodeSignature& signature);
Bytes encode_expected_call();
inline constexpr uint64_t arrival_age_max = 256;

/// In the order of their approval.
std::vector<chain::Member> expected_members(Storage& storage);
void set_expected_members(Storage& storage, const std::vector<chain::Member>& members);

/// Whether candidates with stake have to arrive.
inline bool expects_candidates(const Rules& rules) {
    return rules.has_stakes() && rules.set.seats_only_arrived();
}
/// The candidate gets no seat until its node has signed a recent block. Under older rules, this
/// does nothing.
void expect_arrival(StakingStore& store, const Rules& rules, NodeId id);
/// The part of `arrive` for candidates.
Reason take_candidate_arrival(Storage& validators, const Rules& rules, NodeId id, Height height,
                              ByteView signature);
/// All nodes that the rules expect. Of the candidates, only those on the list and not in jail.
std::vector<chain::Member> all_expected(Storage& validators, const Rules& rules);

/// Null if the member's signature is valid; otherwise the reason.
Reason refuse_arrival(Storage& storage, const Rules& rules, const chain::Member& member,
                      Height height, ByteView signature);

}  // namespace holdfast::ledger
