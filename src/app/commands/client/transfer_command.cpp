// holdfast transfer: sends one transfer and waits for its receipt, or many with --load.
#include <csignal>
#include <thread>

#include <fmt/format.h>

#include "app/client/action.h"
#include "app/client/connection.h"
#include "app/commands/client/local_payment.h"
#include "app/commands/links/token_commands.h"
#include "app/commands/verbs.h"
#include "app/config/development.h"
#include "app/config/keys.h"
#include "app/lab/load.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

struct TransferArguments {
    Connection connection;
    std::vector<std::string> endpoints;
    std::vector<std::string> ledgers;
    std::string to, value, key, asset;
    uint64_t within_s = 600;
    uint64_t wait_ms = 30'000;
    bool load = false, json = false, is_relayed = false, is_stamped = false, is_unchecked = false;
    uint64_t seconds = 10;
    LoadOptions settings;
    TokenArguments token;
    bool has_token = false;
};

TransferRoute route_of(const TransferArguments& options, const crypto::AccountKey& key) {
    return {.here = connect_to(options.endpoints, options.key)->address(),
            .ledgers = options.ledgers,
            .to = options.to,
            .signer = {.key = key, .wait_ms = options.wait_ms},
            .how = {.within_s = options.within_s, .is_relayed = options.is_relayed},
            .is_json = options.json};
}

Result<ExitCode> transfer_once(const TransferArguments& options, Action& action) {
    const auto far = parse_remote_address(options.to);
    const auto value = parse_amount(options.value);
    if (!value)
        return refuse_option(
            "--value is not an amount: use wei, or for example 20gwei or 1.5ether");
    if (far) {
        const auto key = TRY(read_account_key(options.key));
        return run_money_transfer(
            {.value = *value, .money_of = options.asset, .is_unchecked = options.is_unchecked},
            route_of(options, key), action);
    }
    const Address to = TRY(crypto::typed_address(options.to));
    return pay_locally({.endpoints = options.endpoints,
                        .ledgers = options.ledgers,
                        .key = options.key,
                        .asset = options.asset,
                        .to = to,
                        .value = *value,
                        .wait_ms = options.wait_ms,
                        .is_stamped = options.is_stamped,
                        .is_unchecked = options.is_unchecked,
                        .is_json = options.json},
                       action);
}

// --value counts the smallest unit. With a token, users would expect either that or whole tokens.
Result<ExitCode> transfer_tokens(const TransferArguments& options, Action& action) {
    if (!options.value.empty() || (options.token.amount.empty() && options.token.item.empty()))
        return refuse_option(
            "with --token, give --amount as wallets show it, such as 12.5, or --item for an "
            "ERC-721, and no --value");
    if (options.load || options.is_stamped || !options.asset.empty())
        return refuse_option("--token does not work with --load, --stamp or --money-of");
    const auto key = TRY(read_account_key(options.key));
    const auto client = connect_to(options.endpoints, options.key);
    if (const auto to = crypto::typed_address(options.to)) warn_of_public_key(*client, *to);
    return run_token_transfer(options.token, route_of(options, key), action);
}

/// The public development accounts have money only on development ledgers.
Status check_development_money(const std::vector<std::string>& endpoints) {
    const auto client = connect_to(endpoints);
    const auto price = fetch_quantity(*client, "eth_gasPrice");
    const auto balance = fetch_balance(*client, development_accounts().front().address);
    if (!price || !balance || price->is_zero() || !balance->is_zero()) return {};
    return fail(errc::rpc_refused,
                "--load without --key uses the public development accounts, and these have no "
                "money on this ledger: give --key");
}

/// A signal handler can reach only a global.
volatile std::sig_atomic_t is_load_interrupted = 0;

Result<ExitCode> run_load(TransferArguments options) {
    options.settings.endpoints = options.endpoints;
    if (options.key.empty()) {
        TRY(check_development_money(options.endpoints));
        for (const DevelopmentAccount& account : development_accounts())
            options.settings.keys.push_back(account.key);
    } else {
        options.settings.keys.push_back(TRY(read_account_key(options.key)));
    }
    Load load(options.settings);
    load.start();
    uint64_t before = 0;
    // After the first signal, the report is still printed. A second one ends the command at once.
    std::signal(SIGINT, [](int signal) {
        is_load_interrupted = 1;
        std::signal(signal, SIG_DFL);
    });
    for (uint64_t second = 0; second < options.seconds && is_load_interrupted == 0; ++second) {
        std::this_thread::sleep_for(std::chrono::seconds(1));
        const uint64_t now = load.acknowledged();
        if (!options.json) print_err("{:>4} s  {:>7} per second\n", second + 1, now - before);
        before = now;
    }
    const LoadReport done = load.finish();
    const uint64_t rate =
        done.seconds > 0
            ? static_cast<uint64_t>(static_cast<double>(done.acknowledged) / done.seconds)
            : 0;
    if (options.json)
        print_json(boost::json::object{{"sent", done.sent},
                                       {"acknowledged", done.acknowledged},
                                       {"unacknowledged", done.unacknowledged},
                                       {"seconds", done.seconds},
                                       {"per_second", rate},
                                       {"silence_max_ms", done.silence_max_ms},
                                       {"latency_p50_ms", done.latency_p50_ms},
                                       {"latency_p99_ms", done.latency_p99_ms},
                                       {"switches", done.switches},
                                       {"last_error", done.last_error}});
    else
        print_out(
            "{} acknowledged in {:.1f} s ({} per second), {} not acknowledged; longest silence {} "
            "ms; 50 % within {} ms, 99 % within {} ms\n",
            done.acknowledged, done.seconds, rate, done.unacknowledged, done.silence_max_ms,
            done.latency_p50_ms, done.latency_p99_ms);
    if (done.acknowledged == 0 && !done.last_error.empty())
        print_err("holdfast: nothing was acknowledged; last error: {}\n", done.last_error);
    return done.unacknowledged == 0 && done.acknowledged > 0 ? ExitCode::ok : ExitCode::failed;
}

Result<ExitCode> transfer(const TransferArguments& options, Action& action) {
    if (options.has_token) return transfer_tokens(options, action);
    return options.load ? run_load(options) : transfer_once(options, action);
}

}  // namespace

void add_transfer_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<TransferArguments>();
    options->ledgers = ledgers_in_environment();
    const auto check = [options](CLI::App& given) {
        options->endpoints = endpoints_of(options->connection);
        options->has_token = given.count("--token") > 0;
        const bool is_offline = given.count("--signer") > 0;
        if (is_offline && (options->load || options->has_token || !options->asset.empty() ||
                           options->is_stamped || parse_remote_address(options->to)))
            throw CLI::ValidationError(
                "--signer", "only a plain payment within one ledger can be signed offline");
        if (options->load && given.count("--reference") > 0)
            throw CLI::ValidationError("--reference", "it does not work with --load");
        if (options->load) return;
        if (options->to.empty()) throw CLI::RequiredError("--to");
        if (options->key.empty() && !is_offline) throw CLI::RequiredError("--key");
        if (!options->has_token && options->value.empty()) throw CLI::RequiredError("--value");
    };
    CliCommand(app, "transfer", "Send money or tokens, and wait for the receipt")
        .sends(chosen, options, transfer, check)
        .rpc_or_cluster(options->connection)
        .option("--to", options->to, "Receiving account, or LEDGER:ACCOUNT on another ledger")
        .option("--ledger", options->ledgers,
                "Node of another ledger, as NAME=HOST:PORT; may be repeated (default: "
                "HOLDFAST_LEDGERS)",
                opt::comma_list)
        .option("--money-of", options->asset,
                "Name of the ledger whose money to send (default: the payer's own)")
        .option("--relayed,--carried", options->is_relayed,
                "To another ledger: only start the payment, and let nodes relay it")
        .option("--within", options->within_s,
                "To another ledger: seconds until an incomplete payment is returned",
                opt::shows_default)
        .option("--value", options->value, "Amount in wei, or for example 1.5ether or 20gwei")
        .key_or_signer(options->key, "the payer", true)
        .option("--stamp", options->is_stamped,
                "Pay with work if the payer's quota of gas is used up")
        .wait_ms(options->wait_ms)
        .option("--load", options->load, "Send many transfers for some time, and measure them")
        .option("--seconds", options->seconds, "With --load: duration in seconds",
                opt::shows_default)
        .option("--window", options->settings.window,
                "With --load: transfers in flight for each account", opt::shows_default,
                CLI::Range(1, 500))
        .with(add_token_options, options->token)
        .option("--unchecked", options->is_unchecked,
                "To another ledger, or with --money-of: pay although the money cannot arrive "
                "now, or would be lost",
                opt::excludes("--token"))
        .json(options->json, "Print the receipt or the measurements as JSON");
}

}  // namespace holdfast::app
