// The calls of all transactions in a block, one after another.
#pragma once

#include "api/trace/call_tracer.h"
#include "ledger/simulate/replay.h"

namespace holdfast::api {

struct TracedCalls {
    const std::vector<CallTracer::CallFrame>& calls;
    const TracedTransaction& where;
};

/// False: `visit` returned false, or the calls of a transaction take more than trace_bytes_max.
bool trace_each(ledger::Replay& replay, const std::function<bool(const TracedCalls&)>& visit);

}  // namespace holdfast::api
