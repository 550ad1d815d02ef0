// The methods that test suites expect of Hardhat's network, anvil and Ganache, in addition to those
// of every node. A real node has none of them: they sign with publicly known keys, and change state
// at will.
#pragma once

#include "dev/request.h"

namespace holdfast::dev {

/// `context` must outlive them.
api::OwnMethods methods_of(DevContext& context);

}  // namespace holdfast::dev
