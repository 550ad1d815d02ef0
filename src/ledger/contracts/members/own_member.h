// What an operator can change about its own member without other approvals: its address and its
// keys. From rules 4 on. In force like any change of members, with stakes too.
#pragma once

#include "chain/members/key_change.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {

///   moveMember(uint64 id, string endpoint)
///   changeKeys(uint64 id, bytes32 votingKey, bytes32 transportKey, bytes proof)
///                                                 proof: chain/members/key_change.h
///   event MemberMoved(uint64 indexed id, address indexed account, uint64 from)
///   event MemberKeysChanged(uint64 indexed id, address indexed account, uint64 from)
///                                                 from: the first set of members with the change;
///                                                 with epochs, the last block without it
inline constexpr std::string_view move_signature = "moveMember(uint64,string)";
inline constexpr std::string_view change_keys_signature =
    "changeKeys(uint64,bytes32,bytes32,bytes)";
Bytes encode_move_member(NodeId id, std::string_view endpoint);
Bytes encode_change_keys(const chain::KeyChange& change, const chain::KeyProof& proof);

/// The member, if `caller` operates it; otherwise the reason against it.
std::expected<chain::Member, std::string_view> own_member(ValidatorsStore& store,
                                                          const Rules& rules, const Address& caller,
                                                          NodeId id);
Reason move_own(ValidatorsStore& store, const Rules& rules, chain::Member member,
                std::string_view endpoint);
Reason change_own_keys(ValidatorsStore& store, const Rules& rules, chain::Member member,
                       const chain::KeyChange& change, ByteView proof);

}  // namespace holdfast::ledger
