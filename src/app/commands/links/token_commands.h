// The commands for tokens across ledgers: docs/reference/token-commands.md.
#pragma once

#include "app/commands/links/money_commands.h"
#include "app/commands/verbs.h"

namespace holdfast::app {

/// The options of `holdfast transfer` that only tokens have.
struct TokenArguments {
    std::string contract, amount, item;
    std::optional<unsigned> decimals;
};
void add_token_options(CLI::App& transfer, TokenArguments& options);

Result<ExitCode> run_token_transfer(const TokenArguments& options, const TransferRoute& route,
                                    Action& action);

/// `link balance` and `link withdraw`.
void add_token_verbs(CLI::App& link, Run& chosen);
/// `link cancel`, for a bundle that takes from the mailbox of the key's account.
Result<ExitCode> cancel_token_transfer(const LinkedNodes& nodes, const chain::Bundle& bundle,
                                       const crypto::AccountKey& key, Action& action);

}  // namespace holdfast::app
