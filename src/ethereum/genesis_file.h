// The genesis file of a chain, as geth, GoQuorum or Besu reads it.
#pragma once

#include <map>

#include "chain/genesis/genesis.h"
#include "chain/genesis/json_tree.h"
#include "ethereum/forks.h"

namespace holdfast::ethereum {

struct Genesis {
    Forks forks;
    WorkRules work;
    chain::Header header;  ///< of block 0; its state root is not known yet
    std::map<Address, chain::GenesisAccount> alloc;
};

/// Without `client`, the file must show which one it is for. Errors: chain::errc::genesis_*, all at
/// once, each with its place.
Result<Genesis> read_genesis(std::string_view json, std::optional<Client> client = {});
/// Only the forks and the header, of a file that no import has to match: it may lack fields, and
/// have unknown ones. The header has the base fee that the blocks after it begin with.
Result<Genesis> read_settings(const chain::Json& file, Client client);

}  // namespace holdfast::ethereum
