// Methods that change state, or go back to an earlier one.
#include <boost/json.hpp>

#include "api/wire/json.h"
#include "api/wire/params_scalar.h"
#include "dev/request.h"
#include "dev/state_dump.h"
#include "ledger/contracts/abi.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::dev {
namespace {

namespace json = boost::json;

RpcResult give(const Request& request, const ledger::AccountOverride& account) {
    const Nonce nonce = request.is_anvil_call ? Nonce::any : Nonce::rises;
    if (account.code) request.context.network.report().look_at(*account.code);
    return request.to_result(request.context.network.with_chain(
        [&](Chain& chain) { return chain.give(account, nonce); }));
}

RpcResult remove_blocks(const Request& request, uint64_t count) {
    if (!request.context.network.with_chain(
            [&](Chain& chain) { return chain.remove_blocks(count); }))
        return api::bad_param(0, fmt::format("there are fewer than {} blocks", count));
    return request.done();
}

/// A transaction for reorganize, as raw data or as eth_sendTransaction takes it.
std::expected<ledger::TransactionPtr, api::RpcError> read_transaction(const Request& request,
                                                                      const api::Params& params) {
    const json::value* given = params.at(0);
    if (given == nullptr || !given->is_string())
        return make_transaction({request.context, request.service, params, request.is_anvil_call},
                                request.context.wallet);
    const auto raw = api::scalar::data(*given);
    if (!raw) return api::bad_param(1, raw.error());
    auto recovered = chain::recover_transaction(*raw, request.service.tx_rules());
    if (!recovered) return std::unexpected(api::to_rpc_error(recovered.error()));
    return std::make_shared<const chain::RecoveredTransaction>(std::move(*recovered));
}

bool is_pair_below(const json::value& pair, uint64_t blocks) {
    return pair.is_array() && pair.get_array().size() == 2 &&
           api::Params(&pair.get_array()).quantity(1).value_or(blocks) < blocks;
}

/// Adds the transactions that are listed for this block. The pairs have been checked.
std::expected<void, api::RpcError> add_transactions(const Request& request, const json::array& list,
                                                    uint64_t block) {
    for (const json::value& pair : list) {
        const api::Params params(&pair.get_array());
        if (*params.quantity(1) != block) continue;
        const auto transaction = TRY(read_transaction(request, params));
        const Status added = request.context.network.with_chain(
            [&](Chain& chain) { return chain.add(transaction); });
        if (!added) return api::rpc_fail(added.error());
    }
    return {};
}

}  // namespace

// ------------------------------------------------------------------------------------- accounts

RpcResult set_balance(const Request& request) {
    const auto address = TRY(request.params.address(0));
    const auto balance = TRY(request.params.amount(1));
    return give(request, {.address = address, .balance = balance});
}

RpcResult add_balance(const Request& request) {
    const auto address = TRY(request.params.address(0));
    const auto more = TRY(request.params.amount(1));
    const U256 now = request.context.network.reader().account_at_head(address).balance;
    return give(request,
                {.address = address, .balance = checked_add(now, more).value_or(U256{} - U256(1))});
}

RpcResult set_nonce(const Request& request) {
    const auto address = TRY(request.params.address(0));
    const auto nonce = TRY(request.params.quantity(1));
    return give(request, {.address = address, .nonce = nonce});
}

RpcResult set_code(const Request& request) {
    constexpr size_t code_bytes_max = 1 << 20;
    const auto address = TRY(request.params.address(0));
    const auto code = TRY(request.params.data(1, code_bytes_max));
    return give(request, {.address = address, .code = code});
}

RpcResult set_storage_at(const Request& request) {
    const auto address = TRY(request.params.address(0));
    const auto slot = TRY(request.params.slot_key(1));
    const auto word = TRY(request.params.hash(2));
    const U256 value = U256::from_big_endian(word.view()).value_or(U256{});
    const RpcResult given = give(request, {.address = address, .slots = {{slot, value}}});
    return given ? RpcResult("true") : given;
}

// ----------------------------------------------------------------------------------- all of them

RpcResult dump_state(const Request& request) {
    const bool with_past = TRY(request.params.boolean(0, false));
    if (with_past) return api::bad_param(0, "past states cannot be dumped: omit this parameter");
    return api::json_data(
        request.context.network.with_chain([](Chain& chain) { return dump_state(chain); }));
}

// The accounts are part of the next block. Block numbers continue, and no nonce gets lower, so that
// no transaction gets the hash of an earlier one.
RpcResult load_state(const Request& request) {
    const auto data = TRY(request.params.data(0, dump_bytes_max));
    const auto dump = read_dump(data);
    if (!dump) return api::bad_param(0, dump.error());
    const Status done = request.context.network.with_chain([&](Chain& chain) -> Status {
        const ledger::LedgerView before = chain.reader();
        for (ledger::AccountOverride account : dump->accounts) {
            const uint64_t nonce = before.account_at_head(account.address).nonce;
            account.nonce = std::max(account.nonce.value_or(0), nonce);
            TRY(chain.give(account, Nonce::any));
        }
        if (dump->timestamp.value_or(0) <= chain.head().header.timestamp) return {};
        const auto moved = chain.set_time(*dump->timestamp);
        return moved ? Status() : std::unexpected(moved.error());
    });
    if (!done) return api::rpc_fail(done.error());
    for (const ledger::AccountOverride& account : dump->accounts)
        if (account.code) request.context.network.report().look_at(*account.code);
    return "true";
}

// ------------------------------------------------------------------------------------ going back

RpcResult take_snapshot(const Request& request) {
    return api::json_quantity(
        request.context.network.with_chain([](Chain& chain) { return chain.take_snapshot(); }));
}

RpcResult restore_snapshot(const Request& request) {
    const auto snapshot = TRY(request.params.quantity(0));
    return request.context.network.with_chain(
               [&](Chain& chain) { return chain.restore_snapshot(snapshot); })
               ? "true"
               : "false";
}

RpcResult roll_back(const Request& request) {
    const auto count = TRY(request.params.quantity_or(0, 1));
    return remove_blocks(request, count);
}

// As many blocks come instead, with the transactions listed for each.
RpcResult reorganize(const Request& request) {
    const auto count = TRY(request.params.quantity(0));
    const json::value* list = request.params.at(1);
    if (list != nullptr && !list->is_array()) return api::bad_param(1, "expected an array");
    const auto fits = [&](const json::value& pair) { return is_pair_below(pair, count); };
    if (list != nullptr && !std::ranges::all_of(list->get_array(), fits))
        return api::bad_param(
            1, "expected pairs of a transaction and a block's index below the depth");
    TRY(remove_blocks(request, count));
    for (uint64_t block = 0; block < count; ++block) {
        if (list != nullptr) TRY(add_transactions(request, list->get_array(), block));
        request.context.network.with_chain([](Chain& chain) { chain.mine(); });
    }
    return request.done();
}

// Balances and allowances of tokens, which each contract stores where it likes.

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
