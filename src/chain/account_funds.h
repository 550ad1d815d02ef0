// The part of an account that decides which of its transactions can be executed.
#pragma once

#include "base/bytes.h"
#include "base/u256.h"

namespace holdfast::chain {

struct AccountFunds {
    Address address;
    uint64_t nonce = 0;
    U256 balance;
};

}  // namespace holdfast::chain
