// [geth eth/tracers/native/call.go]
#include "api/trace/call_tracer.h"

#include "api/wire/rpc_error.h"
#include "evm/precompiles.h"

namespace holdfast::api {
namespace {

constexpr size_t call_bytes = 512;  ///< approximate size without its data

std::string_view type_of(evm::CallKind kind) {
    switch (kind) {
        case evm::CallKind::call:
            return "CALL";
        case evm::CallKind::callcode:
            return "CALLCODE";
        case evm::CallKind::delegatecall:
            return "DELEGATECALL";
        case evm::CallKind::staticcall:
            return "STATICCALL";
        case evm::CallKind::create:
            return "CREATE";
        case evm::CallKind::create2:
            return "CREATE2";
    }
    return "";
}

void write_log(JsonOut& out, const CallTracer::CallLog& seen) {
    out.object().key("address").data(seen.log.address).key("topics").array();
    for (const Hash32& topic : seen.log.topics) out.data(topic);
    out.end_array().key("data").data(seen.log.data).key("index").quantity(seen.index);
    out.key("position").quantity(seen.position).end_object();
}

}  // namespace

/// Null if the call is not recorded.
CallTracer::CallFrame* CallTracer::add(size_t bytes) {
    if (options_.only_top_call && depth_ > 0) return nullptr;
    bytes_ += call_bytes + 2 * bytes;
    if (is_full()) return nullptr;
    if (!open_.empty()) all_[open_.back()].calls.push_back(all_.size());
    CallFrame& call = all_.emplace_back();
    call.depth = depth_;
    return &call;
}

void CallTracer::begin_call(const evm::Message& message) {
    CallFrame* const call = add(message.input.size());
    ++depth_;
    if (call == nullptr) return;
    call->type = type_of(message.kind);
    // A delegatecall runs borrowed code as the caller itself.
    const bool borrows = message.kind == evm::CallKind::delegatecall;
    call->from = borrows ? message.recipient : message.caller;
    if (!evm::is_creation(message.kind)) call->to = message.code_address;
    if (message.kind != evm::CallKind::staticcall) call->value = message.value;
    call->gas = static_cast<uint64_t>(message.gas);
    call->input = to_bytes(message.input);
    open_.push_back(all_.size() - 1);
}

void CallTracer::end_call(const evm::Result& result) {
    --depth_;
    // Calls that are not recorded are the deepest ones.
    if (open_.size() <= depth_) return;
    CallFrame& call = all_[open_.back()];
    open_.pop_back();
    call.exit = result.exit;
    call.gas_used = call.gas - std::min(call.gas, static_cast<uint64_t>(result.gas_left));
    bytes_ += 2 * result.output.size();
    if (!is_full()) call.output = result.output;
    if (!call.to && result.success()) call.to = result.created;
}

void CallTracer::emit(const chain::Log& log) {
    if (!options_.with_log || open_.size() != depth_) return;
    bytes_ += call_bytes + 2 * log.data.size();
    if (is_full()) return;
    CallFrame& call = all_[open_.back()];
    call.logs.push_back({.log = log, .position = call.calls.size(), .index = logs_++});
}

std::optional<size_t> CallTracer::present() const {
    return open_.empty() || open_.size() != depth_ ? std::nullopt : std::optional(open_.back());
}

void CallTracer::destroy(const Address& address, const Address& heir, const U256& balance) {
    if (CallFrame* const call = add(0)) {
        call->type = "SELFDESTRUCT";
        call->from = address;
        call->to = heir;
        call->value = balance;
    }
}

void CallTracer::write_fields(JsonOut& out, const CallFrame& call) {
    out.key("from").data(call.from);
    out.key("gas").quantity(call.gas).key("gasUsed").quantity(call.gas_used);
    if (call.to) out.key("to").data(*call.to);
    out.key("input").data(call.input);
    if (!call.output.empty()) out.key("output").data(call.output);
    if (const auto failure_text = evm::error_text(call.exit); !failure_text.empty())
        out.key("error").text(failure_text);
    if (call.exit == evm::Exit::revert)
        if (const std::string reason = revert_reason(call.output); !reason.empty())
            out.key("revertReason").text(reason);
    if (!call.logs.empty() && !call.is_undone) {
        out.key("logs").array();
        for (const CallLog& log : call.logs) write_log(out, log);
        out.end_array();
    }
    if (call.value) out.key("value").quantity(*call.value);
    out.key("type").text(call.type);
}

const std::vector<CallTracer::CallFrame>& CallTracer::finish() {
    // Callers come before the calls that they make.
    for (CallFrame& call : all_) {
        call.is_undone = call.is_undone || !evm::error_text(call.exit).empty();
        for (const size_t other : call.calls) all_[other].is_undone = call.is_undone;
    }
    return all_;
}

/// Native contracts log as well, which no tracer sees. So each log is found among those that the
/// transaction left.
void CallTracer::number_logs(const TracedTransaction& transaction) {
    std::vector<CallLog*> kept;
    for (CallFrame& call : all_)
        if (!call.is_undone)
            for (CallLog& log : call.logs) kept.push_back(&log);
    std::ranges::sort(kept, {}, &CallLog::index);
    auto at = transaction.logs.begin();
    for (CallLog* const log : kept) {
        at = std::find(at, transaction.logs.end(), log->log);
        log->index = transaction.logs_before + static_cast<size_t>(at - transaction.logs.begin());
        if (at != transaction.logs.end()) ++at;
    }
}

void CallTracer::write(JsonOut& out, const TracedTransaction& transaction) {
    if (options_.form == CallForm::nested) return write_nested(out, transaction, {});
    if (!all_.empty()) {
        all_.front().gas = transaction.gas;
        all_.front().gas_used = transaction.gas_used;
    }
    out.array();
    if (!write_flat_calls(out, finish(), options_, transaction)) bytes_ = trace_bytes_max + 1;
    out.end_array();
}

void CallTracer::write_nested(JsonOut& out, const TracedTransaction& transaction,
                              const WriteMore& write_more) {
    if (all_.empty()) {
        out.null();
        return;
    }
    all_.front().gas = transaction.gas;
    all_.front().gas_used = transaction.gas_used;
    finish();
    number_logs(transaction);
    // Without recursion, since calls can be nested deeply.
    std::vector<std::pair<size_t, size_t>> path{
        {0, 0}};  // a call, and the number of its calls written so far
    while (!path.empty()) {
        auto& [index, done] = path.back();
        const CallFrame& call = all_[index];
        if (done == 0) write_fields(out.object(), call);
        if (done == 0 && write_more) write_more(out, index);
        if (done == 0 && !call.calls.empty()) out.key("calls").array();
        if (done < call.calls.size()) {
            path.emplace_back(call.calls[done++], 0);
            continue;
        }
        if (!call.calls.empty()) out.end_array();
        out.end_object();
        path.pop_back();
    }
}

// [geth eth/tracers/native/call_flat.go]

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
