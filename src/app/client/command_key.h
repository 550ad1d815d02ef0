// The key in the option --key of the running command. If a node demands a pass, each client of the
// command creates one with this key, so no command has to remember that. Like an environment
// variable, it is set once before the command runs, and then only read.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "crypto/account_key.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

/// Call it after parsing, and before any client is used. Of several keys, it takes the first.
void note_command_key(const CLI::App& program);
/// Null: the command has none. Errors: those of read_account_key.
Result<std::optional<crypto::AccountKey>> read_command_key();

}  // namespace holdfast::app
