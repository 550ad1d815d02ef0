// Merges an OverriddenState into the state below: computes the new root, and the writes.
#pragma once

#include "ledger/simulate/overridden_state.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {

/// The root of the state after `height` with the changes on top, in a view whose newest block is
/// `head`.
Hash32 root_with(const env::StateView& view, Height height, Height head,
                 const OverriddenState& laid);

/// The same at the head. Also returns the writes, and the old values as undo records.
Hash32 commit_state(const env::StateView& store, const OverriddenState& laid, UndoRecorder& undo,
                    env::Batch& batch);

}  // namespace holdfast::ledger
