// The genesis file of a chain, in geth's format.
#pragma once

#include <map>

#include "chain/genesis/genesis.h"
#include "ethereum/forks.h"

namespace holdfast::ethereum {

struct Genesis {
    Forks forks;
    WorkRules work;
    chain::Header header;  ///< of block 0; its state root is not known yet
    std::map<Address, chain::GenesisAccount> alloc;
};

/// Errors: chain::errc::genesis_*, all at once, each with its place.
Result<Genesis> read_genesis(std::string_view json);

}  // namespace holdfast::ethereum
