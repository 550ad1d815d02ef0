// One step, whose name is that of a plain payment in every client.
#include "app/commands/client/local_payment.h"

#include "app/client/connection.h"
#include "app/client/rights_client.h"
#include "app/commands/verbs.h"
#include "app/config/development.h"
#include "app/links/link_arguments.h"
#include "app/links/money_transfer.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::app {
namespace {

/// Another ledger's money is a token here, which the links contract moves.
Result<Step> payment_step(const LocalPayment& payment, const Signer& payer) {
    if (payment.asset.empty()) return Step{.to = payment.to, .value = payment.value};
    if (!payment.is_unchecked) TRY(check_receiver(payment.to));
    const auto money = TRY(money_of(payment.ledgers, payment.asset, payer.key.value()));
    return Step{.to = ledger::links_address(),
                .data = ledger::encode_send(money, payment.to, payment.value)};
}

Status add_stamp(RpcClient& client, const Address& payer, chain::Transaction& payment) {
    payment.gas_limit += ledger::stamp_gas;
    const ledger::StampInput input{
        .chain_id = payment.chain_id.value_or(0), .sender = payer, .nonce = payment.nonce};
    payment.access_list.push_back(TRY(make_stamp(client, input, payment.gas_limit)));
    return {};
}

/// holdfast_parts, which is null unless accounts are spread over several ledgers.
struct PartsSource {
    bool is_gateway = false;
    void read(Fields& json) { json.if_present("isGateway", is_gateway); }
};

/// An account takes its money along to another part, and leaves its names behind.
Status check_sees_all_names(RpcClient& client) {
    const auto parts = client.fetch<std::optional<PartsSource>>("holdfast_parts");
    if (!parts) return fail(errc::action_unknown, describe(parts.error()));
    if (!*parts || (*parts)->is_gateway) return {};
    return fail(errc::action_unprotected,
                client.url() + " is one of several parts, and another part may have this payment",
                "give a gateway of this release as --rpc (listen.gateway): it asks all parts");
}

/// Without the block, the node still knows its number, and that the payment has succeeded.
boost::json::object receipt_json(const Executed& done) {
    boost::json::object receipt = done.receipt.whole;
    if (receipt.empty())
        receipt = {{"transactionHash", nullptr},
                   {"blockNumber", U256(done.height()).to_hex_quantity()},
                   {"status", "0x1"}};
    done.add_reference(receipt);
    return receipt;
}

}  // namespace

void warn_of_public_key(RpcClient& client, const Address& to) {
    if (!is_well_known(to)) return;
    const auto chain_id = fetch_number(client, "eth_chainId");
    if (chain_id && *chain_id != development_chain_id)
        print_err("holdfast: warning: the key of {} is public, so the money can be stolen\n",
                  to_hex0x(to.view()));
}

Result<ExitCode> pay_locally(const LocalPayment& payment, Action& action) {
    const Signer payer = TRY(action.signer(payment.key));
    Step step = TRY(payment_step(payment, payer));
    step.wait_ms = payment.wait_ms;
    const auto client = connect_to(payment.endpoints, payment.key);
    warn_of_public_key(*client, payment.to);
    if (action.may_be_repeat()) step.before = [&](Step&) { return check_sees_all_names(*client); };
    if (payment.is_stamped)
        step.adjust = [&](chain::Transaction& made) {
            return add_stamp(*client, payer.account, made);
        };
    const Executed done = TRY(action.send(*client, payer, std::move(step)));
    if (payment.is_json) return print_json(receipt_json(done));
    print_out("{} is in block {}, final\n", done.transaction_text(), done.height());
    return ExitCode::ok;
}

}  // namespace holdfast::app
