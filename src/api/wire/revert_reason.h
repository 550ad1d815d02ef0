// Why a contract reverted, in the format of Solidity.
#pragma once

#include <string>

#include "base/bytes.h"

namespace holdfast::api {

/// The text of Error(string) and Panic(uint256); empty if it is neither.
std::string revert_reason(ByteView output);

}  // namespace holdfast::api
