// Finds what an import would skip or misread in a file of accounts. Such a file is refused, not
// repaired: so every release reads the same accounts from a file that a ledger has started with.
#pragma once

#include <optional>
#include <string>

#include "chain/genesis/json_tree.h"

namespace holdfast::app {

// Each returns what is wrong and what to do, or null.

std::optional<std::string> problem_with_account(const chain::Json& account);
/// `top`: the outermost value, without the accounts that were read. `by_line`: the first line.
std::optional<std::string> problem_with_top(const chain::Json& top, bool by_line);

}  // namespace holdfast::app
