// holdfast explore: serves a node's API for an imported chain.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "api/http/server.h"
#include "app/commands/commands.h"
#include "app/commands/stop_signals.h"
#include "app/config/data_folder.h"
#include "app/dev/serving_options.h"
#include "ethereum/errors.h"
#include "ethereum/explore/explorer.h"
#include "ethereum/explore/methods.h"
#include "log_index/follower.h"
#include "sockets/endpoint.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

struct ExploreArguments {
    std::string folder;
    ServingOptions serving;
};

ExitCode run_explore(const ExploreArguments& options) {
    const StopSignals signals;

    std::error_code error;
    if (!std::filesystem::exists(store_folder(options.folder), error))
        return report(
            {ethereum::errc::no_chain,
             fmt::format("{} contains no imported chain: create one with `holdfast import`",
                         options.folder)});
    const auto store = storage::open_rocks_store(store_folder(options.folder), {.read_only = true});
    if (!store) return report(store.error());
    const auto explorer = ethereum::Explorer::open(**store);
    if (!explorer) return report(explorer.error());
    const api::OwnMethods methods = ethereum::explorer_methods();
    // Without it, or in a folder that cannot be written, eth_getLogs takes fewer blocks.
    log_index::LogIndex log_locator(std::filesystem::path(options.folder) / "log_index");
    const log_index::Follower follower(log_locator, [&] { return (*explorer)->reader(); }, {});
    api::ServerConfig config = options.serving.config();
    config.own_methods = &methods;
    config.log_locator = &log_locator;
    const auto server = api::Server::start(std::move(config), **explorer, {});
    if (!server) return report(server.error());
    fmt::print(
        "Chain {} up to block {}: JSON-RPC and WebSocket at http://{}\n"
        "Ctrl-C stops it.\n",
        (*explorer)->forks().chain_id, (*explorer)->reader().head(),
        sockets::endpoint_text(options.serving.host, (*server)->port()));
    std::fflush(stdout);

    signals.wait();
    (*server)->stop();
    return ExitCode::ok;
}

}  // namespace

void add_explore_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ExploreArguments>();
    CLI::App* command = app.add_subcommand("explore", "Serve JSON-RPC for an imported chain");
    command->add_option("folder", options->folder, "Folder that `holdfast import` created")
        ->required();
    add_serving_options(*command, options->serving);
    command->callback([options, &chosen] { chosen = [options] { return run_explore(*options); }; });
}

}  // namespace holdfast::app
