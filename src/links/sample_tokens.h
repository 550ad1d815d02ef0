// The creation code of two plain tokens, for the simulator and for tests. They take no arguments,
// and any account can call mint(address,uint256). See tests/functional/contracts/Samples.sol.
#pragma once

#include "base/bytes.h"

namespace holdfast::links {

const Bytes& sample_erc20();
const Bytes& sample_erc721();

}  // namespace holdfast::links
