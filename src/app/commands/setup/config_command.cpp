// holdfast config: works without a running node.
#include <memory>

#include <fmt/format.h>

#include "app/commands/verbs.h"
#include "app/config/config.h"
#include "app/config/node_address.h"

namespace holdfast::app {

void add_config_command(CLI::App& app, Run& chosen) {
    auto file = std::make_shared<std::string>();
    CLI::App* command =
        app.add_subcommand("config", "Print all settings, or check a configuration");
    command->add_option(
        "--config", *file,
        "Check this config.toml, and print its values (default: print the defaults)");
    command->callback([file, &chosen] {
        chosen = [file]() -> Result<ExitCode> {
            const auto config = TRY(file->empty() ? Result<Config>(Config{}) : read_config(*file));
            for (const std::string& warning : warnings_of(config))
                print_err("holdfast: {}: {}\n", *file, warning);
            print_out("{}", config_to_toml(without_passwords(config)));
            return ExitCode::ok;
        };
    });
}

}  // namespace holdfast::app
