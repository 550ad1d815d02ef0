// [geth eth/tracers/native/call_flat.go]
#include "api/trace/flat_calls.h"

#include "evm/precompiles.h"

namespace holdfast::api {
namespace {

bool is_creation(const CallTracer::CallFrame& call) {
    return call.type.starts_with("CREATE");
}

bool is_hidden(const CallTracer::CallFrame& call, const CallTracerOptions& options) {
    // An override may have replaced the contract by code, which calls others.
    if (call.depth == 0 || options.with_precompiles || !call.to || !call.calls.empty() ||
        is_creation(call) || call.type == "SELFDESTRUCT")
        return false;
    const bool is_paid = call.type == "CALL" && call.value && !call.value->is_zero();
    return !is_paid && evm::find_precompile(*call.to, evm::Revision::osaka) != nullptr;
}

std::string in_lower_case(std::string_view text) {
    std::string lower(text);
    for (char& c : lower) c = static_cast<char>(std::tolower(c));
    return lower;
}

std::string_view parity_error_text(evm::Exit exit) {
    using enum evm::Exit;
    switch (exit) {
        case revert:
            return "Reverted";
        case out_of_gas:
        case code_too_large:
            return "Out of gas";
        case too_deep:
            return "Max call depth exceeded";
        case too_little_money:
            return "Insufficient balance for transfer";
        case stack_underflow:
            return "Stack underflow";
        case stack_overflow:
            return "Out of stack";
        case undefined_instruction:
            return "Bad instruction";
        case bad_jump:
            return "Bad jump destination";
        case is_static:
            return "Mutable Call In Static Context";
        case beyond_return_data:
            return "Out of bounds";
        case precompile_failed:
            return "Built-in failed";
        case none:
        case stop:
        case output:
        case call:
        case nonce_max:
        case address_taken:
        case code_reserved:
            break;
    }
    return evm::error_text(exit);
}

void write_action(JsonOut& out, const CallTracer::CallFrame& call) {
    out.key("action").object();
    if (call.type == "SELFDESTRUCT") {
        out.key("address").data(call.from).key("balance").quantity(call.value.value_or(U256{}));
        out.key("refundAddress").data(call.to.value_or(Address{})).end_object();
        return;
    }
    out.key("from").data(call.from).key("gas").quantity(call.gas);
    out.key("value").quantity(call.value.value_or(U256{}));
    if (is_creation(call)) {
        out.key("creationMethod").text(in_lower_case(call.type));
        out.key("init").data(call.input).end_object();
        return;
    }
    out.key("callType").text(in_lower_case(call.type));
    out.key("input").data(call.input).key("to").data(call.to.value_or(Address{})).end_object();
}

/// Only success and a revert have an output.
void write_result(JsonOut& out, const CallTracer::CallFrame& call) {
    const bool has_failed = !evm::error_text(call.exit).empty();
    out.key("result");
    if (call.type == "SELFDESTRUCT" || (has_failed && call.exit != evm::Exit::revert)) {
        out.null();
        return;
    }
    out.object().key("gasUsed").quantity(call.gas_used);
    if (is_creation(call) && !has_failed)
        out.key("address").data(call.to.value_or(Address{})).key("code").data(call.output);
    else
        out.key("output").data(call.output);
    out.end_object();
}

void write_place(JsonOut& out, const TracedTransaction& where) {
    const chain::Block* const block = where.block;
    out.key("blockHash");
    block == nullptr ? out.null() : out.data(block->hash);
    out.key("blockNumber").number(block == nullptr ? 0 : block->header.number.value);
    out.key("transactionHash");
    block == nullptr ? out.null() : out.data(block->transactions[where.index]->hash);
    out.key("transactionPosition").number(uint64_t{where.index});
}

}  // namespace

void visit_flat_calls(const std::vector<CallTracer::CallFrame>& calls,
                      const CallTracerOptions& options,
                      const std::function<bool(const FlatCall&)>& visit) {
    std::vector<size_t> place;
    for (const CallTracer::CallFrame& call : calls) {
        if (is_hidden(call, options)) continue;
        // A call is at most one level deeper than the one before it.
        if (place.size() < call.depth) {
            place.push_back(0);
        } else {
            place.resize(call.depth);
            if (!place.empty()) ++place.back();
        }
        const auto is_shown = [&](size_t index) { return !is_hidden(calls[index], options); };
        const auto shown = std::ranges::count_if(call.calls, is_shown);
        if (!visit({.call = call, .place = place, .calls = static_cast<size_t>(shown)})) return;
    }
}

void write_flat_call(JsonOut& out, const FlatCall& flat, bool has_parity_errors,
                     const TracedTransaction* where) {
    const CallTracer::CallFrame& call = flat.call;
    write_action(out.object(), call);
    const std::string_view error =
        has_parity_errors ? parity_error_text(call.exit) : evm::error_text(call.exit);
    if (!error.empty()) out.key("error").text(error);
    write_result(out, call);
    out.key("subtraces").number(uint64_t{flat.calls}).key("traceAddress").array();
    for (const size_t index : flat.place) out.number(uint64_t{index});
    out.end_array().key("type");
    out.text(call.type == "SELFDESTRUCT" ? "suicide" : is_creation(call) ? "create" : "call");
    if (where != nullptr) write_place(out, *where);
    out.end_object();
}

bool write_flat_calls(JsonOut& out, const std::vector<CallTracer::CallFrame>& calls,
                      const CallTracerOptions& options, const TracedTransaction& where) {
    visit_flat_calls(calls, options, [&](const FlatCall& flat) {
        write_flat_call(out, flat, options.has_parity_errors, &where);
        return out.size() <= trace_bytes_max;
    });
    return out.size() <= trace_bytes_max;
}

}  // namespace holdfast::api
