// The instructions, what each takes from the stack and leaves there, and its constant price.
#pragma once

#include <array>
#include <string>

#include "evm/revision.h"

namespace holdfast::evm {

/// [YP §App. H]
enum class Opcode : uint8_t {
    // clang-format off
    stop, add, mul, sub, div, sdiv, mod, smod, addmod, mulmod, exp, signextend,
    lt = 0x10, gt, slt, sgt, eq, iszero, bit_and, bit_or, bit_xor, bit_not, byte, shl, shr, sar,
    clz,
    keccak256 = 0x20,
    address = 0x30, balance, origin, caller, callvalue, calldataload, calldatasize, calldatacopy,
    codesize, codecopy, gasprice, extcodesize, extcodecopy, returndatasize, returndatacopy,
    extcodehash,
    blockhash = 0x40, coinbase, timestamp, number, prevrandao, gaslimit, chainid, selfbalance,
    basefee, blobhash, blobbasefee,
    pop = 0x50, mload, mstore, mstore8, sload, sstore, jump, jumpi, pc, msize, gas, jumpdest, tload,
    tstore, mcopy, push0,
    push1 = 0x60, push32 = 0x7f,
    dup1 = 0x80, dup16 = 0x8f,
    swap1 = 0x90, swap16 = 0x9f,
    log0 = 0xa0, log4 = 0xa4,
    create = 0xf0, call, callcode, return_output, delegatecall, create2,
    staticcall = 0xfa,
    revert = 0xfd, invalid, selfdestruct,
    // clang-format on
};

/// Its usual name; "opcode 0xc not defined" for an undefined one.
std::string name_of(uint8_t op);

struct Traits {
    uint8_t in = 0, out = 0;  ///< words taken from the stack, and left there
    uint16_t gas = 0;         ///< without what depends on the operands or the revision
    Revision since = Revision::never;
};

using TraitsTable = std::array<Traits, 256>;

namespace traits_of {

using enum Revision;

struct Row {
    Opcode first, last;
    Traits traits;
};

inline constexpr std::array computation{
    Row{Opcode::stop, Opcode::stop, {0, 0, 0, frontier}},
    Row{Opcode::add, Opcode::add, {2, 1, 3, frontier}},
    Row{Opcode::mul, Opcode::mul, {2, 1, 5, frontier}},
    Row{Opcode::sub, Opcode::sub, {2, 1, 3, frontier}},
    Row{Opcode::div, Opcode::smod, {2, 1, 5, frontier}},
    Row{Opcode::addmod, Opcode::mulmod, {3, 1, 8, frontier}},
    Row{Opcode::exp, Opcode::exp, {2, 1, 10, frontier}},
    Row{Opcode::signextend, Opcode::signextend, {2, 1, 5, frontier}},
    Row{Opcode::lt, Opcode::eq, {2, 1, 3, frontier}},
    Row{Opcode::iszero, Opcode::iszero, {1, 1, 3, frontier}},
    Row{Opcode::bit_and, Opcode::bit_xor, {2, 1, 3, frontier}},
    Row{Opcode::bit_not, Opcode::bit_not, {1, 1, 3, frontier}},
    Row{Opcode::byte, Opcode::byte, {2, 1, 3, frontier}},
    Row{Opcode::shl, Opcode::sar, {2, 1, 3, constantinople}},
    Row{Opcode::clz, Opcode::clz, {1, 1, 5, osaka}},
    Row{Opcode::keccak256, Opcode::keccak256, {2, 1, 30, frontier}},
    Row{Opcode::pop, Opcode::pop, {1, 0, 2, frontier}},
    Row{Opcode::mload, Opcode::mload, {1, 1, 3, frontier}},
    Row{Opcode::mstore, Opcode::mstore8, {2, 0, 3, frontier}},
    Row{Opcode::jump, Opcode::jump, {1, 0, 8, frontier}},
    Row{Opcode::jumpi, Opcode::jumpi, {2, 0, 10, frontier}},
    Row{Opcode::pc, Opcode::gas, {0, 1, 2, frontier}},
    Row{Opcode::jumpdest, Opcode::jumpdest, {0, 0, 1, frontier}},
    Row{Opcode::mcopy, Opcode::mcopy, {3, 0, 3, cancun}},
    Row{Opcode::push0, Opcode::push0, {0, 1, 2, shanghai}},
    Row{Opcode::push1, Opcode::push32, {0, 1, 3, frontier}},
};

inline constexpr std::array context{
    Row{Opcode::address, Opcode::address, {0, 1, 2, frontier}},
    Row{Opcode::balance, Opcode::balance, {1, 1, 0, frontier}},
    Row{Opcode::origin, Opcode::callvalue, {0, 1, 2, frontier}},
    Row{Opcode::calldataload, Opcode::calldataload, {1, 1, 3, frontier}},
    Row{Opcode::calldatasize, Opcode::calldatasize, {0, 1, 2, frontier}},
    Row{Opcode::calldatacopy, Opcode::calldatacopy, {3, 0, 3, frontier}},
    Row{Opcode::codesize, Opcode::codesize, {0, 1, 2, frontier}},
    Row{Opcode::codecopy, Opcode::codecopy, {3, 0, 3, frontier}},
    Row{Opcode::gasprice, Opcode::gasprice, {0, 1, 2, frontier}},
    Row{Opcode::extcodesize, Opcode::extcodesize, {1, 1, 0, frontier}},
    Row{Opcode::extcodecopy, Opcode::extcodecopy, {4, 0, 0, frontier}},
    Row{Opcode::returndatasize, Opcode::returndatasize, {0, 1, 2, byzantium}},
    Row{Opcode::returndatacopy, Opcode::returndatacopy, {3, 0, 3, byzantium}},
    Row{Opcode::extcodehash, Opcode::extcodehash, {1, 1, 0, constantinople}},
    Row{Opcode::blockhash, Opcode::blockhash, {1, 1, 20, frontier}},
    Row{Opcode::coinbase, Opcode::gaslimit, {0, 1, 2, frontier}},
    Row{Opcode::chainid, Opcode::chainid, {0, 1, 2, istanbul}},
    Row{Opcode::selfbalance, Opcode::selfbalance, {0, 1, 5, istanbul}},
    Row{Opcode::basefee, Opcode::basefee, {0, 1, 2, london}},
    Row{Opcode::blobhash, Opcode::blobhash, {1, 1, 3, cancun}},
    Row{Opcode::blobbasefee, Opcode::blobbasefee, {0, 1, 2, cancun}},
    Row{Opcode::sload, Opcode::sload, {1, 1, 0, frontier}},
    Row{Opcode::sstore, Opcode::sstore, {2, 0, 0, frontier}},
    Row{Opcode::tload, Opcode::tload, {1, 1, 100, cancun}},
    Row{Opcode::tstore, Opcode::tstore, {2, 0, 100, cancun}},
    Row{Opcode::create, Opcode::create, {3, 1, 32'000, frontier}},
    Row{Opcode::call, Opcode::callcode, {7, 1, 0, frontier}},
    Row{Opcode::return_output, Opcode::return_output, {2, 0, 0, frontier}},
    Row{Opcode::delegatecall, Opcode::delegatecall, {6, 1, 0, homestead}},
    Row{Opcode::create2, Opcode::create2, {4, 1, 32'000, constantinople}},
    Row{Opcode::staticcall, Opcode::staticcall, {6, 1, 0, byzantium}},
    Row{Opcode::revert, Opcode::revert, {2, 0, 0, byzantium}},
    Row{Opcode::selfdestruct, Opcode::selfdestruct, {1, 0, 0, frontier}},
};

}  // namespace traits_of

consteval TraitsTable make_traits() {
    TraitsTable table;
    const auto enter = [&](const auto& rows) {
        for (const traits_of::Row& row : rows)
            for (auto op = static_cast<size_t>(row.first); op <= static_cast<size_t>(row.last);
                 ++op)
                table[op] = row.traits;
    };
    enter(traits_of::computation);
    enter(traits_of::context);
    const auto number = [](size_t value) { return static_cast<uint8_t>(value); };
    for (size_t n = 0; n < 16; ++n) {
        const size_t dup = static_cast<size_t>(Opcode::dup1) + n;
        const size_t swap = static_cast<size_t>(Opcode::swap1) + n;
        table[dup] = {number(n + 1), number(n + 2), 3, Revision::frontier};
        table[swap] = {number(n + 2), number(n + 2), 3, Revision::frontier};
    }
    for (size_t topics = 0; topics <= 4; ++topics)
        table[static_cast<size_t>(Opcode::log0) + topics] = {
            number(topics + 2), 0, static_cast<uint16_t>(375 * (topics + 1)), Revision::frontier};
    return table;
}
inline constexpr TraitsTable traits = make_traits();

}  // namespace holdfast::evm
