// Balances and allowances of tokens, which each contract stores where it likes.
#include "dev/request.h"
#include "ledger/contracts/abi.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::dev {
namespace {

/// The slot that decides what the call returns: with `value` in it, the call returns `value`. Null:
/// no slot that the call reads does.
std::optional<ledger::AccountOverride> slot_behind(const ledger::LedgerView& reader,
                                                   const chain::Genesis& genesis, ledger::Call call,
                                                   const U256& value) {
    const auto run = [&] { return ledger::simulate(reader, genesis, reader.head(), call); };
    const auto plain = run();
    if (!plain) return std::nullopt;
    for (const chain::AccessListEntry& entry : plain->accessed)
        for (const Hash32& slot : entry.storage_keys) {
            ledger::AccountOverride changed{.address = entry.address, .slots = {{slot, value}}};
            call.overrides = {changed};
            const auto result = run();
            if (result && result->success &&
                result->output == ledger::abi::Encoder().word(value).take())
                return changed;
        }
    return std::nullopt;
}

/// Changes what the function returns for these accounts. The token and the value are the last two
/// parameters.
RpcResult set_token(const Request& request, size_t accounts, std::string_view function) {
    ledger::abi::Encoder data;
    data.raw(ledger::abi::selector(function));
    for (size_t i = 0; i < accounts; ++i) {
        const auto account = TRY(request.params.address(i));
        data.address(account);
    }
    const auto token = TRY(request.params.address(accounts));
    const auto value = TRY(request.params.amount(accounts + 1));
    Network& network = request.context.network;
    const auto slot = slot_behind(network.reader(), network.genesis(),
                                  {.from = {}, .to = token, .data = data.take()}, value);
    if (!slot) return api::bad_param(accounts, "this token does not store it in a slot of its own");
    return request.to_result(network.with_chain([&](Chain& chain) { return chain.give(*slot); }));
}

}  // namespace

RpcResult set_token_balance(const Request& request) {
    return set_token(request, 1, "balanceOf(address)");
}

RpcResult set_token_allowance(const Request& request) {
    return set_token(request, 2, "allowance(address,address)");
}

}  // namespace holdfast::dev
