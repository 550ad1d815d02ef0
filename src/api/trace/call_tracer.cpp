// [geth eth/tracers/native/call.go]
#include "api/trace/call_tracer.h"

#include "api/trace/flat_calls.h"
#include "api/wire/revert_reason.h"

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

}  // namespace holdfast::api
