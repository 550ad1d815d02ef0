// holdfast parameters: shows the parameters of a running ledger, and changes them by a vote of the
// operators.
#include <memory>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/fetch_status.h"
#include "app/client/json_at.h"
#include "app/client/operator_approvals.h"
#include "app/client/parameter_effects.h"
#include "app/client/parameters_client.h"
#include "app/client/rights_client.h"
#include "app/commands/verbs.h"
#include "app/config/keys.h"
#include "chain/members/operator_approval.h"
#include "ledger/contracts/governance/decision_risks.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// Enough for the others to approve and for one of them to send the vote. A busy ledger has some 20
/// blocks a second.
constexpr uint64_t blocks_ahead = 100;

struct ParametersArguments {
    Connection connection;
    std::vector<std::string> changes, keys, approvals;
    uint64_t from = 0, wait_ms = 30'000;
    bool json = false, prints_approval = false;
};

Result<ExitCode> show(const ParametersArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto response = TRY(client->call("holdfast_parameters"));
    if (options.json) return print_json(response);
    fmt::print("{}", parameters_text(response, true));
    return ExitCode::ok;
}

Status check_changeable(RpcClient& client, chain::EngineKind engine) {
    if (!chain::traits_of(engine).has_operators)
        return fail(errc::parameters_fixed, "with proof of work, there are no operators who vote");
    const auto rules = TRY(client.call("holdfast_rules"));
    if (chain::RuleSet{number_at(rules, "/rules")}.changes_parameters()) return {};
    return fail(errc::parameters_fixed,
                "this needs rules 7: holdfast rules approve, and holdfast rules adopt");
}

Status check_fee_reserve(RpcClient& client, const U256& fee) {
    const auto members = TRY(fetch_operators(client));
    const U256 reserve = chain::vote_reserve(fee, members.members.size());
    for (const Address& account : chain::operators_of(members)) {
        const U256 balance = TRY(fetch_balance(client, account));
        if (balance >= reserve) return {};
    }
    return fail(errc::parameters_invalid,
                fmt::format("with this fee, the next vote needs {}, and no operator has as much: "
                            "choose a lower fee, or first send money to an operator's account",
                            amount_text(reserve)));
}

/// Refuses what rules 8 refuse, under older rules too. Prints the effects of the rest.
Status check_effects(RpcClient& client, const LedgerTerms& terms, const ledger::Decision& decision,
                     chain::EngineKind engine) {
    const ledger::DecisionRisks harm = ledger::harm_of(terms.now, terms.later, decision, engine);
    if (!harm.excesses.empty()) {
        const chain::LimitViolation& first = harm.excesses.front();
        return fail(errc::parameters_invalid,
                    fmt::format("{} {}; choose a value within the limit", first.name, first.why));
    }
    if (!harm.raised_fee.is_zero()) TRY(check_fee_reserve(client, harm.raised_fee));
    const chain::ChainParams before =
        ledger::terms_at(terms.now, terms.later, decision.from, engine);
    const chain::ChainParams after = ledger::terms_at(before, {decision}, decision.from, engine);
    fmt::print(stderr, "{}", effects_text(before, after, engine));
    return {};
}

/// Older rules accept a fee at which the sender can only just pay for the next vote. So if the
/// usual offer is more than it has, it offers the base fee for the gas that the vote needs.
Result<chain::Transaction> prepare_vote(RpcClient& client, const Address& from, const Bytes& call) {
    auto vote = TRY(prepare(client, from, ledger::parameters_address(), {}, call));
    const U256 balance = TRY(fetch_balance(client, from));
    if (vote.max_fee_per_gas * U256(vote.gas_limit) <= balance) return vote;
    vote.gas_limit = TRY(fetch_number(client, "eth_estimateGas",
                                      {json::object{{"from", to_hex0x(from.view())},
                                                    {"to", to_hex0x(vote.to->view())},
                                                    {"data", to_hex0x(call)}}}));
    const U256 price = TRY(fetch_quantity(client, "eth_gasPrice"));
    const U256 tip = TRY(fetch_quantity(client, "eth_maxPriorityFeePerGas"));
    vote.max_fee_per_gas = checked_sub(price, tip).value_or(price);
    vote.max_priority_fee_per_gas = {};
    return vote;
}

Result<Executed> send_vote(RpcClient& client, const crypto::AccountKey& key, const Bytes& call,
                           uint64_t wait_ms) {
    const auto make = [&] { return prepare_vote(client, account_of(key), call); };
    return executed_of(TRY(build_and_send(client, key, make, wait_ms)));
}

/// Each operator signs an approval, and one of them sends all.
Result<ExitCode> change(const ParametersArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto status = TRY(fetch_status(*client));
    const auto engine =
        chain::engine_kind_from(text_at(status, "/engine")).value_or(chain::EngineKind::raft);
    TRY(check_changeable(*client, engine));
    ledger::Decision decision{.from = Height(options.from), .changes = {}};
    decision.changes = TRY(typed_parameters(options.changes, engine));
    const auto now = TRY(client->call("holdfast_parameters"));
    if (options.from == 0) decision.from = Height(number_at(now, "/block") + blocks_ahead);
    const auto terms = TRY(read_ledger_terms(now, engine));
    TRY(check_effects(*client, terms, decision, engine));
    const uint64_t number = number_at(now, "/decisions") + 1;
    const auto id = TRY(fetch_ledger_id(*client));
    const std::string text = ledger::decision_text(id, number, decision);
    const auto collected =
        TRY(collect_approvals(text, options.approvals, options.keys, errc::parameters_invalid));
    if (options.prints_approval) {
        if (options.from == 0)
            fmt::print(stderr, "The others need the same block: --from {}\n", decision.from);
        print_approvals(text, collected.approvals);
        return ExitCode::ok;
    }
    TRY(check_enough(*client, text, collected.approvals));
    const Bytes call = ledger::encode_adopt(number, decision, collected.approvals);
    const auto done = TRY(send_vote(*client, *collected.payer, call, options.wait_ms));
    if (options.json) {
        json::object result = done.to_json();
        result["fromBlock"] = decision.from.value;
        return print_json(result);
    }
    fmt::print("decided in block {}; it applies from block {} on\n", done.height(), decision.from);
    return ExitCode::ok;
}

}  // namespace

void add_parameters_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ParametersArguments>();
    CLI::App* command = app.add_subcommand(
        "parameters", "Show gas limit, fees and time-outs, and change them by a vote");
    command->require_subcommand(1);
    CLI::App* shown = command->add_subcommand("show", "Show what applies now, and what comes");
    CLI::App* changed = command->add_subcommand("change", "Change parameters, as operators");
    for (CLI::App* verb : {shown, changed}) {
        add_rpc_option(*verb, options->connection);
        verb->add_flag("--json", options->json, "Print JSON");
    }
    changed
        ->add_option("changes", options->changes,
                     "NAME=VALUE, such as gasLimit=60000000; one or more")
        ->required();
    changed->add_option(
        "--from", options->from,
        fmt::format("First block with the new values (default: {} blocks from now)", blocks_ahead));
    add_approval_options(*changed, *options);
    add_wait_option(*changed, options->wait_ms);
    on_verb(*shown, chosen, options, show);
    on_verb(*changed, chosen, options, change);
}

}  // namespace holdfast::app
