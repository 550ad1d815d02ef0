// holdfast dev: a development network in this process, for contract developers.
#include <cstdlib>

#include <fmt/format.h>

#include "api/http/server.h"
#include "api/wire/number_forms.h"
#include "app/commands/stop_signals.h"
#include "app/commands/verbs.h"
#include "app/dev/dev_ledger.h"
#include "app/dev/dev_output.h"
#include "app/dev/serving_options.h"
#include "app/node/core_loop.h"
#include "dev/fork/forking.h"
#include "dev/methods.h"
#include "mnemonic/mnemonic.h"
#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

/// Empty: this user has none.
std::filesystem::path cache_folder() {
    const char* cache = std::getenv("XDG_CACHE_HOME");
    const char* home = std::getenv("HOME");
    // By its definition, a relative path there is to be ignored.
    if (cache != nullptr && std::filesystem::path(cache).is_absolute())
        return std::filesystem::path(cache) / "holdfast" / "fork";
    if (home == nullptr || *home == '\0') return {};
    return std::filesystem::path(home) / ".cache" / "holdfast" / "fork";
}

template <class Set>
void add_milliseconds(CLI::App& command, const char* name, uint64_t otherwise, Set set,
                      const char* help) {
    command
        .add_option_function<uint64_t>(
            name, [set](uint64_t value) { set(std::chrono::milliseconds(value)); }, help)
        ->check(CLI::Range(uint64_t{1}, uint64_t{3'600'000}))
        ->default_str(std::to_string(otherwise));
}

/// The options that name another network to continue from. Some names are anvil's.
void add_fork_options(CLI::App& command, dev::fork::Options& options) {
    CliCommand(command)
        .option("-f,--fork-url", options.http.url,
                "Continue from another network: URL of one of its nodes")
        .option("--fork-block,--fork-block-number", options.block,
                "Block to continue from (default: the newest)");
    command
        .add_option("--fork-header", options.http.headers,
                    "HTTP header for that node, as \"Name: value\"; may be repeated")
        ->allow_extra_args(false);
    add_milliseconds(
        command, "--timeout", 45'000, [&options](Duration time) { options.http.timeout = time; },
        "Milliseconds to wait for an answer of that node");
    CliCommand(command).option("--retries", options.retry.retries,
                               "Retries if that node does not answer",
                               CLI::Range(uint64_t{0}, uint64_t{1'000}), opt::shows_default);
    add_milliseconds(
        command, "--fork-retry-backoff", 1'000,
        [&options](Duration time) { options.retry.backoff = time; },
        "Milliseconds before the first retry; later waits are longer");
    options.cache = cache_folder();
    options.report = [](const std::string& problem) { print_err("{}\n", error_line(problem)); };
    command.add_flag_callback(
        "--no-fork-cache,--no-storage-caching", [&options] { options.cache.clear(); },
        "Do not keep on disk what was read from that node");
}

void print_fork(const dev::fork::ForkedStore& store) {
    if (store.remote() == nullptr) return;
    const ledger::ForkPoint& point = store.remote()->point();
    print_out("Forked from block {} of {} (chain id {}).\n", point.header.number,
              store.remote()->node_name(), point.chain_id);
    std::fflush(stdout);
}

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
    CliCommand(command)
        .option("--chain-id", options.chain_id, "Chain id, for wallets and signatures",
                opt::shows_default)
        .option("--gas-limit", options.gas_limit, "Gas limit of a block", opt::shows_default)
        .option("--code-size-limit", options.code_bytes_max, "Bytes of code of a contract",
                CLI::Range(chain::code_bytes_usual, chain::code_bytes_most), opt::shows_default);
    command.add_flag_callback(
        "--disable-code-size-limit",
        [&options] { options.code_bytes_max = chain::code_bytes_most; },
        "The same with the largest possible number");
    CliCommand(command)
        .option("--accounts", options.accounts, "Number of accounts with money",
                CLI::Range(uint32_t{1}, accounts_max), opt::shows_default)
        .option("--balance", options.balance_ether, "Ether that each of them starts with",
                opt::shows_default);
    command
        .add_option("--mnemonic", options.phrase,
                    "Words that the accounts are derived from (default: those of anvil and "
                    "Hardhat)")
        ->type_name("WORDS")
        ->check(CLI::Validator(problem_with_mnemonic, ""));
    CliCommand(command).option(
        "--state", options.folder,
        "Folder that keeps the ledger for the next start (default: in memory)");
}

}  // namespace

void add_dev_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<DevArguments>();
    const auto note_given = [options](CLI::App& given) {
        options->ledger.has_chain_id = given.count("--chain-id") > 0;
        options->ledger.has_gas_limit = given.count("--gas-limit") > 0;
    };
    CliCommand(app, "dev", "Run a development network, like anvil")
        .with(add_serving_options, options->serving)
        .with(add_genesis_options, options->ledger)
        .option("--block-time", options->block_time_s,
                "Seconds between blocks (default: one block for each transaction)",
                CLI::Range(0.0, 86'400.0))
        .option("--no-mining", options->no_mining,
                "Create blocks only on request, for example with evm_mine")
        .option("--quiet", options->is_quiet, "Print neither requests nor what contracts log")
        .option("--only-logs", options->has_only_logs,
                "Print only the address, and what contracts log", opt::excludes("--quiet"))
        .option("--stop-with-input", options->stops_with_input,
                "Stop when standard input ends, for programs that start this one")
        .with(add_fork_options, options->ledger.fork)
        .runs(chosen, options, run_dev, note_given);
}

}  // namespace holdfast::app
