// holdfast mine: starts, stops and shows mining.
#include <memory>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/json_at.h"
#include "app/commands/verbs.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct MineArguments {
    std::string action;
    OperatorConnection connection;
    bool json = false;
};

Result<ExitCode> mine(const MineArguments& options) {
    const auto client = TRY(connect_to(options.connection));
    json::array params;
    if (!options.action.empty()) params.emplace_back(options.action == "on");
    const auto response = TRY(client->call("holdfast_mine", std::move(params)));
    boost::system::error_code error;
    const auto number = [&](const json::value& in, const char* path) {
        const json::value* at = field_at(in, path);
        return at == nullptr ? 0.0 : at->to_number<double>(error);
    };
    const json::value* on = field_at(response, "/on");
    if (on == nullptr || !on->is_bool()) return fail(errc::rpc_malformed, client->url());
    if (options.json) return print_json(response);
    print_out("mining is {}: {:.0f} threads, {:.0f} hashes per second\n",
              on->get_bool() ? "on" : "off", number(response, "/threads"),
              number(response, "/hashesPerSecond"));
    print_out(
        "a block is final after {:.0f} more blocks. Probability that an attacker still reverts "
        "it:\n",
        number(response, "/finalDepth"));
    for (const json::value& one : list_at(response, "/reversal"))
        print_out("  with {:.0f} % of all computing power: {:.2g} %\n",
                  number(one, "/attackerPercent"), 100 * number(one, "/probability"));
    return ExitCode::ok;
}

}  // namespace

void add_mine_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<MineArguments>();
    CLI::App* command = app.add_subcommand("mine", "Start, stop or show mining");
    command->add_option("action", options->action, "on or off (default: only show the state)")
        ->check(CLI::IsMember({"on", "off"}));
    command->add_flag("--json", options->json, "Print JSON");
    add_operator_options(*command, options->connection);
    on_verb(*command, chosen, options, mine);
}

}  // namespace holdfast::app
