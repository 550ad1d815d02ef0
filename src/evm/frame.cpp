// Why code ended, in the words of Ethereum's tools. [geth core/vm/errors.go]
#include "evm/frame.h"

namespace holdfast::evm {

std::string_view error_text(Exit exit) {
    switch (exit) {
        case Exit::revert:
            return "execution reverted";
        case Exit::too_deep:
            return "max call depth exceeded";
        case Exit::too_little_money:
            return "insufficient balance for transfer";
        case Exit::nonce_max:
            return "nonce uint64 overflow";
        case Exit::out_of_gas:
            return "out of gas";
        case Exit::stack_underflow:
            return "stack underflow";
        case Exit::stack_overflow:
            return "stack limit reached 1024";
        case Exit::undefined_instruction:
            return "invalid opcode";
        case Exit::bad_jump:
            return "invalid jump destination";
        case Exit::is_static:
            return "write protection";
        case Exit::beyond_return_data:
            return "return data out of bounds";
        case Exit::address_taken:
            return "contract address collision";
        case Exit::code_too_large:
            return "max code size exceeded";
        case Exit::code_reserved:
            return "invalid code: must not begin with 0xef";
        case Exit::precompile_failed:
            return "invalid input of a precompiled contract";
        case Exit::none:
        case Exit::stop:
        case Exit::output:
        case Exit::call:
            return "";
    }
    return "";
}

}  // namespace holdfast::evm
