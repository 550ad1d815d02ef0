// The name by which people know a member. Its operator chooses it, and nothing checks that it is
// true or unique. So show it only after the member's id. From rules 9 on.
//
// Slots by area: 23 by id: fields 0 and 1, the name padded with zeros.
#pragma once

#include <string>

#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

///   setName(uint64 id, string name)     by the member's operator; empty: no name
///   nameOf(uint64 id) view returns (string)
///   event MemberNamed(uint64 indexed id, address indexed account, string name)
inline constexpr std::string_view set_name_signature = "setName(uint64,string)";
inline constexpr std::string_view name_of_signature = "nameOf(uint64)";
Bytes encode_set_name(NodeId id, std::string_view name);
Bytes encode_name_of(NodeId id);

inline constexpr size_t member_name_bytes_max = 64;
/// Null if it is a valid name: UTF-8 without double quotes, backslashes, blanks at its ends, and
/// the characters that chain::escaped_text hides.
Reason refuse_member_name(std::string_view name);

/// Empty if the member has none.
std::string member_name(const ReadSlot& validators, NodeId id);
/// For a member that `caller` operates.
Reason take_name(Storage& storage, const Address& caller, NodeId id, std::string_view name);

}  // namespace holdfast::ledger
