// eth_fillTransaction: completes a transaction for a client that signs it.
#include <boost/json.hpp>

#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/methods/sendable.h"
#include "api/methods/signing_nonce.h"
#include "api/wire/eth_values.h"
#include "api/wire/params_scalar.h"
#include "chain/rlp.h"
#include "crypto/hash.h"
#include "ledger/senders.h"

namespace holdfast::api {

namespace {

using chain::TxType;

bool names_type(const TransactionArgs& fill, TxType type) {
    return fill.type == static_cast<uint64_t>(type);
}

bool has_one_price(const TransactionArgs& fill) {
    return names_type(fill, TxType::legacy) || names_type(fill, TxType::access_list) ||
           (!fill.type && fill.price);
}

std::string refusal_of_type(const TransactionArgs& fill, const ledger::Call& call) {
    if (names_type(fill, TxType::blob) || fill.type > static_cast<uint64_t>(TxType::set_code))
        return fmt::format("type: {} is not supported", *fill.type);
    if (call.authorizations.empty() || !has_one_price(fill)) return {};
    return fill.price ? "both gasPrice and authorizationList specified"
                      : "authorizationList needs type 4";
}

}  // namespace

std::expected<TransactionArgs, RpcError> read_to_fill(const Params& params, uint64_t chain_id) {
    auto request = TRY(params.call(0, chain_id));
    const boost::json::object& object = params.at(0)->get_object();
    const ledger::Call& requested = request.call;
    TransactionArgs fill;
    if (request.has_from) fill.from = requested.from;
    std::string problem;
    const auto read = scalar::field_reader(object, problem);
    read("type", &scalar::quantity, fill.type);
    read("nonce", &scalar::quantity, fill.nonce);
    read("gasPrice", &scalar::amount, fill.price);
    read("maxFeePerGas", &scalar::amount, fill.cap);
    read("maxPriorityFeePerGas", &scalar::amount, fill.tip);
    if (request.has_blobs) problem = no_blobs;
    if (problem.empty()) problem = refusal_of_type(fill, requested);
    // Otherwise a misspelt "to" would burn the value.
    if (problem.empty() && !requested.to && requested.data.empty())
        problem = "contract creation without any data provided";
    if (!problem.empty()) return bad_param(0, problem);
    chain::Transaction& transaction = fill.transaction;
    transaction.chain_id = chain_id;
    transaction.gas_limit = requested.gas_limit;
    transaction.to = requested.to;
    transaction.value = requested.value;
    transaction.data = requested.data;
    transaction.access_list = requested.access_list;
    transaction.authorizations = requested.authorizations;
    fill.request = std::move(request);
    return fill;
}

void fill_fees(TransactionArgs& fill, const U256& base_fee, const U256& usual_tip) {
    chain::Transaction& transaction = fill.transaction;
    if (has_one_price(fill)) {
        const bool has_list =
            !transaction.access_list.empty() || names_type(fill, TxType::access_list);
        transaction.type = has_list ? TxType::access_list : TxType::legacy;
        transaction.max_fee_per_gas = transaction.max_priority_fee_per_gas =
            fill.price.value_or(fill.cap.value_or(base_fee + fill.tip.value_or(usual_tip)));
        return;
    }
    if (fill.price) fill.cap = fill.tip = fill.price;
    transaction.type =
        transaction.authorizations.empty() ? chain::TxType::dynamic_fee : chain::TxType::set_code;
    const U256 tip = fill.tip.value_or(std::min(usual_tip, fill.cap.value_or(usual_tip)));
    transaction.max_priority_fee_per_gas = tip;
    transaction.max_fee_per_gas = fill.cap.value_or(base_fee * U256(2) + tip);
}

namespace method {
namespace {

/// With zeros as the signature. In a legacy transaction, the chain's id is next to them. [EIP-155]
Bytes encode_unsigned(const chain::Transaction& transaction) {
    if (transaction.type != chain::TxType::legacy) return chain::encode_transaction(transaction);
    chain::rlp::Encoder out;
    out.begin_list();
    out.number(transaction.nonce);
    out.number(transaction.max_fee_per_gas);
    out.number(transaction.gas_limit);
    out.string(transaction.to ? transaction.to->view() : ByteView{});
    out.number(transaction.value);
    out.string(transaction.data);
    out.number(transaction.chain_id.value_or(0));
    out.number(uint64_t{0});
    out.number(uint64_t{0});
    out.end_list();
    return out.take();
}

RpcResult filled(Service& service, const Call& call, const ledger::LedgerView& reader,
                 TransactionArgs fill) {
    fill_fees(fill, upcoming_base_fee(service, reader, reader.head()).value_or(U256{}),
              suggested_tip(service.backend().genesis()));
    if (fill.transaction.gas_limit == 0) {
        fill.transaction.gas_limit = TRY(estimated_gas(service, call, reader, fill.request));
    } else {
        Status may = check_sendable(service, reader, fill.request, fill.transaction.gas_limit);
        if (may && fill.from)
            may = ledger::may_send(reader, service.backend().genesis(), *fill.from,
                                   fill.transaction.to);
        if (!may) return rpc_fail(may.error());
    }
    chain::RecoveredTransaction unsigned_one{.transaction = std::move(fill.transaction),
                                             .sender = fill.from.value_or(Address{}),
                                             .hash = {},
                                             .raw = {}};
    unsigned_one.raw = encode_unsigned(unsigned_one.transaction);
    unsigned_one.hash = crypto::keccak256(unsigned_one.raw);
    JsonOut out;
    out.object().key("raw").data(unsigned_one.raw).key("tx");
    write_transaction(out, unsigned_one, nullptr, 0);
    return out.end_object().take();
}

}  // namespace

void fill_transaction(Service& service, const Call& call) {
    auto fill = read_to_fill(call.params(), service.tx_rules().chain_id);
    if (!fill) return call.reply(std::unexpected(fill.error()));
    const auto complete = [self = service.shared_from_this(), call,
                           unfilled = *fill](uint64_t nonce) {
        TransactionArgs numbered = unfilled;
        numbered.transaction.nonce = nonce;
        self->read(
            [self, call, numbered](const ledger::LedgerView& reader) -> Service::Completion {
                if (call.is_over()) return [] {};
                return [call, response = filled(*self, call, reader, numbered)] {
                    call.reply(response);
                };
            },
            call.error_reply(), Work::long_read);
    };
    if (!fill->nonce)
        return read_signing_nonce(service, call, fill->from.value_or(Address{}), complete);
    if (const Status current = call.check_current(); !current)
        return call.reply(rpc_fail(current.error()));
    complete(*fill->nonce);
}

}  // namespace method

}  // namespace holdfast::api
