// holdfast config: works without a running node.
#include <fmt/format.h>

#include "app/commands/verbs.h"
#include "app/config/config.h"

namespace holdfast::app {
namespace {

Result<ExitCode> print_config(const std::string& file) {
    const auto config = TRY(file.empty() ? Result<Config>(Config{}) : read_config(file));
    for (const std::string& warning : warnings_of(config))
        print_err("holdfast: {}: {}\n", file, warning);
    print_text(stdout, config_to_toml(without_passwords(config)));
    return ExitCode::ok;
}

}  // namespace

void add_config_command(CLI::App& app, Run& chosen) {
    auto file = std::make_shared<std::string>();
    CliCommand(app, "config", "Print all settings, or check a configuration")
        .option("--config", *file,
                "Check this config.toml, and print its values (default: print the defaults)")
        .runs(chosen, file, print_config);
}

}  // namespace holdfast::app
