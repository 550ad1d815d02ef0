// holdfast parameters: shows the parameters of a running ledger, and changes them by a vote of the
// operators.
#include <memory>

#include <fmt/format.h>

#include "app/client/ask_status.h"
#include "app/client/connection.h"
#include "app/client/json_at.h"
#include "app/client/operators_words.h"
#include "app/client/parameters_client.h"
#include "app/client/rights_client.h"
#include "app/commands/verbs.h"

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
    bool json = false, is_word_only = false;
};

Result<ExitCode> show(const ParametersArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto answer = TRY(client->call("holdfast_parameters"));
    if (options.json) return print_json(answer);
    fmt::print("{}", parameters_text(answer, true));
    return ExitCode::ok;
}

Status check_changeable(RpcClient& client, chain::EngineKind engine) {
    if (engine == chain::EngineKind::pow)
        return fail(errc::parameters_fixed, "with proof of work, there are no operators who vote");
    const auto rules = TRY(client.call("holdfast_rules"));
    if (chain::RuleSet{number_at(rules, "/rules")}.changes_parameters()) return {};
    return fail(errc::parameters_fixed,
                "this needs rules 7: holdfast rules approve, and holdfast rules adopt");
}

/// Each operator signs an approval, and one of them sends all.
Result<ExitCode> change(const ParametersArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto status = TRY(ask_status(*client));
    const auto engine =
        chain::engine_kind_from(text_at(status, "/engine")).value_or(chain::EngineKind::raft);
    TRY(check_changeable(*client, engine));
    ledger::Decision decision{.from = Height(options.from), .changes = {}};
    decision.changes = TRY(typed_parameters(options.changes, engine));
    const auto now = TRY(client->call("holdfast_parameters"));
    if (options.from == 0) decision.from = Height(number_at(now, "/block") + blocks_ahead);
    const uint64_t number = number_at(now, "/decisions") + 1;
    const auto id = TRY(ask_ledger_id(*client));
    const std::string text = ledger::decision_text(id, number, decision);
    const auto words =
        TRY(collect_approvals(text, options.approvals, options.keys, errc::parameters_invalid));
    if (options.is_word_only) {
        if (options.from == 0)
            fmt::print(stderr, "The others need the same block: --from {}\n", decision.from);
        print_approvals(text, words.approvals);
        return ExitCode::ok;
    }
    TRY(check_enough(*client, text, words.approvals));
    const auto done = TRY(execute(*client, *words.payer,
                                  {.to = ledger::parameters_address(),
                                   .value = {},
                                   .data = ledger::encode_adopt(number, decision, words.approvals),
                                   .wait_ms = options.wait_ms}));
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
    changed->add_option("--key", options->keys, "Key of an operator; repeat it for each operator")
        ->required();
    changed->add_option("--approval", options->approvals,
                        "Approval that --word printed for another operator; may be repeated");
    changed->add_flag("--word", options->is_word_only,
                      "Only print the approvals, for the operator who sends them");
    add_wait_option(*changed, options->wait_ms);
    on_verb(*shown, chosen, options, show);
    on_verb(*changed, chosen, options, change);
}

}  // namespace holdfast::app
