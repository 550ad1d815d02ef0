// holdfast genesis new: creates a genesis from the files of all founders.
#include <algorithm>
#include <iostream>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/commands/develop/import_report.h"
#include "app/commands/setup/capacity_options.h"
#include "app/commands/verbs.h"
#include "app/config/chain_ids.h"
#include "app/config/first_store.h"
#include "app/setup/engine_choice.h"
#include "app/setup/founder.h"
#include "app/setup/new_genesis.h"
#include "app/setup/typed.h"
#include "crypto/typed_address.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

struct NewGenesisArguments {
    InitOptions ledger;
    std::vector<std::string> files;
    std::string state, out = "genesis.json";
    bool prompts = false, yes = false, json = false;
};

/// Imports the accounts only to compute their root. Each founder imports them again.
Result<ImportedState> import_for_root(const NewGenesisArguments& options) {
    if (options.ledger.state.empty()) return ImportedState{};
    const fs::path folder = options.out + ".imported";
    auto imported = import_once(options.ledger.state, folder);
    std::error_code ignored;
    fs::remove_all(folder, ignored);
    return imported;
}

Result<chain::Genesis> new_genesis(const NewGenesisArguments& options, ImportedState& imported) {
    if (TRY(storage::is_taken(options.out)))
        return fail(errc::init_exists,
                    fmt::format("{} already exists, and a genesis cannot be changed. Nothing was "
                                "written: choose another name with --out",
                                options.out));
    auto members = TRY(read_founders({options.files.begin(), options.files.end()}));
    imported = TRY(import_for_root(options));
    const auto named = imported.accounts == 0 ? std::nullopt : std::optional(imported.in_genesis);
    auto genesis = TRY(make_genesis(options.ledger, std::move(members), named));
    TRY(storage::write_file(options.out, view_of(chain::genesis_to_json(genesis)), 0644));
    return genesis;
}

void print_genesis(const chain::Genesis& genesis, const ImportedState& imported,
                   const CapacityReport& capacity, const NewGenesisArguments& options) {
    const std::string hash = to_hex0x(chain::genesis_hash(genesis).view());
    const auto& members = genesis.members.members;
    if (options.json) {
        boost::json::object made{{"genesis", options.out},
                                 {"hash", hash},
                                 {"chainId", genesis.chain_id},
                                 {"engine", chain::to_string(genesis.engine)},
                                 {"members", members.size()}};
        add_imported(made, imported);
        capacity.add_to(made);
        print_json(made);
        return;
    }
    print_imported(imported);
    print_out("{}", capacity.text());
    print_out("Created {}: chain id {}, engine {}, {} members\n", options.out, genesis.chain_id,
              chain::to_string(genesis.engine), members.size());
    for (const chain::Member& member : members)
        print_out("  {:<3} {}  operator {}\n", member.id.value, member.endpoint,
                  crypto::with_checksum(member.operator_account));
    print_out(
        "hash {}\n"
        "Send the file to all founders. Each puts it next to the folder of their node, and\n"
        "runs this command, which must print the same hash:\n"
        "  holdfast init --found --config node1/config.toml --genesis {}\n"
        "Then start the node:\n"
        "  holdfast node --config node1/config.toml\n",
        hash, fs::path(options.out).filename().string());
}

/// Warns of members that other machines cannot reach, unless all are on one machine.
std::vector<std::string> warnings_about(const chain::MemberSet& set) {
    std::vector<std::string> warnings;
    if (std::ranges::all_of(set.members, is_near, &chain::Member::endpoint)) return warnings;
    for (const chain::Member& member : set.members)
        if (is_near(member.endpoint))
            warnings.push_back(fmt::format(
                "other machines cannot reach member {} at {}: its founder must run `holdfast init "
                "--founder` again in the same folder, with another --host",
                member.id, member.endpoint));
    return warnings;
}

Result<ExitCode> run_new(NewGenesisArguments options) {
    options.ledger.state = options.state;
    if (options.prompts)
        options.ledger.engine = prompt_for_engine(std::cin, std::cout, options.files.size());
    ImportedState imported;
    const auto genesis = TRY(new_genesis(options, imported));
    auto warnings = warnings_about(options.ledger, options.files.size());
    for (std::string& warning : warnings_about(genesis.members))
        warnings.push_back(std::move(warning));
    const CapacityReport capacity(options.ledger.demand, genesis);
    capacity.add_warnings(warnings);
    print_warnings(warnings);
    print_genesis(genesis, imported, capacity, options);
    return ExitCode::ok;
}

}  // namespace

void add_genesis_new_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<NewGenesisArguments>();
    const auto complete = [options](CLI::App& given) {
        if (given.count("--chain-id") == 0) options->ledger.chain_id = free_chain_id();
        options->prompts = may_prompt_for_engine(given);
    };
    CliCommand(*app.get_subcommand("genesis"), "new",
               "Create a genesis from the files of its founders")
        .option("files", options->files,
                "memberN.json of each founder, from `holdfast init --founder`", opt::required)
        .with(add_ledger_options, options->ledger)
        .with(add_demand_options, options->ledger.demand)
        .option("--chain-id", options->ledger.chain_id,
                "Chain id, for wallets and signatures (default: a random unused one)")
        .option("--alloc", options->ledger.alloc,
                "Initial balance, as ADDRESS=ETHER; may be repeated (other operators get 1000)")
        .option(
            "--state", options->state,
            "Import the accounts of another network from this file. Each founder needs it again",
            CLI::ExistingFile)
        .option("--out", options->out, "File to write", opt::shows_default)
        .option("-y,--yes", options->yes, "Ask no questions; without --engine, use bft")
        .json(options->json, "Print JSON, and ask no questions")
        .runs(chosen, options, run_new, complete);
}

}  // namespace holdfast::app
