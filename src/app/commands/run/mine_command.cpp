// holdfast mine: starts, stops and shows mining.
#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/status_response.h"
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
    const auto response = client->call("holdfast_mine", std::move(params));
    const auto mining = TRY(decode_response<StatusResponse::Mining>("holdfast_mine", response));
    if (options.json) return print_json(*response);
    print_out("mining is {}: {} threads, {} hashes per second\n", mining.is_on ? "on" : "off",
              mining.threads, mining.hashes_per_second);
    print_out(
        "a block is final after {} more blocks. Probability that an attacker still reverts it:\n",
        mining.final_depth);
    for (const auto& one : mining.reversal)
        print_out("  with {} % of all computing power: {:.2g} %\n", one.attacker_percent,
                  100 * one.probability);
    return ExitCode::ok;
}

}  // namespace

void add_mine_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<MineArguments>();
    CliCommand(app, "mine", "Start, stop or show mining")
        .option("action", options->action, "on or off (default: only show the state)",
                CLI::IsMember({"on", "off"}))
        .json(options->json)
        .operator_listener(options->connection)
        .runs(chosen, options, mine);
}

}  // namespace holdfast::app
