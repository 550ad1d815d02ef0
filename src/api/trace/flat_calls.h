// The calls of a transaction as a flat list, each with its place: the format of Parity, which
// Erigon, Nethermind and geth's flatCallTracer share.
#pragma once

#include "api/trace/call_tracer.h"

namespace holdfast::api {

struct FlatCall {
    const CallTracer::CallFrame& call;
    std::span<const size_t> place;  ///< the way to it from the outermost call
    size_t calls = 0;               ///< that it makes itself, as far as they are shown
};

/// In order, callers first. Stops when `visit` returns false. Calls of precompiled contracts that
/// pay nothing are left out, unless the options include them.
void visit_flat_calls(const std::vector<CallTracer::CallFrame>& calls,
                      const CallTracerOptions& options,
                      const std::function<bool(const FlatCall&)>& visit);

/// `where`: the transaction, if its place belongs to the result.
void write_flat_call(JsonOut& out, const FlatCall& flat, bool has_parity_errors,
                     const TracedTransaction* where);
/// Writes all into an array. False: it would take more than trace_bytes_max.
bool write_flat_calls(JsonOut& out, const std::vector<CallTracer::CallFrame>& calls,
                      const CallTracerOptions& options, const TracedTransaction& where);

}  // namespace holdfast::api
