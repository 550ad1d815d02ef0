// holdfast parameters: shows the parameters of a running ledger, and changes them by a vote of the
// operators.
#include <memory>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/parameters_client.h"
#include "app/commands/verbs.h"
#include "app/proposals/at_once.h"
#include "app/proposals/drafts.h"
#include "app/proposals/parameter_checks.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct ParametersArguments {
    Connection connection;
    std::vector<std::string> changes;
    TypedApprovals vote;
    uint64_t from = 0;
    bool json = false;
};

Result<ExitCode> show(const ParametersArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto response = TRY(client->fetch<ParametersResponse>("holdfast_parameters"));
    if (options.json) return print_json(response.whole);
    print_out("{}", parameters_text(response, true));
    return ExitCode::ok;
}

/// Each operator signs an approval, and one of them sends all.
Result<ExitCode> change(const ParametersArguments& options, Action& action) {
    const auto client =
        TRY(connect_ledger(endpoints_of(options.connection), options.vote.keys.front()));
    const auto wanted = TRY(typed_parameter_change(client, options.changes, Height(options.from)));
    const auto draft = [&]() -> Result<Subject> {
        const std::string effects = TRY(checked_effects(client, wanted));
        print_err("{}", effects);
        if (options.vote.prints_approval && wanted.from != Height(options.from))
            print_err("The others need the same block: --from {}\n", wanted.from);
        return draft_parameters(client, wanted);
    };
    const VoteAtOnce vote{.contract = ledger::parameters_address(),
                          .is_same = same_but_approvals(
                              ledger::encode_adopt(0, {wanted.from, wanted.values}, {}), {0}),
                          .draft = draft};
    const auto print = [&](const LedgerClient&, const Executed& done) {
        const uint64_t from = std::max(wanted.from.value, done.height() + 1);
        json::object result = done.to_json();
        result["fromBlock"] = from;
        if (options.json)
            print_json(result);
        else
            print_out("decided in block {}; it applies from block {} on\n", done.height(), from);
    };
    TRY(decide_at_once(action, {client}, vote, options.vote, errc::parameters_invalid, print));
    return ExitCode::ok;
}

}  // namespace

void add_parameters_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ParametersArguments>();
    CliCommand command(app, "parameters",
                       "Show gas limit, fees and time-outs, and change them by a vote");
    command.verb("show", "Show what applies now, and what comes")
        .runs(chosen, options, show)
        .rpc(options->connection)
        .json(options->json);
    command.verb("change", "Change parameters, as operators")
        .sends(chosen, options, change)
        .rpc(options->connection)
        .json(options->json)
        .option("changes", options->changes, "NAME=VALUE, such as gasLimit=60000000; one or more",
                opt::required)
        .option("--from", options->from,
                fmt::format("First block with the new values (default: the one after the "
                            "decision; under rules 7, {} blocks from now)",
                            parameters_blocks_ahead))
        .approvals(options->vote)
        .wait_ms(options->vote.wait_ms);
}

}  // namespace holdfast::app
