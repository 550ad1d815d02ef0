// [geth eth/tracers/native/erc7562.go]
#include "api/trace/validation_tracer.h"

#include "evm/arithmetic.h"
#include "evm/opcode.h"

namespace holdfast::api {
namespace {

using evm::Opcode;

constexpr size_t item_bytes = 160;  ///< approximate size of a slot or an address in the result

constexpr uint8_t code_of(Opcode op) {
    return static_cast<uint8_t>(op);
}

/// They depend on nothing but the stack.
std::set<uint8_t> harmless_opcodes() {
    using enum Opcode;
    std::set<uint8_t> all;
    for (int op = code_of(push0); op <= code_of(swap16); ++op) all.insert(static_cast<uint8_t>(op));
    for (const Opcode op : {pop, add, sub, mul, div, eq, lt, gt, slt, sgt, shl, shr, bit_and,
                            bit_or, bit_not, iszero})
        all.insert(code_of(op));
    return all;
}

bool reads_code(uint8_t op) {
    return op == code_of(Opcode::extcodesize) || op == code_of(Opcode::extcodecopy) ||
           op == code_of(Opcode::extcodehash);
}

bool calls(uint8_t op) {
    return op == code_of(Opcode::call) || op == code_of(Opcode::callcode) ||
           op == code_of(Opcode::delegatecall) || op == code_of(Opcode::staticcall);
}

}  // namespace

ValidationTracer::ValidationTracer(const ValidationOptions& options)
    : ignored_(options.ignored ? *options.ignored : harmless_opcodes()),
      calls_({.with_log = options.with_log}) {}

ValidationTracer::FrameAccesses* ValidationTracer::present() {
    const auto index = calls_.present();
    if (!index || is_full()) return nullptr;
    if (used_.size() <= *index) {
        add_bytes((*index + 1 - used_.size()) * sizeof(FrameAccesses));
        used_.resize(*index + 1);
    }
    return &used_[*index];
}

void ValidationTracer::begin_call(const evm::Message& message) {
    calls_.begin_call(message);
}

void ValidationTracer::end_call(const evm::Result& result) {
    if (FrameAccesses* const used = present())
        used->is_out_of_gas = result.exit == evm::Exit::out_of_gas;
    calls_.end_call(result);
}

void ValidationTracer::destroy(const Address& address, const Address& heir, const U256& balance) {
    calls_.destroy(address, heir, balance);
}

void ValidationTracer::begin_step(const evm::Frame& frame) {
    const uint8_t op = *frame.registers.pc;
    const U256* const top = frame.registers.top;
    const auto height = static_cast<size_t>(top - frame.bottom());
    first_ = height > 0 ? top[0] : U256{};
    second_ = height > 1 ? top[-1] : U256{};
    if (op == code_of(Opcode::revert) || op == code_of(Opcode::return_output)) last_.reset();
    if (FrameAccesses* const used = present(); used != nullptr && height >= evm::traits[op].in)
        count(*used, frame, op);
    last_ = {.op = op,
             .named = reads_code(op) ? std::optional(evm::to_address(first_)) : std::nullopt};
}

void ValidationTracer::count(FrameAccesses& used, const evm::Frame& frame, uint8_t op) {
    constexpr uint8_t gas = code_of(Opcode::gas);
    if (last_ && last_->named) {
        // To check that there is code at all is allowed. [EIP-7562]
        const bool only_probes =
            last_->op == code_of(Opcode::extcodesize) && op == code_of(Opcode::iszero);
        if (!only_probes) used.code_reads.push_back(*last_->named);
        add_bytes(item_bytes);
    }
    if (reads_code(op) || calls(op)) {
        const Address named = evm::to_address(reads_code(op) ? first_ : second_);
        if (!used.sizes.contains(named)) {
            used.sizes[named] = {.code_bytes = host_->code(named).size(), .op = op};
            add_bytes(item_bytes);
        }
    }
    // Gas may be passed to a call, but not looked at. [EIP-7562]
    const auto count_opcode = [&](uint8_t one) {
        if (++used.opcodes[one] == 1) add_bytes(item_bytes);
    };
    if (last_ && last_->op == gas && !calls(op)) count_opcode(gas);
    if (op != gas && !ignored_.contains(op)) count_opcode(op);

    const Hash32 slot{first_.to_big_endian()};
    if (op == code_of(Opcode::sload) && !used.reads.contains(slot) && !used.writes.contains(slot)) {
        used.reads[slot] = host_->storage(frame.message.recipient, slot);
        add_bytes(item_bytes);
    }
    for (const auto& [counted, into] : {std::pair{Opcode::sstore, &used.writes},
                                        {Opcode::tload, &used.transient_reads},
                                        {Opcode::tstore, &used.transient_writes}})
        if (op == code_of(counted) && ++(*into)[slot] == 1) add_bytes(item_bytes);
}

void ValidationTracer::end_step(const evm::Frame& frame, evm::Exit exit) {
    if (!last_ || last_->op != code_of(Opcode::keccak256) || exit != evm::Exit::none) return;
    // After the instruction, the memory reaches as far as it hashed.
    const ByteView hashed = second_.is_zero()
                                ? ByteView{}
                                : ByteView(frame.memory).subspan(first_.low64(), second_.low64());
    if (!is_full() && hashed_.insert(to_bytes(hashed)).second)
        add_bytes(item_bytes + 2 * hashed.size());
}

void ValidationTracer::write_used(JsonOut& out, const FrameAccesses& used) {
    const auto write_counts = [&](std::string_view name, const Counts& counts) {
        out.key(name).object();
        for (const auto& [slot, count] : counts) out.key(to_hex0x(slot.view())).number(count);
        out.end_object();
    };
    out.key("accessedSlots").object().key("reads").object();
    for (const auto& [slot, value] : used.reads)
        out.key(to_hex0x(slot.view())).array().data(value.to_big_endian()).end_array();
    out.end_object();
    write_counts("writes", used.writes);
    write_counts("transientReads", used.transient_reads);
    write_counts("transientWrites", used.transient_writes);
    out.end_object().key("extCodeAccessInfo").array();
    for (const Address& address : used.code_reads) out.data(address);
    out.end_array().key("usedOpcodes").object();
    for (const auto& [op, count] : used.opcodes) out.key(fmt::format("0x{:x}", op)).number(count);
    out.end_object().key("contractSize").object();
    for (const auto& [address, sized] : used.sizes) {
        out.key(to_hex0x(address.view())).object();
        out.key("contractSize").number(uint64_t{sized.code_bytes});
        out.key("opcode").number(uint64_t{sized.op}).end_object();
    }
    out.end_object().key("outOfGas").boolean(used.is_out_of_gas);
}

void ValidationTracer::write(JsonOut& out, const TracedTransaction& transaction) {
    calls_.write_nested(out, transaction, [this](JsonOut& into, size_t index) {
        write_used(into, index < used_.size() ? used_[index] : FrameAccesses{});
        if (index > 0 || hashed_.empty()) return;
        into.key("keccak").array();
        for (const Bytes& hashed : hashed_) into.data(hashed);
        into.end_array();
    });
}

}  // namespace holdfast::api
