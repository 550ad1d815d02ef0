// A member as storage slots of the contracts, and as a tuple of the ABI.
//
// From the first field on: {id; 1 if used, 2 if present, 256 * endpoint length; weight}, voting
// key, transport key, account, endpoint with 32 bytes a slot.
#pragma once

#include "chain/members/member.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

inline constexpr size_t member_slots = 4 + (chain::endpoint_bytes_max + 31) / 32;

/// Flags in a member's first slot: its id was used, and it is present. Ids are never used twice.
bool member_was_used(const U256& first_slot);
bool member_is_present(const U256& first_slot);

chain::Member read_member(Storage& storage, uint8_t area, uint64_t index, uint16_t first_field);
void write_member(Storage& storage, uint8_t area, uint64_t index, uint16_t first_field,
                  const chain::Member& member);
void clear_member(Storage& storage, uint8_t area, uint64_t index, uint16_t first_field);
/// The slot that stays after a member is removed.
U256 used_member_slot(NodeId id);

template <class Key>
Key key_of_slot(const U256& value) {
    return {value.to_big_endian()};
}
inline U256 number_of_bytes(ByteView bytes) {
    return U256::from_big_endian(bytes).value_or(U256{});
}
Address address_of_slot(const U256& value);

/// The tuple (uint64 id, bytes32 votingKey, bytes32 transportKey, address account, string endpoint,
/// uint64 weight); also the arguments of addMember.
Bytes member_tuple(const chain::Member& member);
/// Null unless it has exactly the form of `member_tuple`. So equal arguments are equal bytes, and
/// the hash of the call can name the proposal.
std::optional<chain::Member> read_member_tuple(abi::Decoder& in);

/// Checks that do not depend on the ledger; null if the member is valid.
Reason refuse_member(const chain::Member& member, const Rules& rules);

}  // namespace holdfast::ledger
