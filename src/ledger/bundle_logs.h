// The moves of a bundle. The state has only its name; the moves are in a log of the block in which
// it began. Every further step needs them, so the store keeps them when that block is deleted.
#pragma once

#include "chain/bundle.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// Logs of the links contract in this block. The second topic of each names a bundle.
std::vector<chain::Log> links_logs(const LedgerView& reader, Height height, std::string_view event);
/// The bundle in a log of bundle_begun_event with this data; null: there is none.
std::optional<chain::Bundle> bundle_in(ByteView log_data);

/// Call it before the blocks below `keep_from` are deleted. It also drops some cleared bundles.
void keep_open_bundles(env::StateStore& store, Height keep_from);
/// Null: its block was not deleted here while it was open.
std::optional<chain::Bundle> kept_bundle(const LedgerView& reader, const Hash32& name);

}  // namespace holdfast::ledger
