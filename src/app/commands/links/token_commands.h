// The commands for tokens across ledgers: docs/reference/token-commands.md.
#pragma once

#include "app/commands/verbs.h"
#include "app/links/link_arguments.h"
#include "app/links/link_transfer.h"

namespace holdfast::app {

/// The options of `holdfast transfer` that only tokens have.
struct TokenArguments {
    std::string contract, amount, item, reference;
    std::optional<unsigned> decimals;
};
void add_token_options(CLI::App& transfer, TokenArguments& options);

struct TokenRoute {
    std::string here;                  ///< the address of a node of the sender's ledger
    std::vector<std::string> ledgers;  ///< NAME=HOST:PORT
    std::string to;                    ///< ACCOUNT, or LEDGER:ACCOUNT
};
Result<ExitCode> run_token_transfer(const TokenArguments& options, const TokenRoute& route,
                                    const LinkSendOptions& how, bool is_json);

/// `link balance` and `link withdraw`.
void add_token_verbs(CLI::App& link, Run& chosen);
/// `link cancel`, for a bundle that takes from the mailbox of the key's account.
Result<ExitCode> cancel_token_transfer(const LinkedNodes& nodes, const chain::Bundle& bundle,
                                       const crypto::AccountKey& key);

}  // namespace holdfast::app
