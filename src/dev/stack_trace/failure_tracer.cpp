// A call that fails usually makes its caller fail with the same data. Then both are one failure.
#include "dev/stack_trace/failure_tracer.h"

#include <fmt/format.h>

#include "evm/arithmetic.h"
#include "evm/opcode.h"

namespace holdfast::dev::stack_trace {
namespace {

/// Of a call whose code no compilation has.
std::string unknown_line(evm::CallKind kind, const Address& address) {
    if (evm::is_creation(kind)) return "<UnrecognizedContract>.constructor";
    return fmt::format("<UnrecognizedContract>.<unknown> ({})", to_hex0x(address.view()));
}

}  // namespace

void Tracer::begin_call(const evm::Message& message) {
    if (!running_.empty() && !evm::is_creation(message.kind))
        look_at_callee(running_.back(), message.code_address);
    constexpr size_t selector_bytes = 4;
    running_.push_back({.kind = message.kind,
                        .address = message.code_address,
                        .selector = to_bytes(
                            message.input.first(std::min(message.input.size(), selector_bytes)))});
}

void Tracer::look_at_callee(ActiveCall& call, const Address& callee) {
    if (!host_->code(callee).empty()) return;
    call.without_code = callee;
    call.without_code_at = call.at;
}

void Tracer::begin_step(const evm::Frame& frame) {
    ActiveCall& call = running_.back();
    if (!std::exchange(call.has_begun, true)) call.program = program_of(frame);
    if (call.program == nullptr) return;
    const evm::Registers& registers = frame.registers;
    const Origin origin =
        call.program->origin_at(static_cast<uint64_t>(registers.pc - frame.code->begin()));
    if (origin.place.file >= 0) call.at = origin.place;
    const auto op = static_cast<evm::Opcode>(*registers.pc);
    const bool has_operand = registers.top > frame.bottom();
    if (op == evm::Opcode::extcodesize && has_operand)
        look_at_callee(call, evm::to_address(*registers.top));
    if (op != evm::Opcode::jump || !has_operand) return;
    // Each call leaves an address to return to on the stack, so there are no more than words.
    if (origin.jump == Jump::into_function && call.inner.size() < evm::stack_words_max) {
        const U256& to = *registers.top;
        const uint64_t position = to.fits_u64() ? to.low64() : UINT64_MAX;
        call.inner.push_back({call.at, call.program->origin_at(position).place});
    }
    if (origin.jump == Jump::out_of_function && !call.inner.empty()) {
        call.at = call.inner.back().from;
        call.inner.pop_back();
    }
}

std::shared_ptr<const Program> Tracer::program_of(const evm::Frame& frame) {
    const auto [place, is_new] = programs_.try_emplace(frame.code);
    if (!is_new) return place->second;
    const bool creates = evm::is_creation(frame.message.kind);
    if (auto compiled = compilations_.find(frame.code->bytes(), creates))
        place->second = std::make_shared<const Program>(std::move(*compiled), creates);
    return place->second;
}

void Tracer::end_call(const evm::Result& result) {
    ActiveCall call = std::move(running_.back());
    running_.pop_back();
    if (result.success()) return;
    Failure failure = failure_of(call, result);
    if (running_.empty()) {
        failure.error = compilations_.find_error(failure.output);
        failure_ = std::move(failure);
    } else {
        failure.at = running_.back().at;
        running_.back().failure = std::move(failure);
    }
}

Tracer::Failure Tracer::failure_of(ActiveCall& call, const evm::Result& result) {
    Failure failure = std::move(call.failure);
    const bool lacked_gas =
        failure.exit == evm::Exit::out_of_gas && result.exit == evm::Exit::out_of_gas;
    const bool is_same = failure.exit != evm::Exit::stop && failure.output == result.output &&
                         (!result.output.empty() || failure.at == call.at || lacked_gas);
    if (!is_same) failure = {};
    if (!is_same && result.exit == evm::Exit::revert && result.output.empty() &&
        call.without_code_at == call.at)
        failure.without_code = call.without_code;
    if (!is_same) failure.first_exit = result.exit;
    failure.exit = result.exit;
    failure.output = result.output;
    // A call for which money is missing, for example, fails before it begins.
    const bool is_refused = result.exit < evm::Exit::out_of_gas && result.exit > evm::Exit::call;
    std::vector<std::string> own;
    if (call.program != nullptr)
        own = call.program->lines(call.inner, call.at, call.selector);
    else if (!is_refused)
        own.push_back(unknown_line(call.kind, call.address));
    for (std::string& line : own)
        if (failure.lines.size() < lines_max) failure.lines.push_back(std::move(line));
    return failure;
}

}  // namespace holdfast::dev::stack_trace
