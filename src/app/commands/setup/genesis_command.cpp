// holdfast genesis: checks a genesis file and summarizes it, or creates one from the founders'
// files.
#include <algorithm>
#include <iostream>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/parameters_client.h"
#include "app/client/sender.h"
#include "app/commands/develop/import_report.h"
#include "app/commands/setup/capacity_options.h"
#include "app/commands/verbs.h"
#include "app/config/chain_ids.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "app/setup/engine_choice.h"
#include "app/setup/founder.h"
#include "app/setup/moving_in.h"
#include "app/setup/new_genesis.h"
#include "app/setup/typed.h"
#include "chain/genesis/genesis_reading.h"
#include "chain/genesis/terms.h"
#include "chain/members/tolerance.h"
#include "crypto/typed_address.h"
#include "diagnosis/installation.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct GenesisArguments {
    Connection connection;
    std::string file = "genesis.json";
    bool json = false;
};

U256 balance_of(const chain::Genesis& genesis, const Address& account) {
    const auto found = genesis.alloc.find(account);
    return found == genesis.alloc.end() ? U256{} : found->second.balance;
}

std::string_view policy_text(chain::Policy policy) {
    switch (policy) {
        case chain::Policy::poa:
            return "the members' operators approve each change";
        case chain::Policy::pos:
            return "the candidates with the most stake are members, with weight by stake";
        case chain::Policy::dpos:
            return "the candidates with the most delegated stake are members";
    }
    return "";
}

std::string text_of_tolerance(const chain::Genesis& genesis) {
    if (genesis.traits().is_open) return "attackers with less than half of the computing power";
    const auto found = chain::tolerance_of(genesis.members, genesis.engine);
    return fmt::format("{} of {} members failing, {} dishonest", found.failing,
                       genesis.members.members.size(), found.lying);
}

void print_summary(const chain::Genesis& genesis, const std::vector<std::string>& warnings) {
    print_out("hash      {}\nchain id  {}\nengine    {}\npurpose   {}\naccounts  {}\n",
              to_hex0x(chain::genesis_hash(genesis).view()), genesis.chain_id,
              chain::to_string(genesis.engine), genesis.dev ? "development" : "production",
              genesis.alloc.size());
    if (genesis.imported)
        print_out("imported  more accounts with {}, root {}\n",
                  amount_text(genesis.imported->supply), to_hex0x(genesis.imported->root.view()));
    if (genesis.previous)
        print_out("follows   block {} of the previous network, {}\n", genesis.previous->last,
                  to_hex0x(genesis.previous->hashes.back().view()));
    if (genesis.parameters.timestamp_unit != chain::TimeUnit::seconds)
        print_out("time      contracts count nanoseconds\n");
    print_out("money     {}\n", amount_text(genesis.supply().value_or(U256{})));
    if (genesis.has_stakes())
        print_out("stakes    {}, not included in money\n", amount_text(genesis.founding_stake()));
    print_out("rules     {}\n", genesis.rules.number);
    if (genesis.engine == chain::EngineKind::bft)
        print_out("policy    {}: {}\n", chain::to_string(genesis.bft.policy),
                  policy_text(genesis.bft.policy));
    print_out("survives  {}\n", text_of_tolerance(genesis));
    for (const chain::Member& member : genesis.members.members)
        print_out("member {:<3} {}  operator {}  weight {}  balance {}\n", member.id.value,
                  member.endpoint, to_hex0x(member.operator_account.view()), member.weight,
                  amount_text(balance_of(genesis, member.operator_account)));
    for (const std::string& warning : warnings) print_out("warning   {}\n", warning);
}

json::object json_of(const chain::Member& member, const chain::Genesis& genesis) {
    return {{"id", member.id.value},
            {"endpoint", member.endpoint},
            {"votingKey", to_hex0x(member.voting_key.view())},
            {"transportKey", to_hex0x(member.transport_key.view())},
            {"account", to_hex0x(member.operator_account.view())},
            {"weight", member.weight},
            {"balance", balance_of(genesis, member.operator_account).to_decimal()}};
}

/// As in REST answers, amounts are strings of wei in decimal, because they do not fit a double.
json::object json_of(const chain::Genesis& genesis, const std::vector<std::string>& warnings) {
    json::object all{{"hash", to_hex0x(chain::genesis_hash(genesis).view())},
                     {"chainId", genesis.chain_id},
                     {"engine", chain::to_string(genesis.engine)},
                     {"dev", genesis.dev},
                     {"rules", genesis.rules.number},
                     {"accounts", genesis.alloc.size()},
                     {"supply", genesis.supply().value_or(U256{}).to_decimal()},
                     {"stakes", genesis.founding_stake().to_decimal()}};
    if (genesis.imported)
        all["imported"] = json::object{{"root", to_hex0x(genesis.imported->root.view())},
                                       {"supply", genesis.imported->supply.to_decimal()}};
    if (genesis.engine == chain::EngineKind::bft) {
        all["policy"] = chain::to_string(genesis.bft.policy);
        all["epochBlocks"] = genesis.bft.epoch_blocks;
    }
    if (!genesis.traits().is_open) {
        const auto found = chain::tolerance_of(genesis.members, genesis.engine);
        all["failingMax"] = found.failing;
        all["lyingMax"] = found.lying;
    }
    json::array members;
    for (const chain::Member& member : genesis.members.members)
        members.push_back(json_of(member, genesis));
    all["members"] = std::move(members);
    all["warnings"] = json::array(warnings.begin(), warnings.end());
    return all;
}

void print_parameters(const chain::Genesis& genesis) {
    print_out("parameters at the start; `holdfast parameters show` has those of a running node:\n");
    for (const chain::NamedValue& one : chain::values_of(chain::terms_of(genesis), genesis.engine))
        print_out("{:<18} {}\n", one.name, chain::value_text(one));
}

Result<ExitCode> show(const GenesisArguments& options) {
    std::vector<std::string> warnings;
    const auto genesis = TRY(read_genesis(options.file, warnings));
    warn_of_old_rules(genesis, warnings);
    if (options.json) return print_json(json_of(genesis, warnings));
    print_summary(genesis, warnings);
    if (options.connection.rpc.empty()) {
        print_parameters(genesis);
        return ExitCode::ok;
    }
    const auto client = connect_to(endpoints_of(options.connection));
    const auto now = TRY(client->fetch<ParametersResponse>("holdfast_parameters"));
    print_out("parameters of the running ledger:\n{}", parameters_text(now, true));
    return ExitCode::ok;
}

Result<ExitCode> print_hash(const GenesisArguments& options) {
    const auto genesis = TRY(read_genesis(options.file));
    print_out("{}\n", to_hex0x(chain::genesis_hash(genesis).view()));
    return ExitCode::ok;
}

}  // namespace

void add_genesis_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<GenesisArguments>();
    CliCommand genesis(app, "genesis", "Create, check or show a genesis file");
    genesis.verb("show", "Check a genesis file, and summarize it")
        .runs(chosen, options, show)
        .option("file", options->file, "Genesis file", opt::shows_default)
        .rpc(options->connection)
        .json(options->json);
    genesis.verb("hash", "Print the hash that identifies the ledger")
        .runs(chosen, options, print_hash)
        .option("file", options->file, "Genesis file", opt::shows_default);
}

// holdfast genesis new: creates a genesis from the files of all founders.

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
    TRY(check_move(options.ledger));
    imported = TRY(import_for_root(options));
    const auto named = imported.accounts == 0 ? std::nullopt : std::optional(imported.in_genesis);
    auto genesis = TRY(make_genesis(options.ledger, std::move(members), named, imported.former));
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
    print_imported(imported, genesis);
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
        "  holdfast init --found --config node1/config.toml --genesis {}{}\n"
        "Then start the node:\n"
        "  holdfast node --config node1/config.toml\n",
        hash, diagnosis::shell_quoted(fs::path(options.out).filename().string()),
        genesis.previous   ? " --history FOLDER"
        : genesis.imported ? " --state FILE"
                           : "");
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
    options.ledger.chain_id = genesis.chain_id;  // it may be that of an old network
    auto warnings = warnings_about(options.ledger, options.files.size());
    for (std::string& warning : warnings_about(genesis.members))
        warnings.push_back(std::move(warning));
    const CapacityReport capacity(options.ledger.demand, genesis);
    capacity.add_warnings(warnings);
    print_warnings(warnings);
    print_warnings(warnings_about_move(options.ledger, imported, genesis));
    print_genesis(genesis, imported, capacity, options);
    return ExitCode::ok;
}

}  // namespace

void add_genesis_new_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<NewGenesisArguments>();
    const auto complete = [options](CLI::App& given) {
        options->ledger.has_chain_id = given.count("--chain-id") > 0;
        if (!options->ledger.has_chain_id) options->ledger.chain_id = free_chain_id();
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
        .with(add_history_option, options->state)
        .option("--out", options->out, "File to write", opt::shows_default)
        .option("-y,--yes", options->yes, "Ask no questions; without --engine, use bft")
        .json(options->json, "Print JSON, and ask no questions")
        .runs(chosen, options, run_new, complete);
}

}  // namespace holdfast::app
