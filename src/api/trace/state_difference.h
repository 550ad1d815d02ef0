// The accounts that a transaction changed, with old and new values: Parity's stateDiff.
#pragma once

#include "api/wire/json.h"
#include "ledger/state/journaled_state.h"

namespace holdfast::api {

/// `before`: the state that the transaction ran on. Incomplete if it takes more than
/// trace_bytes_max.
void write_state_difference(JsonOut& out, const ledger::JournaledState& state,
                            ledger::StateSource& before);

}  // namespace holdfast::api
