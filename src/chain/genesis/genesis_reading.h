// Reads a genesis that a person may have written, and returns diagnostics in addition to the value.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/genesis/genesis_diagnostics.h"

namespace holdfast::chain {

namespace errc {
/// A genesis of another client, without members. The detail says how to start a ledger with its
/// accounts.
inline constexpr Errc genesis_foreign{"genesis.foreign"};
}  // namespace errc

/// Like parse_genesis, with warnings. Stricter for a ledger that starts (see GenesisDiagnostics).
Result<Genesis> read_genesis(std::string_view json, GenesisDiagnostics& diagnostics);

}  // namespace holdfast::chain
