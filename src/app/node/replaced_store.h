// What a running node reports while a damaged store that was replaced is still on its disk. That
// store may have the only copy of some blocks, so the node says when it can be deleted.
#pragma once

#include <optional>

#include "app/config/config.h"
#include "ledger/ledger_view.h"
#include "node/shared/problem.h"

namespace holdfast::app {

/// Null if no such store is left. `has_caught_up`: the node is ready, and votes if it is a member.
/// Reads the data folder, so it is not for the core thread.
std::optional<node::Problem> replaced_store_problem(const Config& config,
                                                    const chain::Genesis& genesis,
                                                    const ledger::LedgerView& reader,
                                                    bool has_caught_up, Height archived);

}  // namespace holdfast::app
