// CALL and its kin, CREATE and CREATE2, and SELFDESTRUCT: what they cost and what they ask for.
#include "chain/account.h"
#include "evm/arithmetic.h"
#include "evm/memory.h"
#include "evm/rare_instructions.h"

namespace holdfast::evm {
namespace {

constexpr int64_t value_gas = 9'000, new_account_gas = 25'000;
constexpr int64_t init_code_word_gas = 2;  // [EIP-3860]

/// The most gas that a call can get. [EIP-150]
int64_t gas_to_give(const Execution& execution, int64_t left) {
    return execution.revision() >= Revision::tangerine_whistle ? left - left / 64 : left;
}

/// Before Spurious Dragon, an account could exist without anything. [EIP-161]
bool exists_bare(Execution& execution, const Address& address) {
    if (execution.revision() >= Revision::spurious_dragon) return false;
    return execution.host().is_created(address) ||
           (execution.tracer() != nullptr && execution.tracer()->exists(address));
}

int64_t new_account_price(Execution& execution, const Address& to, const U256& value) {
    if (execution.revision() >= Revision::spurious_dragon && value.is_zero()) return 0;
    if (!execution.host().account(to).is_empty() || exists_bare(execution, to)) return 0;
    return new_account_gas;
}

/// The price of the code that the account points to. [EIP-7702]
int64_t delegate_price(Execution& execution, const Address& address) {
    if (execution.revision() < Revision::prague) return 0;
    const auto to = chain::delegate_of(execution.codes().of(execution.host(), address)->bytes());
    return to ? access_price(execution, *to, 0, 0) : 0;
}

Message message_of(CallKind kind, const Frame& frame, const Address& address, const U256& value) {
    const Message& mine = frame.message;
    Message message{.kind = kind,
                    .is_static = mine.is_static || kind == CallKind::staticcall,
                    .caller = mine.recipient,
                    .recipient = address,
                    .code_address = address,
                    .value = value};
    if (kind == CallKind::callcode || kind == CallKind::delegatecall)
        message.recipient = mine.recipient;
    if (kind == CallKind::delegatecall) {
        message.caller = mine.caller;
        message.value = mine.value;
    }
    return message;
}

}  // namespace

Exit run_call(CallKind kind, Registers& r, Frame& frame, Execution& execution) {
    const bool names_value = kind == CallKind::call || kind == CallKind::callcode;
    const U256 wanted = r.top[0], value = names_value ? r.top[-2] : U256{};
    const Address address = to_address(r.top[-1]);
    const U256* const places = r.top - (names_value ? 3 : 2);
    const U256 input_at = places[0], input_size = places[-1];
    const U256 output_at = places[-2], output_size = places[-3];
    r.top -= names_value ? 6 : 5;
    if (kind == CallKind::call && frame.message.is_static && !value.is_zero())
        return Exit::is_static;

    r.gas -= access_price(execution, address, 40, 700);
    if (r.gas < 0 || !reach(r, frame, input_at, input_size) ||
        !reach(r, frame, output_at, output_size))
        return Exit::out_of_gas;
    if (!value.is_zero()) r.gas -= value_gas;
    if (kind == CallKind::call) r.gas -= new_account_price(execution, address, value);
    r.gas -= delegate_price(execution, address);
    if (r.gas < 0) return Exit::out_of_gas;

    int64_t gas = gas_to_give(execution, r.gas);
    if (wanted < U256(static_cast<uint64_t>(gas)))
        gas = static_cast<int64_t>(wanted.low64());
    else if (execution.revision() < Revision::tangerine_whistle &&
             wanted > U256(static_cast<uint64_t>(gas)))
        return Exit::out_of_gas;
    r.gas -= gas;

    frame.request = message_of(kind, frame, address, value);
    frame.request.gas = value.is_zero() ? gas : gas + stipend;
    frame.request.input = view_of_memory(frame, input_at, input_size);
    frame.output_at = output_size.is_zero() ? 0 : output_at.low64();
    frame.output_size = output_size.low64();
    return Exit::call;
}

Exit run_create(CallKind kind, Registers& r, Frame& frame, Execution& execution) {
    if (frame.message.is_static) return Exit::is_static;
    const U256 value = r.top[0], at = r.top[-1], size = r.top[-2];
    const U256 salt = kind == CallKind::create2 ? r.top[-3] : U256{};
    r.top -= kind == CallKind::create2 ? 3 : 2;
    if (!reach(r, frame, at, size)) return Exit::out_of_gas;
    int64_t word_gas = kind == CallKind::create2 ? hashed_word_gas : 0;
    if (execution.revision() >= Revision::shanghai) {
        const uint64_t code_max = execution.context().code_bytes_max;
        if (size > U256(chain::init_code_bytes_max(code_max))) return Exit::out_of_gas;
        word_gas += init_code_word_gas;
    }
    if (!pay_for_words(r, size, word_gas)) return Exit::out_of_gas;

    const int64_t gas = gas_to_give(execution, r.gas);
    r.gas -= gas;
    frame.request = {.kind = kind,
                     .gas = gas,
                     .caller = frame.message.recipient,
                     .recipient = {},
                     .code_address = {},
                     .value = value,
                     .input = view_of_memory(frame, at, size),
                     .salt = salt};
    return Exit::call;
}

Exit run_selfdestruct(Registers& r, Frame& frame, Execution& execution) {
    if (frame.message.is_static) return Exit::is_static;
    Host& host = execution.host();
    const Address& self = frame.message.recipient;
    const Address heir = to_address(*r.top--);
    const U256 balance = host.account(self).balance;
    const Revision revision = execution.revision();
    if (revision >= Revision::berlin && execution.access(heir)) r.gas -= cold_account_gas;
    if (revision >= Revision::tangerine_whistle)
        r.gas -= 5'000 + new_account_price(execution, heir, balance);
    if (r.gas < 0) return Exit::out_of_gas;

    if (execution.tracer() != nullptr) execution.tracer()->destroy(self, heir, balance);
    // Since Cancun, only a contract that was created in this transaction is removed. [EIP-6780]
    const bool goes = revision < Revision::cancun || host.is_created(self);
    if (goes || heir != self) {
        host.take_balance(self, balance);
        if (heir != self) host.add_balance(heir, balance);
    }
    if (goes) execution.destroy(self, heir == self ? balance : U256{});
    return Exit::stop;
}

}  // namespace holdfast::evm
