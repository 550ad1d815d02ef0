// holdfast dev: a development network in this process, for contract developers.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "api/http/server.h"
#include "api/wire/number_forms.h"
#include "app/commands/commands.h"
#include "app/commands/develop/fork_options.h"
#include "app/commands/stop_signals.h"
#include "app/config/print.h"
#include "app/dev/dev_ledger.h"
#include "app/dev/dev_output.h"
#include "app/dev/serving_options.h"
#include "app/node/core_loop.h"
#include "dev/methods.h"
#include "mnemonic/mnemonic.h"
#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

struct DevArguments {
    ServingOptions serving;
    DevLedgerOptions ledger;
    double block_time_s = 0;  ///< 0: a block for each transaction
    bool no_mining = false;
    bool is_quiet = false;
    bool has_only_logs = false;
    bool stops_with_input = false;
};

std::vector<dev::Account> wallet_accounts(const DevLedger& ledger) {
    std::vector<dev::Account> accounts;
    accounts.reserve(ledger.accounts.size());
    for (const DevelopmentAccount& account : ledger.accounts)
        accounts.push_back({account.address, account.key});
    return accounts;
}

void print_welcome(const DevArguments& options, const DevLedger& ledger, uint16_t port) {
    print_out("Holdfast for development: JSON-RPC and WebSocket at http://{}\n",
              sockets::endpoint_text(options.serving.host, port));
    std::fflush(stdout);
    if (options.has_only_logs) return;
    print_out("Chain id {}. {}\n", ledger.genesis.chain_id,
              options.ledger.folder.empty()
                  ? "The ledger is in memory, and is lost when this command ends."
                  : "The ledger is stored in " + options.ledger.folder + ".");
    print_out(
        "\nAccounts{}:\n",
        ledger.is_new ? fmt::format(" with {} ether each", options.ledger.balance_ether) : "");
    for (const DevelopmentAccount& account : ledger.accounts)
        print_out("  {}  {}\n", to_hex0x(account.address.view()), to_hex0x(account.key.view()));
    print_out("Mnemonic: {}\n", options.ledger.phrase);
    print_out("These keys are public: do not use them on another network.\n");
    print_out("\nCtrl-C stops it.\n\n");
    std::fflush(stdout);
}

ExitCode run_dev(DevArguments options) {
    const StopSignals signals;
    if (options.stops_with_input) StopSignals::stop_with_input();
    std::atomic<bool> is_over = false;
    options.ledger.fork.http.is_stopping = [&] { return is_over || signals.is_pending(); };

    const SystemClock clock;
    auto ledger = open_dev_ledger(options.ledger);
    if (!ledger) return report(ledger.error());
    auto network = dev::Network::start(*ledger->store, ledger->genesis, clock,
                                       options.is_quiet ? dev::Report::Write() : &write_output);
    if (!network) return report(network.error());
    (*network)->report().has_only_logs = options.has_only_logs;
    (*network)->with_chain(
        [&](dev::Chain& chain) { complete(chain, *ledger, ether(options.ledger.balance_ether)); });
    // A kept ledger may have contracts that log.
    if (!ledger->is_new) (*network)->report().look_at(dev::console_address().view());
    (*network)->mines_at_once = !options.no_mining && options.block_time_s == 0;
    (*network)->mine_each(std::chrono::duration_cast<Duration>(
        std::chrono::duration<double>(options.no_mining ? 0 : options.block_time_s)));

    dev::fork::ForkContext forking{.store = *ledger->store, .options = options.ledger.fork};
    dev::DevContext context{.network = **network,
                            .wallet = dev::Wallet(wallet_accounts(*ledger)),
                            .instance = {},
                            .forking = &forking};
    crypto::random_bytes(context.instance.bytes);
    const api::OwnMethods methods = dev::methods_of(context);
    api::takes_any_number() = true;
    api::ServerConfig config = options.serving.config();
    config.request_bytes_max = size_t{256} << 20;  // a whole state, for hardhat_loadState
    config.request_timeout_ms = 300'000;
    config.is_for_one = true;
    config.own_methods = &methods;
    config.log_locator = &(*network)->log_locator();
    auto server = api::Server::start(std::move(config), **network, {});
    if (!server) return report(server.error());
    print_welcome(options, *ledger, (*server)->port());
    if (!options.has_only_logs) print_fork(*ledger->store);

    signals.wait();
    is_over = true;
    (*server)->stop();
    network->reset();
    ledger->store->flush();
    return ExitCode::ok;
}

std::string problem_with_mnemonic(const std::string& phrase) {
    const auto seed = mnemonic::seed_of(phrase);
    return seed ? std::string() : seed.error().detail;
}

void add_genesis_options(CLI::App& command, DevLedgerOptions& options) {
    constexpr uint32_t accounts_max = 1'000;
    command.add_option("--chain-id", options.chain_id, "Chain id, for wallets and signatures")
        ->capture_default_str();
    command.add_option("--gas-limit", options.gas_limit, "Gas limit of a block")
        ->capture_default_str();
    command.add_option("--code-size-limit", options.code_bytes_max, "Bytes of code of a contract")
        ->check(CLI::Range(chain::code_bytes_usual, chain::code_bytes_most))
        ->capture_default_str();
    command.add_flag_callback(
        "--disable-code-size-limit",
        [&options] { options.code_bytes_max = chain::code_bytes_most; },
        "The same with the largest possible number");
    command.add_option("--accounts", options.accounts, "Number of accounts with money")
        ->check(CLI::Range(uint32_t{1}, accounts_max))
        ->capture_default_str();
    command.add_option("--balance", options.balance_ether, "Ether that each of them starts with")
        ->capture_default_str();
    command
        .add_option("--mnemonic", options.phrase,
                    "Words that the accounts are derived from (default: those of anvil and "
                    "Hardhat)")
        ->type_name("WORDS")
        ->check(CLI::Validator(problem_with_mnemonic, ""));
    command.add_option("--state", options.folder,
                       "Folder that keeps the ledger for the next start (default: in memory)");
}

}  // namespace

void add_dev_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<DevArguments>();
    CLI::App* command = app.add_subcommand("dev", "Run a development network, like anvil");
    add_serving_options(*command, options->serving);
    add_genesis_options(*command, options->ledger);
    command
        ->add_option("--block-time", options->block_time_s,
                     "Seconds between blocks (default: one block for each transaction)")
        ->check(CLI::Range(0.0, 86'400.0));
    command->add_flag("--no-mining", options->no_mining,
                      "Create blocks only on request, for example with evm_mine");
    CLI::Option* quiet = command->add_flag("--quiet", options->is_quiet,
                                           "Print neither requests nor what contracts log");
    command
        ->add_flag("--only-logs", options->has_only_logs,
                   "Print only the address, and what contracts log")
        ->excludes(quiet);
    command->add_flag("--stop-with-input", options->stops_with_input,
                      "Stop when standard input ends, for programs that start this one");
    add_fork_options(*command, options->ledger.fork);
    command->callback([options, command, &chosen] {
        options->ledger.has_chain_id = command->count("--chain-id") > 0;
        options->ledger.has_gas_limit = command->count("--gas-limit") > 0;
        chosen = [options] { return run_dev(*options); };
    });
}

}  // namespace holdfast::app
