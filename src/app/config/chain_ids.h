// Chain ids of other networks. A signed transaction names a chain id, not a ledger: if two ledgers
// have the same id, a payment on one can be repeated on the other.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace holdfast::app {

/// Null for an id that no widely used network has.
std::optional<std::string_view> network_with(uint64_t chain_id);

/// Random at each call, from two billion ids that are hardly used and that every wallet accepts.
uint64_t free_chain_id();

}  // namespace holdfast::app
