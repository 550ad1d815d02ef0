// Genesis files as GoQuorum and Besu read them. Both ignore the case of names, and names that they
// do not know. Each also gives some of geth's names another meaning.
#pragma once

#include "chain/genesis/genesis_diagnostics.h"
#include "chain/genesis/json_tree.h"
#include "ethereum/dialect.h"

namespace holdfast::ethereum {

/// By the settings that only one client knows. Null: the file could be for GoQuorum and for Besu.
std::optional<Client> client_of(const chain::Json& file);

/// The same header and forks in geth's names, without anything that the client ignores.
chain::Json as_geth_file(const chain::Json& file, Client client);
/// An account without its comments, such as the keys of test accounts.
chain::JsonField as_geth_account(const chain::JsonField& account);

/// Refuses only what this program cannot execute.
Dialect dialect_of(chain::GenesisDiagnostics& diagnostics, const chain::Json& file, Client client);
/// Whether the blocks after block 0 have a base fee of zero, whatever that of block 0 is.
bool has_zero_base_fee(const chain::Json& file);

/// Ignores the case of letters. Null if the field is absent, or is null.
const chain::Json* field_of(const chain::Json& object, std::string_view name);

}  // namespace holdfast::ethereum
