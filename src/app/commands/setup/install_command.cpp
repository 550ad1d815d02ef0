// holdfast install: turns a node's folder into a service of this machine.
#include <algorithm>

#include <fmt/format.h>

#include "app/commands/verbs.h"
#include "app/setup/install_node.h"
#include "diagnosis/installation.h"
#include "storage/objects.h"

namespace holdfast::app {
namespace {

/// The name is part of the service's name, and of two paths.
std::string check_name(const std::string& name) {
    const auto plain = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '_';
    };
    if (!name.empty() && std::ranges::all_of(name, plain)) return {};
    return "use only letters, digits and _";
}

Result<ExitCode> install(const std::string& folder, const std::string& name) {
    ServiceLayout place;
    std::string service = "holdfast";
    if (!name.empty()) {
        place.settings /= name;
        place.data /= name;
        service += "@" + name;
    }
    const auto installed = TRY(install_node(folder, place));
    print_out("Installed node {} as the service {}: settings in {}, data in {}.\n", installed.id,
              service, place.settings.string(), place.data.string());
    if (!installed.has_data)
        print_out(
            "It has no ledger yet. A founder first runs\n"
            "  runuser -u holdfast -- holdfast init --found --config {}\n",
            diagnosis::shell_quoted(installed.config.string()));
    if (storage::is_bucket(installed.backup_place))
        print_out("For its backup, write the bucket's AWS_ variables into {}, with mode 0600.\n",
                  (place.settings / "backup.env").string());
    else if (!installed.backup_place.empty())
        print_out(
            "For its backup, give the folder {0} to the user holdfast. Then run\n"
            "`systemctl edit {1}`, and add under [Service]: ReadWritePaths=\"-{0}\"\n",
            installed.backup_place, service);
    print_out(
        "Start it now, and whenever the machine starts:\n"
        "  systemctl enable --now {}\n",
        service);
    return ExitCode::ok;
}

}  // namespace

void add_install_command(CLI::App& app, Run& chosen) {
    auto folder = std::make_shared<std::string>();
    auto name = std::make_shared<std::string>();
    CliCommand(app, "install", "Install a node as a service of this machine")
        .option("folder", *folder, "Folder of the node, as created by `holdfast init`",
                opt::required)
        .option("--name", *name,
                "Name of an additional node on this machine: its service is holdfast@NAME",
                opt::checked_by(check_name))
        .runs(chosen, [folder, name] { return install(*folder, *name); });
}

}  // namespace holdfast::app
