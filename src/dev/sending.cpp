// Signs and sends for accounts whose keys are known here.
#include <boost/json.hpp>

#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "api/wire/json.h"
#include "api/wire/params_scalar.h"
#include "chain/members/approval.h"
#include "dev/request.h"
#include "dev/wallet.h"
#include "ledger/simulate/replay.h"

namespace holdfast::dev {
namespace {

namespace json = boost::json;
using api::RpcError;

constexpr uint64_t transfer_gas = 21'000;
constexpr size_t message_bytes_max = 1 << 20;

/// Whether it costs what the simplest payment costs. Both lists cost more.
bool is_transfer(const Chain& chain, const chain::Transaction& transaction) {
    return transaction.to && transaction.data.empty() && transaction.access_list.empty() &&
           transaction.authorizations.empty() &&
           chain.reader().account_at_head(*transaction.to).code_hash ==
               chain::new_account().code_hash;
}

/// A transaction without a signature, and its sender.
struct Filled {
    chain::Transaction transaction;
    Address from;
};

std::expected<Filled, RpcError> fill(const Request& request) {
    const chain::TxRules& rules = request.service.tx_rules();
    auto to_fill = TRY(api::read_to_fill(request.params, rules.chain_id));
    const Address from = to_fill.from.value_or(request.context.wallet.first());
    chain::Transaction& transaction = to_fill.transaction;
    request.context.network.with_chain([&](Chain& chain) {
        const ledger::BlockOverride next = chain.next_block();
        transaction.nonce = to_fill.nonce.value_or(chain.pool().next_nonce(from));
        if (transaction.gas_limit == 0)
            transaction.gas_limit =
                is_transfer(chain, transaction)
                    ? transfer_gas
                    : std::min(next.gas_limit.value_or(UINT64_MAX), rules.gas_limit_max);
        const U256 base_fee = next.base_fee.value_or(U256{});
        const U256 usual_tip = api::suggested_tip(chain.genesis());
        api::fill_fees(to_fill, base_fee, usual_tip);
    });
    return Filled{.transaction = std::move(transaction), .from = from};
}

/// A failed transaction: Hardhat's helpers look for its hash and for what it returned.
RpcError failed(int code, std::string message, const Hash32& hash, ByteView output) {
    api::JsonOut data;
    data.object().key("message").text(message).key("txHash").data(hash);
    data.key("data").data(output).end_object();
    return {code, std::move(message), data.take()};
}

/// Why it failed, as eth_call reports it: receipts have no reason. Null if it succeeded.
std::optional<RpcError> failure_of(const Request& request, const ledger::Executed& executed,
                                   const Hash32& hash) {
    const auto& transactions = executed.block.transactions;
    const auto found = std::ranges::find(transactions, hash, &chain::RecoveredTransaction::hash);
    const auto index = static_cast<size_t>(found - transactions.begin());
    if (found == transactions.end() || executed.receipts[index].success) return std::nullopt;
    const ledger::LedgerView reader = request.context.network.reader();
    const auto replay = ledger::Replay::begin(reader, request.context.network.genesis(),
                                              executed.block.header.number);
    ConsoleTracer tracer;
    if (replay)
        for (size_t i = 0; i <= index; ++i) (*replay)->next(i == index ? &tracer : nullptr);
    const evm::Result& last = tracer.last;
    if (last.exit != evm::Exit::revert)
        return failed(api::rpc_code::server_error, std::string(evm::error_text(last.exit)), hash,
                      {});
    RpcError reverted = api::reverted(last.output, {});
    return failed(reverted.code, std::move(reverted.message), hash, last.output);
}

// A failed transaction is in its block all the same. But a client that lets the node sign gets the
// reason at once, as with Hardhat: its tests look for the reason here.
RpcResult send(const Request& request, Wallet& wallet) {
    const auto transaction = TRY(make_transaction(request, wallet));
    const Hash32& hash = transaction->hash;
    const auto sent = request.context.network.send(transaction, mempool::Admit::any);
    if (!sent) return api::rpc_fail(sent.error());
    request.service.filters().on_pending(hash);
    request.service.hub().on_pending(hash);
    if (*sent != nullptr)
        if (auto failure = failure_of(request, **sent, hash))
            return std::unexpected(std::move(*failure));
    return api::json_data(hash.view());
}

RpcResult sign(const Request& request, size_t signer_at, const Hash32& digest) {
    const auto signer = TRY(request.params.address(signer_at));
    const auto signature = request.context.wallet.sign_digest(digest, signer);
    if (!signature) return api::rpc_fail(signature.error());
    return api::json_data(*signature);
}

/// [EIP-191]
RpcResult sign_message_at(const Request& request, size_t signer_at, size_t message_at) {
    const auto message = TRY(request.params.data(message_at, message_bytes_max));
    return sign(request, signer_at, chain::digest_of_text(text_of(message)));
}

}  // namespace

std::expected<ledger::TransactionPtr, RpcError> make_transaction(const Request& request,
                                                                 Wallet& wallet) {
    auto filled = TRY(fill(request));
    auto made = wallet.sign(std::move(filled.transaction), filled.from, request.service.tx_rules());
    if (!made) return std::unexpected(api::to_rpc_error(made.error()));
    return std::make_shared<const chain::RecoveredTransaction>(std::move(*made));
}

RpcResult send_transaction(const Request& request) {
    return send(request, request.context.wallet);
}

RpcResult send_unsigned_transaction(const Request& request) {
    Wallet wallet_for_all = request.context.wallet;
    wallet_for_all.impersonates_all = true;
    return send(request, wallet_for_all);
}

// The receipt needs no second request. [EIP-7966]
RpcResult send_transaction_sync(const Request& request) {
    const RpcResult sent = send(request, request.context.wallet);
    if (!sent) return sent;
    const auto hash = fixed_from_hex<Hash32>(std::string_view(*sent).substr(1, sent->size() - 2));
    const auto placed = request.service.blocks().load_transaction(request.context.network.reader(),
                                                                  hash.value_or(Hash32{}));
    if (!placed)
        return api::rpc_fail(
            api::rpc_code::sync_timeout,
            "it waits for a block: see evm_mine. Only eth_sendRawTransactionSync has a timeout",
            *sent);
    return api::receipt_json(*placed);
}

RpcResult sign_transaction(const Request& request) {
    const auto transaction = TRY(make_transaction(request, request.context.wallet));
    return api::json_data(transaction->raw);
}

RpcResult sign_message(const Request& request) {
    return sign_message_at(request, 0, 1);
}

RpcResult personal_sign(const Request& request) {
    return sign_message_at(request, 1, 0);
}

RpcResult sign_typed_data(const Request& request) {
    const json::value* data = request.params.at(1);
    if (data == nullptr) return api::bad_param(1, "expected structured data");
    json::value parsed;
    if (data->is_string()) {
        boost::system::error_code error;
        parsed = json::parse(data->get_string(), error);
        if (error) return api::bad_param(1, error.message());
        data = &parsed;
    }
    const auto digest = typed_data_digest(*data);
    if (!digest) return api::bad_param(1, digest.error());
    return sign(request, 0, *digest);
}

}  // namespace holdfast::dev
