// The contract that most networks have at the same address. It creates others with CREATE2, so that
// these have the same address everywhere too. Foundry and Hardhat Ignition expect it.
#pragma once

#include "base/bytes.h"

namespace holdfast::app {

struct Deployer {
    Address address;
    Bytes code;
};
const Deployer& deployer();

}  // namespace holdfast::app
