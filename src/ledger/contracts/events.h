// Signatures of the events with which the validators contract reports the result of an approval.
#pragma once

#include <string_view>

namespace holdfast::ledger {

inline constexpr std::string_view approved_event = "Approved(bytes32,address,uint64,uint64)";
inline constexpr std::string_view added_event = "MemberAdded(uint64,address,uint64)";
inline constexpr std::string_view removed_event = "MemberRemoved(uint64,address,uint64)";
inline constexpr std::string_view expected_event = "MemberExpected(uint64,address)";
inline constexpr std::string_view decided_event = "ChangeDecided(uint64,address,uint64,uint64)";
inline constexpr std::string_view observer_added_event = "ObserverAdded(uint64,address)";
inline constexpr std::string_view observer_removed_event = "ObserverRemoved(uint64,address)";
inline constexpr std::string_view unstaked_event = "Unstaked(uint64,address,uint256,uint64)";

}  // namespace holdfast::ledger
