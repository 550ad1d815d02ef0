// holdfast explore: serves a node's API for an imported chain.
#include <fmt/format.h>

#include "api/http/server.h"
#include "app/commands/stop_signals.h"
#include "app/commands/verbs.h"
#include "app/config/data_folder.h"
#include "app/dev/serving_options.h"
#include "ethereum/errors.h"
#include "imported/explore/explorer.h"
#include "imported/explore/methods.h"
#include "log_index/log_index.h"
#include "sockets/endpoint.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

struct ExploreArguments {
    std::string folder;
    ServingOptions serving;
};

Result<ExitCode> run_explore(const ExploreArguments& options) {
    const StopSignals signals;

    std::error_code error;
    if (!std::filesystem::exists(store_folder(options.folder), error))
        return fail(ethereum::errc::no_chain,
                    fmt::format("{} contains no imported chain: create one with `holdfast import`",
                                options.folder));
    const auto store =
        TRY(storage::open_rocks_store(store_folder(options.folder), {.read_only = true}));
    const auto explorer = TRY(imported::Explorer::open(*store));
    const api::OwnMethods methods = imported::explorer_methods();
    // Without it, or in a folder that cannot be written, eth_getLogs takes fewer blocks.
    log_index::LogIndex log_locator(std::filesystem::path(options.folder) / "log_index");
    const log_index::Follower follower(log_locator, [&] { return explorer->reader(); }, {});
    api::ServerConfig config = options.serving.config();
    config.own_methods = &methods;
    config.log_locator = &log_locator;
    const auto server = TRY(api::Server::start(std::move(config), *explorer, {}));
    print_out(
        "Chain {} up to block {}: JSON-RPC and WebSocket at http://{}\n"
        "Ctrl-C stops it.\n",
        explorer->forks().chain_id, explorer->reader().head(),
        sockets::endpoint_text(options.serving.host, server->port()));
    std::fflush(stdout);

    signals.wait();
    server->stop();
    return ExitCode::ok;
}

}  // namespace

void add_explore_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ExploreArguments>();
    CliCommand(app, "explore", "Serve JSON-RPC for an imported chain")
        .option("folder", options->folder, "Folder that `holdfast import` created", opt::required)
        .with(add_serving_options, options->serving)
        .runs(chosen, options, run_explore);
}

}  // namespace holdfast::app
