// holdfast console: prints the link to a node's web console. It leads to the operator's listener,
// which needs no pass. The key is in its fragment, which browsers send to no server.
#include "api/http/access.h"
#include "app/commands/verbs.h"
#include "app/config/config.h"
#include "app/config/keys.h"

namespace holdfast::app {
namespace {

Result<ExitCode> print_console_link(const std::string& config_file) {
    const Config config = TRY(read_config(config_file));
    const bool is_operators = !config.listen.operators.empty();
    const std::string& listens = is_operators ? config.listen.operators : config.listen.api;
    if (!config.api.console || listens.empty())
        return fail(
            errc::config_invalid,
            fmt::format("{}: this node serves no console: set {}, and restart it once `holdfast "
                        "status --can-stop` succeeds",
                        config_file, listens.empty() ? "listen.api" : "api.console = true"));
    std::string fragment;
    if (is_operators && !config.listen.operator_token.empty()) {
        const auto token = TRY(read_node_key(config.path(config.listen.operator_token)));
        fragment = "#key=" + api::console_key(to_hex(token.view()));
    }
    Endpoint place = TRY(parse_endpoint(listens));
    if (place.host == "0.0.0.0" || place.host == "::") place.host = "127.0.0.1";
    print_out("{}://{}/console{}\n", local_address(config, listens).is_https ? "https" : "http",
              sockets::endpoint_text(place.host, place.port), fragment);
    return ExitCode::ok;
}

}  // namespace

void add_console_command(CLI::App& app, Run& chosen) {
    auto config_file = std::make_shared<std::string>();
    CliCommand(app, "console", "Print the link to a node's web console")
        .config(*config_file, "the node", opt::required)
        .runs(chosen, config_file, print_console_link);
}

}  // namespace holdfast::app
