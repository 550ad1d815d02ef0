// What an import of accounts has found, for the operator to compare with the other network.
#pragma once

#include <cstdint>

#include "chain/genesis/genesis.h"

namespace holdfast::app {

struct ImportedState {
    chain::ImportedAccounts in_genesis;
    uint64_t accounts = 0;
    bool operator==(const ImportedState&) const = default;
};

}  // namespace holdfast::app
