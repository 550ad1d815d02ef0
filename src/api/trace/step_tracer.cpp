// [geth eth/tracers/logger/logger.go]
#include "api/trace/step_tracer.h"

#include "evm/opcode.h"

namespace holdfast::api {
namespace {

using evm::Opcode;

}  // namespace

bool StepTracer::is_full() const {
    return steps_.size() > trace_bytes_max;
}

bool StepTracer::is_enough() const {
    return is_full() || (options_.steps_max != 0 && count_ >= options_.steps_max);
}

void StepTracer::end_call(const evm::Result& result) {
    if (--depth_ == 0) last_ = result;
}

void StepTracer::begin_step(const evm::Frame& frame) {
    is_kept_ = !is_enough();
    if (!is_kept_) return;
    ++count_;
    const evm::Registers& now = frame.registers;
    op_ = *now.pc;
    gas_before_ = now.gas;
    const auto words = now.top - frame.bottom();
    slot_ = words < 1 ? U256{} : now.top[0];
    value_ = words < 2 ? U256{} : now.top[-1];
    steps_.object().key("pc").number(static_cast<uint64_t>(now.pc - frame.code->begin()));
    steps_.key("op").text(evm::name_of(op_)).key("gas").number(static_cast<uint64_t>(now.gas));
    steps_.key("depth").number(depth_);
    if (options_.stack) write_stack(frame);
    if (options_.memory && !frame.memory.empty()) write_memory(frame);
    if (options_.return_data && !frame.return_data.empty())
        steps_.key("returnData").data(frame.return_data);
}

void StepTracer::end_step(const evm::Frame& frame, evm::Exit exit) {
    if (!is_kept_) return;
    const bool is_broken = exit >= evm::Exit::out_of_gas;
    // The stack is checked before the price is taken.
    const bool is_unpaid = exit == evm::Exit::stack_underflow || exit == evm::Exit::stack_overflow;
    const int64_t cost = is_unpaid ? evm::traits[op_].gas : gas_before_ - frame.registers.gas;
    steps_.key("gasCost").number(static_cast<uint64_t>(cost));
    if (const uint64_t refund = host_->refund(); refund != 0) steps_.key("refund").number(refund);
    if (is_broken) steps_.key("error").text(evm::error_text(exit));
    if (options_.storage && !is_broken) write_storage(frame);
    steps_.end_object();
}

void StepTracer::write_stack(const evm::Frame& frame) {
    steps_.key("stack").array();
    for (const U256* word = frame.bottom() + 1; word <= frame.registers.top; ++word)
        steps_.quantity(*word);
    steps_.end_array();
}

void StepTracer::write_memory(const evm::Frame& frame) {
    constexpr size_t word_bytes = 32;
    steps_.key("memory").array();
    for (size_t at = 0; at < frame.memory.size(); at += word_bytes)
        steps_.data(ByteView(frame.memory).subspan(at, word_bytes));
    steps_.end_array();
}

/// Each access to storage lists all slots of the contract that were accessed so far.
void StepTracer::write_storage(const evm::Frame& frame) {
    const auto op = static_cast<Opcode>(op_);
    if (op != Opcode::sload && op != Opcode::sstore) return;
    Slots& slots = seen_[frame.message.recipient];
    slots[Hash32{slot_.to_big_endian()}] = op == Opcode::sload ? *frame.registers.top : value_;
    steps_.key("storage").object();
    for (const auto& [key, value] : slots)
        steps_.key(to_hex0x(key.view())).data(Hash32{value.to_big_endian()});
    steps_.end_object();
}

void StepTracer::write(JsonOut& out, const TracedTransaction& transaction) {
    const bool has_output = last_.success() || last_.exit == evm::Exit::revert;
    out.object().key("gas").number(transaction.gas_used).key("failed").boolean(!last_.success());
    out.key("returnValue").data(has_output ? ByteView(last_.output) : ByteView{});
    out.key("structLogs").raw(steps_.end_array().take()).end_object();
}

}  // namespace holdfast::api
