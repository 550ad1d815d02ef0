// Hashing, copying, logging, and access to other accounts and blocks.
#include "evm/rare_instructions.h"

#include <utility>

#include "base/u256.h"
#include "crypto/hash.h"
#include "evm/arithmetic.h"
#include "evm/memory.h"

namespace holdfast::evm {
namespace {

constexpr int64_t copied_word_gas = 3, logged_byte_gas = 8;
constexpr uint64_t block_hashes_kept = 256;

Exit end_with_output(Exit how, Registers& r, Frame& frame) {
    if (!reach(r, frame, r.top[0], r.top[-1])) return Exit::out_of_gas;
    frame.output = to_bytes(view_of_memory(frame, r.top[0], r.top[-1]));
    return how;
}

/// Operands: target, source, size. Zeros follow the end of `from`.
Exit copy(Registers& r, Frame& frame, ByteView from) {
    const U256 to = r.top[0], at = r.top[-1], size = r.top[-2];
    r.top -= 3;
    if (!pay_for_words(r, size, copied_word_gas) || !reach(r, frame, to, size))
        return Exit::out_of_gas;
    if (size.is_zero()) return Exit::none;
    const size_t start = at.fits_u64() ? std::min<uint64_t>(at.low64(), from.size()) : from.size();
    const ByteView there = from.subspan(start, std::min(from.size() - start, size.low64()));
    const auto target = std::span(frame.memory).subspan(to.low64(), size.low64());
    std::ranges::copy(there, target.begin());
    std::ranges::fill(target.subspan(there.size()), uint8_t{0});
    return Exit::none;
}

/// More expensive since [EIP-1884].
int64_t later_access_gas(const Execution& execution) {
    return execution.revision() >= Revision::istanbul ? 700 : 400;
}

}  // namespace

int64_t access_price(Execution& execution, const Address& address, int64_t before_tangerine,
                     int64_t before_berlin) {
    if (execution.revision() >= Revision::berlin)
        return execution.access(address) ? cold_account_gas : warm_account_gas;
    return execution.revision() >= Revision::tangerine_whistle ? before_berlin : before_tangerine;
}

Exit run_return(Registers& r, Frame& frame, Execution& /*execution*/) {
    return end_with_output(Exit::output, r, frame);
}

Exit run_revert(Registers& r, Frame& frame, Execution& /*execution*/) {
    return end_with_output(Exit::revert, r, frame);
}

Exit run_addmod(Registers& r, Frame& /*frame*/, Execution& /*execution*/) {
    r.top -= 2;
    *r.top = sum_modulo(r.top[2], r.top[1], r.top[0]);
    return Exit::none;
}

Exit run_mulmod(Registers& r, Frame& /*frame*/, Execution& /*execution*/) {
    r.top -= 2;
    *r.top = multiply_modulo(r.top[2], r.top[1], r.top[0]);
    return Exit::none;
}

Exit run_exp(Registers& r, Frame& /*frame*/, Execution& execution) {
    const int64_t byte_gas = execution.revision() >= Revision::spurious_dragon ? 50 : 10;
    r.gas -= byte_gas * ((r.top[-1].bit_length() + 7) / 8);
    if (r.gas < 0) return Exit::out_of_gas;
    r.top[-1] = power(r.top[0], r.top[-1]);
    --r.top;
    return Exit::none;
}

Exit run_keccak256(Registers& r, Frame& frame, Execution& /*execution*/) {
    if (!reach(r, frame, r.top[0], r.top[-1]) || !pay_for_words(r, r.top[-1], hashed_word_gas))
        return Exit::out_of_gas;
    r.top[-1] = to_word(crypto::keccak256_of_recent(view_of_memory(frame, r.top[0], r.top[-1])));
    --r.top;
    return Exit::none;
}

Exit run_calldataload(Registers& r, Frame& frame, Execution& /*execution*/) {
    std::array<uint8_t, 32> word{};
    const ByteView input = frame.message.input;
    if (*r.top < U256(input.size())) {
        const ByteView there = input.subspan(r.top->low64());
        std::ranges::copy(there.first(std::min(there.size(), word.size())), word.begin());
    }
    *r.top = load<32>(word.data());
    return Exit::none;
}

Exit run_calldatacopy(Registers& r, Frame& frame, Execution& /*execution*/) {
    return copy(r, frame, frame.message.input);
}

Exit run_codecopy(Registers& r, Frame& frame, Execution& /*execution*/) {
    return copy(r, frame, frame.code->bytes());
}

Exit run_returndatacopy(Registers& r, Frame& frame, Execution& /*execution*/) {
    const auto end = checked_add(r.top[-1], r.top[-2]);
    if (!end || *end > U256(frame.return_data.size())) return Exit::beyond_return_data;
    return copy(r, frame, frame.return_data);
}

Exit run_extcodecopy(Registers& r, Frame& frame, Execution& execution) {
    const Address address = to_address(*r.top--);
    r.gas -= access_price(execution, address, 20, 700);
    if (r.gas < 0) return Exit::out_of_gas;
    return copy(r, frame, execution.codes().of(execution.host(), address)->bytes());
}

/// Copies within memory. The two ranges may overlap.
Exit run_mcopy(Registers& r, Frame& frame, Execution& /*execution*/) {
    const U256 to = r.top[0], from = r.top[-1], size = r.top[-2];
    r.top -= 3;
    if (!pay_for_words(r, size, copied_word_gas) || !reach(r, frame, std::max(to, from), size))
        return Exit::out_of_gas;
    if (!size.is_zero())
        std::memmove(frame.memory.data() + to.low64(), frame.memory.data() + from.low64(),
                     size.low64());
    return Exit::none;
}

Exit run_balance(Registers& r, Frame& /*frame*/, Execution& execution) {
    const Address address = to_address(*r.top);
    r.gas -= access_price(execution, address, 20, later_access_gas(execution));
    *r.top = execution.host().account(address).balance;
    return r.gas < 0 ? Exit::out_of_gas : Exit::none;
}

Exit run_extcodesize(Registers& r, Frame& /*frame*/, Execution& execution) {
    const Address address = to_address(*r.top);
    r.gas -= access_price(execution, address, 20, 700);
    *r.top = execution.codes().of(execution.host(), address)->size();
    return r.gas < 0 ? Exit::out_of_gas : Exit::none;
}

Exit run_extcodehash(Registers& r, Frame& /*frame*/, Execution& execution) {
    const Address address = to_address(*r.top);
    r.gas -= access_price(execution, address, 0, later_access_gas(execution));
    const chain::Account& account = execution.host().account(address);
    *r.top = account.is_empty() ? U256{} : to_word(account.code_hash);
    return r.gas < 0 ? Exit::out_of_gas : Exit::none;
}

Exit run_blockhash(Registers& r, Frame& /*frame*/, Execution& execution) {
    const U256 number = std::exchange(*r.top, {});
    const uint64_t now = execution.host().block().number.value;
    if (!number.fits_u64() || number.low64() >= now || now - number.low64() > block_hashes_kept)
        return Exit::none;
    *r.top = to_word(execution.context().block_hash(number.low64()));
    return Exit::none;
}

Exit run_blobhash(Registers& r, Frame& /*frame*/, Execution& execution) {
    const auto& hashes = execution.context().blob_hashes;
    *r.top = *r.top < U256(hashes.size()) ? to_word(hashes[r.top->low64()]) : U256{};
    return Exit::none;
}

Exit run_log(size_t topics, Registers& r, Frame& frame, Execution& execution) {
    if (frame.message.is_static) return Exit::is_static;
    const U256 at = r.top[0], size = r.top[-1];
    if (!reach(r, frame, at, size)) return Exit::out_of_gas;
    r.gas -= logged_byte_gas * static_cast<int64_t>(size.low64());
    if (r.gas < 0) return Exit::out_of_gas;
    r.top -= 2;
    chain::Log log{.address = frame.message.recipient,
                   .topics = {},
                   .data = to_bytes(view_of_memory(frame, at, size))};
    log.topics.reserve(topics);
    for (size_t i = 0; i < topics; ++i) log.topics.push_back(to_hash(*r.top--));
    if (execution.tracer() != nullptr) execution.tracer()->emit(log);
    execution.host().emit(std::move(log));
    return Exit::none;
}

Exit run_tload(Registers& r, Frame& frame, Execution& execution) {
    *r.top = execution.host().transient(frame.message.recipient, to_hash(*r.top));
    return Exit::none;
}

Exit run_tstore(Registers& r, Frame& frame, Execution& execution) {
    if (frame.message.is_static) return Exit::is_static;
    execution.host().set_transient(frame.message.recipient, to_hash(r.top[0]), r.top[-1]);
    r.top -= 2;
    return Exit::none;
}

}  // namespace holdfast::evm
