// The checks of sending, on a transaction with a made-up signature.
#include "api/methods/sendable.h"

#include "api/methods/methods.h"
#include "chain/errors.h"
#include "ledger/simulate/ethereum_rules.h"
#include "mempool/fee_floor.h"
#include "mempool/mempool.h"

namespace holdfast::api {
namespace {

chain::Transaction with_any_signature(const CallRequest& request, uint64_t gas, uint64_t chain_id) {
    const ledger::Call& call = request.call;
    chain::Transaction transaction;
    transaction.type =
        call.authorizations.empty() ? chain::TxType::dynamic_fee : chain::TxType::set_code;
    transaction.chain_id = chain_id;
    transaction.gas_limit = gas;
    transaction.max_fee_per_gas = request.fee_cap;
    transaction.to = call.to;
    transaction.value = call.value;
    transaction.data = call.data;
    transaction.access_list = call.access_list;
    transaction.authorizations = call.authorizations;
    transaction.signature.r.bytes.fill(1);
    transaction.signature.s.bytes.fill(1);
    return transaction;
}

Status check_payment(Service& service, const ledger::LedgerView& reader, const CallRequest& request,
                     uint64_t gas) {
    const U256 base_fee = upcoming_base_fee(service, reader, reader.head()).value_or(U256{});
    TRY(mempool::check_lowest_fee(request.fee_cap, base_fee, service.backend().genesis().fees));
    TRY(mempool::check_fee_cap(request.fee_cap, base_fee));
    if (!request.has_from) return {};
    const U256 balance = reader.account_at_head(request.call.from).balance;
    const auto cost = checked_add(request.fee_cap * U256(gas), request.call.value);
    if (cost && *cost <= balance) return {};
    return fail(mempool::errc::insufficient_funds,
                fmt::format("has {}, and {} gas can cost {} each", balance.to_decimal(), gas,
                            request.fee_cap.to_decimal()));
}

}  // namespace

std::optional<RpcError> refuse_blobs(const CallRequest& request, const ledger::LedgerView& reader) {
    if (!request.has_blobs || ledger::forks_in(reader.view())) return std::nullopt;
    return bad_param(0, no_blobs).error();
}

std::expected<CallRequest, RpcError> read_call_request(Service& service, const Params& params,
                                                       const ledger::LedgerView& reader) {
    auto request = TRY(params.call(0, service.tx_rules().chain_id));
    if (auto refused = refuse_blobs(request, reader)) return std::unexpected(*refused);
    return request;
}

Status check_sendable(Service& service, const ledger::LedgerView& reader,
                      const CallRequest& request, uint64_t gas) {
    const chain::TxRules rules = service.tx_rules();
    const chain::Transaction transaction = with_any_signature(request, gas, rules.chain_id);
    if (const size_t bytes = chain::encode_transaction(transaction).size(); bytes > rules.bytes_max)
        return fail(chain::errc::tx_too_large,
                    fmt::format("{} bytes, at most {}", bytes, rules.bytes_max));
    TRY(chain::check_transaction(transaction, rules));
    // Test suites ask what something will cost before they have the money.
    if (request.fee_cap.is_zero() || service.config().is_for_one) return {};
    return check_payment(service, reader, request, gas);
}

}  // namespace holdfast::api
