// holdfast export: writes a ledger in files that other programs read.
#include <chrono>

#include <fmt/format.h>

#include "app/backup/export.h"
#include "app/backup/verify.h"
#include "app/client/responses.h"
#include "app/commands/verbs.h"

namespace holdfast::app {
namespace {

struct ExportArguments {
    std::string from, out, state;
    bool json = false;
};

/// What `export_ledger` returns.
struct ExportFacts {
    uint64_t height = 0, accounts = 0, blocks_left_out = 0;
    std::string state_root;
    void read(Fields& fields) {
        fields("height", height)("accounts", accounts)("stateRoot", state_root);
        fields("blocksLeftOut", blocks_left_out);
    }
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
    const boost::json::value whole =
        TRY(export_ledger(config, {.out = given.out, .state = given.state, .progress = progress}));
    const auto facts = TRY(decode<ExportFacts>(whole, "the export"));
    if (facts.blocks_left_out != 0)
        print_err("holdfast: {} later blocks are left out: they are not certified or final\n",
                  facts.blocks_left_out);
    if (given.json) return print_json(whole);
    print_out(
        "{0}/genesis.json   the state after block {1}: {2} accounts, root {3}\n"
        "{0}/history.jsonl  blocks 0 to {1}, with receipts\n",
        given.out, facts.height, facts.accounts, facts.state_root);
    return ExitCode::ok;
}

}  // namespace

void add_export_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ExportArguments>();
    CliCommand(app, "export", "Write state and history for other clients, or an archive")
        .option("from", options->from, "Folder of a backup or of a stopped node", opt::required,
                CLI::ExistingPath)
        .option("--out", options->out, "New folder for the files", opt::required)
        .option("--state", options->state,
                "The file of `init --state` or the folder of `init --history`, if the ledger began "
                "with one",
                CLI::ExistingPath)
        .json(options->json)
        .runs(chosen, options, run_export);
}

}  // namespace holdfast::app
