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

/// Money that arrives here before the code does could never leave, so rules 8 refuse it. A restart
/// from a backup can lose the installation, and any party can send the discarded calls again.
inline constexpr Address token_link_address{{0xc2, 0xa9, 0xc9, 0x76, 0x68, 0x32, 0x64,
                                             0x33, 0xb6, 0x24, 0x73, 0xb4, 0x09, 0xa4,
                                             0x3d, 0x43, 0xf7, 0x42, 0x00, 0xd6}};
inline constexpr std::string_view no_token_link = "the token link is not installed";

/// As if the links contract had run CREATE2 with this code and a salt of zero, which it never does.
Address installed_address(ByteView code);
Bytes encode_install(ByteView code);

}  // namespace holdfast::ledger
