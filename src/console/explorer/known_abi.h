// The interfaces that are decoded without a verified source.
#pragma once

#include "solidity/abi.h"

namespace holdfast::console::explorer {

/// The functions that change something, and the events, of all native contracts.
const solidity::Abi& native_abi();
/// Those of standard tokens, and the errors that the compiler itself emits.
const solidity::Abi& standard_abi();

/// The key of the texts for the native contract at this address. Empty: there is none.
std::string_view native_name(const Address& address);

}  // namespace holdfast::console::explorer
