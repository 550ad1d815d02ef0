// Creates a genesis from the options and the founding members.
#pragma once

#include <optional>
#include <vector>

#include "app/setup/init.h"

namespace holdfast::app {

/// `members`: by ascending id. Each operator gets money for its first transactions, unless `alloc`
/// sets another amount; for development, the well-known accounts get it. Errors:
/// errc::init_invalid, config.engine_missing, errc genesis.*, errc::key_well_known.
Result<chain::Genesis> make_genesis(const InitOptions& options, std::vector<chain::Member> members,
                                    const std::optional<chain::ImportedAccounts>& imported,
                                    const FormerNetwork& former = {});

/// The default limit for each node of a development ledger: blocks are fast, and take a hundredth
/// of a core.
inline constexpr uint64_t development_hashes_per_second = 20'000;

}  // namespace holdfast::app
