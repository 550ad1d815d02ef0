// A running call: its code, its stack, its memory, and its message.
#pragma once

#include <array>

#include "evm/code.h"
#include "evm/revision.h"

namespace holdfast::evm {

/// Why the loop ended. With `out_of_gas` and all that follow, the call loses all its gas.
enum class Exit : uint8_t {
    none,  ///< it continues
    stop,
    output,  ///< RETURN
    revert,
    call,  ///< another call must run first
    // It did not start, and the gas is returned:
    too_deep,
    too_little_money,
    nonce_max,
    out_of_gas,
    stack_underflow,
    stack_overflow,
    undefined_instruction,
    bad_jump,
    is_static,  ///< would change something in a static call
    beyond_return_data,
    address_taken,
    code_too_large,
    code_reserved,
    precompile_failed,
};

/// Empty if nothing went wrong.
std::string_view error_text(Exit exit);

enum class CallKind : uint8_t { call, callcode, delegatecall, staticcall, create, create2 };
constexpr bool is_creation(CallKind kind) {
    return kind == CallKind::create || kind == CallKind::create2;
}

struct Message {
    CallKind kind = CallKind::call;
    bool is_static = false;
    int64_t gas = 0;
    Address caller;
    Address recipient;  ///< its storage and balance are used; not known yet for a new contract
    Address code_address;
    U256 value;
    ByteView input;  ///< or the code that creates a contract
    U256 salt;       ///< of CREATE2
};

struct Result {
    Exit exit = Exit::stop;
    int64_t gas_left = 0;
    Bytes output;
    Address created;

    [[nodiscard]] bool success() const { return exit == Exit::stop || exit == Exit::output; }
};

/// What every instruction works on, in registers of the processor while the loop runs.
struct Registers {
    const uint8_t* pc = nullptr;
    U256* top = nullptr;
    int64_t gas = 0;
};

inline constexpr size_t stack_words_max = 1'024;

struct Frame {
    // NOLINTNEXTLINE(modernize-use-equals-default): it leaves the stack as it is
    Frame() {}

    Message message;
    CodePointer code;
    Registers registers;
    Bytes memory;
    Bytes return_data;  ///< of the last call
    Bytes output;
    size_t snapshot = 0;          ///< of the state before it
    size_t destroyed_before = 0;  ///< how many contracts were destroyed

    Message request;                        ///< the call that has to run first
    size_t output_at = 0, output_size = 0;  ///< where in memory its answer goes

    /// The stack is empty if its top is here.
    [[nodiscard]] const U256* bottom() const { return stack.data(); }
    /// No word is read before it was written. To clear them would take as long as a short call.
    union {
        std::array<U256, stack_words_max + 1> stack;
    };
};

}  // namespace holdfast::evm
