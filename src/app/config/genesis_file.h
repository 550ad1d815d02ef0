// Reads a genesis file, which a person may have written.
#pragma once

#include <filesystem>

#include "base/log.h"
#include "chain/genesis/genesis.h"

namespace holdfast::app {

/// Errors: errc genesis.*.
Result<chain::Genesis> read_genesis(const std::filesystem::path& file);
/// `warnings` gets the values that are probably mistakes.
Result<chain::Genesis> read_genesis(const std::filesystem::path& file,
                                    std::vector<std::string>& warnings);
/// Logs these warnings.
Result<chain::Genesis> read_genesis(const std::filesystem::path& file, const Logger& logger);
/// Adds a warning if the ledger starts with rules that run no contracts. Genesis says nothing about
/// the rules of a ledger that already runs, so a node does not log it.
void warn_of_old_rules(const chain::Genesis& genesis, std::vector<std::string>& warnings);
/// For a new ledger: also refuses what could not be corrected later. The warnings go to standard
/// error.
Result<chain::Genesis> read_first_genesis(const std::filesystem::path& file);

/// In two steps, for callers that also need the original text. `file`: where it is from.
Result<Bytes> read_genesis_text(const std::filesystem::path& file);
Result<chain::Genesis> parse_genesis(ByteView text, const std::filesystem::path& file);

}  // namespace holdfast::app
