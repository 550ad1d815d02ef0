// What an engine is told about the ledger, which it does not know.
#pragma once

#include <optional>

#include "consensus/engine.h"
#include "ledger/ledger_view.h"

namespace holdfast::node {

/// The engine's view of a membership.
consensus::Members engine_members(const chain::MemberSet& set);
/// Where the block came from, by its header. Null: that of genesis does not say it.
std::optional<consensus::Origin> engine_origin(const ledger::LedgerView& reader, Height height);

}  // namespace holdfast::node
