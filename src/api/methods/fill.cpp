// Prepares a transaction for the client that signs it: defaults, nonce, and early refusals.
#include "api/methods/fill.h"

#include <boost/json.hpp>

#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "api/wire/params_scalar.h"
#include "chain/errors.h"
#include "chain/rlp.h"
#include "crypto/hash.h"
#include "ledger/named_transactions.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/validators_slots.h"
#include "mempool/fee_floor.h"
#include "mempool/mempool.h"

namespace holdfast::api {
namespace {

// The checks of sending, on a transaction with a made-up signature.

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

chain::RuleSet next_rules(Service& service, const ledger::LedgerView& reader) {
    return ledger::rules_after(reader.head(), reader, service.backend().genesis());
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
    TRY(ledger::check_tag(transaction, next_rules(service, reader), rules.revision));
    // Test suites ask what something will cost before they have the money.
    if (request.fee_cap.is_zero() || service.config().is_for_one) return {};
    return check_payment(service, reader, request, gas);
}

// A linearizable read comes first. It is repeated while the members elect a leader, because clients
// do not repeat a request that was refused.

namespace {

constexpr Duration confirmation_pause = 50ms;
/// Longer than one read may take. Within this time, a node notices that it is cut off.
constexpr Duration confirmation_time_max = 6s;

/// With the header Holdfast-Consistency, a client has either waited already, or does not want to.
bool leaves_safety_to_node(const Call& call) {
    return call.retries() == Retries::safe && call.caller().consistency == Consistency::usual;
}

using LinearizableRead = void (Backend::*)(std::function<void(Result<Height>)>);

void confirm_until(Service& service, const Call& call, LinearizableRead read, Instant end,
                   const std::function<void(Status)>& then) {
    if (const Status current = call.check_current(); !current) return then(current);
    const auto self = service.shared_from_this();
    const auto on_result = [self, call, read, end, then](const Result<Height>& point) {
        if (point) return then({});
        const bool may_pass = point.error().code == node::errc::no_leader ||
                              point.error().code == node::errc::read_timeout;
        const auto again = [self, call, read, end, then] {
            confirm_until(*self, call, read, end, then);
        };
        if (may_pass && self->now() < end && !call.is_over() &&
            self->later(confirmation_pause, again))
            return;
        then(std::unexpected(point.error()));
    };
    (service.backend().*read)([self, on_result](const Result<Height>& point) {
        self->dispatch([on_result, point] { on_result(point); });
    });
}

}  // namespace

void await_acknowledged(Service& service, const Call& call,
                        const std::function<void(Status)>& then) {
    if (!leaves_safety_to_node(call)) return then(call.check_current());
    confirm_until(service, call, &Backend::linearizable_if_offered,
                  service.now() + confirmation_time_max, then);
}

void await_linearizable(Service& service, const Call& call,
                        const std::function<void(Status)>& then) {
    if (call.caller().consistency == Consistency::linearizable) return then({});
    const chain::EngineTraits traits = service.backend().genesis().traits();
    const LinearizableRead read = traits.is_open || traits.is_private
                                      ? &Backend::linearizable_if_offered
                                      : &Backend::linearizable;
    confirm_until(service, call, read, service.now() + confirmation_time_max, then);
}

void read_signing_nonce(Service& service, const Call& call, const Address& account,
                        std::function<void(uint64_t)> then) {
    const auto self = service.shared_from_this();
    auto on_nonce = [call, then = std::move(then)](const Result<uint64_t>& nonce) {
        if (!nonce) return call.reply(rpc_fail(nonce.error()));
        then(*nonce);
    };
    await_acknowledged(service, call,
                       [self, call, account, on_nonce = std::move(on_nonce)](const Status& waited) {
                           if (!waited) return call.reply(rpc_fail(waited.error()));
                           self->backend().next_nonce(account, on_nonce);
                       });
}

// eth_fillTransaction: completes a transaction for a client that signs it.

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
        if (const auto used = ledger::find_repeat(ledger::slots_of(reader, ledger::names_address()),
                                                  fill.from.value_or(Address{}), fill.transaction,
                                                  next_rules(service, reader)))
            return std::unexpected(reverted(ledger::encode_name_used(*used), {}));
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
