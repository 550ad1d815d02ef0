// Gives a contract the same address on every ledger, from rules 8 on. An asset's name contains its
// issuer, so contracts on other ledgers can then tell which code has issued it. A CREATE2 factory
// would do that too, but older ledgers have none, and it would bypass the role `deployer`.
//
//   install(bytes code) returns (address)    stores runtime code; no constructor runs
//   event Installed(address indexed contract, address indexed by)
#pragma once

#include "base/bytes.h"

namespace holdfast::ledger {

inline constexpr std::string_view installed_event = "Installed(address,address)";
/// The reason for a revert if the ledger demands that role, and the caller lacks it.
inline constexpr std::string_view needs_deployer = "the caller lacks the role deployer";

/// As if the links contract had run CREATE2 with this code and a salt of zero, which it never does.
Address installed_address(ByteView code);
Bytes encode_install(ByteView code);

}  // namespace holdfast::ledger
