// Instructions that only compute, or only read. The first operand is the top of the stack.
#pragma once

#include <type_traits>

#include "base/u256.h"
#include "evm/arithmetic.h"
#include "evm/execution.h"
#include "evm/opcode.h"

namespace holdfast::evm {

/// Two words become one.
template <Opcode op>
inline constexpr auto binary = nullptr;
/// One word becomes another.
template <Opcode op>
inline constexpr auto unary = nullptr;
/// One word more, from the call or its context.
template <Opcode op>
inline constexpr auto query = nullptr;

template <const auto& instruction>
inline constexpr bool is_defined =
    !std::is_same_v<std::remove_cvref_t<decltype(instruction)>, std::nullptr_t>;

using Word = const U256&;

template <>
inline constexpr auto binary<Opcode::add> = [](Word a, Word b) { return sum(a, b); };
template <>
inline constexpr auto binary<Opcode::mul> = [](Word a, Word b) { return product(a, b); };
template <>
inline constexpr auto binary<Opcode::sub> = [](Word a, Word b) { return difference(a, b); };
template <>
inline constexpr auto binary<Opcode::div> = [](Word a, Word b) { return a / b; };
template <>
inline constexpr auto binary<Opcode::sdiv> = quotient_signed;
template <>
inline constexpr auto binary<Opcode::mod> = [](Word a, Word b) { return a % b; };
template <>
inline constexpr auto binary<Opcode::smod> = remainder_signed;
template <>
inline constexpr auto binary<Opcode::signextend> = extend_sign;
template <>
inline constexpr auto binary<Opcode::lt> = [](Word a, Word b) { return U256(is_less(a, b)); };
template <>
inline constexpr auto binary<Opcode::gt> = [](Word a, Word b) { return U256(is_less(b, a)); };
template <>
inline constexpr auto binary<Opcode::slt> =
    [](Word a, Word b) { return U256(is_less_signed(a, b)); };
template <>
inline constexpr auto binary<Opcode::sgt> =
    [](Word a, Word b) { return U256(is_less_signed(b, a)); };
template <>
inline constexpr auto binary<Opcode::eq> = [](Word a, Word b) { return U256(a == b); };
template <>
inline constexpr auto binary<Opcode::bit_and> =
    [](Word a, Word b) { return by_limb(a, b, std::bit_and{}); };
template <>
inline constexpr auto binary<Opcode::bit_or> =
    [](Word a, Word b) { return by_limb(a, b, std::bit_or{}); };
template <>
inline constexpr auto binary<Opcode::bit_xor> =
    [](Word a, Word b) { return by_limb(a, b, std::bit_xor{}); };
template <>
inline constexpr auto binary<Opcode::byte> = byte_at;
template <>
inline constexpr auto binary<Opcode::shl> = shifted_left;
template <>
inline constexpr auto binary<Opcode::shr> = shifted_right;
template <>
inline constexpr auto binary<Opcode::sar> = shifted_right_signed;

template <>
inline constexpr auto unary<Opcode::iszero> = [](Word a) { return U256(a.is_zero()); };
template <>
inline constexpr auto unary<Opcode::bit_not> = complement;
template <>
inline constexpr auto unary<Opcode::clz> = [](Word a) { return U256(256 - a.bit_length()); };

using FrameRef = const Frame&;

template <>
inline constexpr auto query<Opcode::push0> = [](FrameRef, Execution&) { return U256{}; };
template <>
inline constexpr auto query<Opcode::msize> =
    [](FrameRef f, Execution&) { return U256(f.memory.size()); };
template <>
inline constexpr auto query<Opcode::address> =
    [](FrameRef f, Execution&) { return to_word(f.message.recipient); };
template <>
inline constexpr auto query<Opcode::caller> =
    [](FrameRef f, Execution&) { return to_word(f.message.caller); };
template <>
inline constexpr auto query<Opcode::callvalue> =
    [](FrameRef f, Execution&) { return f.message.value; };
template <>
inline constexpr auto query<Opcode::calldatasize> =
    [](FrameRef f, Execution&) { return U256(f.message.input.size()); };
template <>
inline constexpr auto query<Opcode::codesize> =
    [](FrameRef f, Execution&) { return U256(f.code->size()); };
template <>
inline constexpr auto query<Opcode::returndatasize> =
    [](FrameRef f, Execution&) { return U256(f.return_data.size()); };
template <>
inline constexpr auto query<Opcode::selfbalance> =
    [](FrameRef f, Execution& e) { return e.host().account(f.message.recipient).balance; };
template <>
inline constexpr auto query<Opcode::origin> =
    [](FrameRef, Execution& e) { return to_word(e.context().origin); };
template <>
inline constexpr auto query<Opcode::gasprice> =
    [](FrameRef, Execution& e) { return e.context().gas_price; };
template <>
inline constexpr auto query<Opcode::blobbasefee> =
    [](FrameRef, Execution& e) { return e.host().block().blob_base_fee; };
template <>
inline constexpr auto query<Opcode::coinbase> =
    [](FrameRef, Execution& e) { return to_word(e.host().block().beneficiary); };
template <>
inline constexpr auto query<Opcode::timestamp> = [](FrameRef, Execution& e) {
    return U256(e.host().block().timestamp) * U256(e.context().time_units_per_second);
};
template <>
inline constexpr auto query<Opcode::number> =
    [](FrameRef, Execution& e) { return U256(e.host().block().number.value); };
template <>
inline constexpr auto query<Opcode::prevrandao> =
    [](FrameRef, Execution& e) { return to_word(e.host().read_prev_randao()); };
template <>
inline constexpr auto query<Opcode::gaslimit> =
    [](FrameRef, Execution& e) { return U256(e.host().block().gas_limit); };
template <>
inline constexpr auto query<Opcode::chainid> =
    [](FrameRef, Execution& e) { return U256(e.host().block().chain_id); };
template <>
inline constexpr auto query<Opcode::basefee> =
    [](FrameRef, Execution& e) { return e.host().block().base_fee; };

}  // namespace holdfast::evm
