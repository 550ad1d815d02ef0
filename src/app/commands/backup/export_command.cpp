// holdfast export: writes a ledger in files that other programs read.
#include <chrono>

#include <fmt/format.h>

#include "app/backup/export.h"
#include "app/backup/verify.h"
#include "app/client/json_at.h"
#include "app/commands/verbs.h"

namespace holdfast::app {
namespace {

struct ExportArguments {
    std::string from, out, state;
    bool json = false;
};

Result<ExitCode> run_export(const ExportArguments& given) {
    using Clock = std::chrono::steady_clock;
    constexpr auto report_every = std::chrono::seconds(10);
    const auto config =
        TRY(read_settings_of_data(std::filesystem::path(given.from) / "config.toml"));
    auto reported = Clock::now();
    const auto progress = [&](Height done, Height all) {
        if (Clock::now() < reported + report_every) return;
        reported = Clock::now();
        print_err("holdfast: block {} of {}\n", done, all);
    };
    const boost::json::value facts =
        TRY(export_ledger(config, {.out = given.out, .state = given.state, .progress = progress}));
    if (const uint64_t later = number_at(facts, "/blocksLeftOut"); later != 0)
        print_err("holdfast: {} later blocks are left out: they are not certified or final\n",
                  later);
    if (given.json) return print_json(facts);
    print_out(
        "{0}/genesis.json   the state after block {1}: {2} accounts, root {3}\n"
        "{0}/history.jsonl  blocks 0 to {1}, with receipts\n",
        given.out, number_at(facts, "/height"), number_at(facts, "/accounts"),
        text_at(facts, "/stateRoot"));
    return ExitCode::ok;
}

}  // namespace

void add_export_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ExportArguments>();
    CLI::App* command =
        app.add_subcommand("export", "Write state and history for other clients, or an archive");
    command->add_option("from", options->from, "Folder of a backup or of a stopped node")
        ->required()
        ->check(CLI::ExistingPath);
    command->add_option("--out", options->out, "New folder for the files")->required();
    command
        ->add_option("--state", options->state,
                     "The file of `init --state`, if the ledger began with one")
        ->check(CLI::ExistingFile);
    command->add_flag("--json", options->json, "Print JSON");
    on_verb(*command, chosen, options, run_export);
}

}  // namespace holdfast::app
