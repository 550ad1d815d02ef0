// What a trace shows, and the state that it runs on.
#pragma once

#include <set>
#include <span>

#include "chain/block.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::api {

/// Nested calls, or a flat list with each call's place.
enum class CallForm : uint8_t { nested, flat };

struct CallTracerOptions {
    bool only_top_call = false;
    bool with_log = false;
    CallForm form = CallForm::nested;
    // In a flat list:
    bool with_precompiles = false;
    bool has_parity_errors = false;  ///< for failures
};
struct StepTracerOptions {
    bool stack = true, storage = true, memory = false, return_data = false;
    uint64_t steps_max = 0;  ///< 0: all
};

struct PrestateOptions {
    bool only_changes = false;
    bool code = true, storage = true;
    bool with_empty = false;  ///< includes accounts that were empty
};
struct ValidationOptions {
    bool with_log = false;
    std::optional<std::set<uint8_t>>
        ignored;  ///< opcodes that are not counted; null: harmless ones
};
enum class TraceKind : uint8_t { steps, calls, prestate, selectors, validation, nothing };

struct TracerChoice {
    std::string name;
    TraceKind kind = TraceKind::steps;
    CallTracerOptions calls;
    PrestateOptions prestate;
    StepTracerOptions steps;
    ValidationOptions validation;
};

struct TraceOptions {
    std::vector<TracerChoice> tracers = std::vector<TracerChoice>(1);
    bool is_named_each = false;  ///< muxTracer: the result of each tracer, by name
    // For debug_traceCall only:
    std::vector<ledger::AccountOverride> accounts;
    ledger::BlockOverride block;
};

/// What a tracer knows only when its transaction is over.
struct TracedTransaction {
    uint64_t gas = 0, gas_used = 0;  ///< of the whole transaction
    std::span<const chain::Log> logs;
    size_t logs_before = 0;               ///< in its block
    const chain::Block* block = nullptr;  ///< null: it was only simulated
    size_t index = 0;
};

/// The most bytes of all traces in one response.
inline constexpr size_t trace_bytes_max = 48 * 1024 * 1024;

}  // namespace holdfast::api
