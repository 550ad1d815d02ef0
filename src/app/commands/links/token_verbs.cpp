// holdfast link balance and withdraw: what an account has on each ledger, and how it gets a token
// out of the links contract.
#include <fmt/format.h>

#include "app/commands/links/link_decisions.h"
#include "app/commands/links/token_commands.h"
#include "app/config/keys.h"
#include "app/config/print.h"
#include "app/links/token_holdings.h"
#include "app/links/token_ledger.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct HoldingArguments {
    LinkArguments link;
    std::string asset;
    uint64_t newest = 1'000;
};

/// Other issuers have their own ways to redeem an asset.
bool can_withdraw(const KnownAsset& asset) {
    return !asset.issued || asset.issued->issuer == token_link::address();
}

void print_token_holding(const TokenHolding& holding, const std::string& on,
                         const LedgerNames& names) {
    print_out("{:<16} {} {}\n", on, asset_text(holding.asset, holding.amount, names),
              holding.contract ? "at " + crypto::with_checksum(*holding.contract)
                               : "in the links contract");
    if (!holding.contract && can_withdraw(holding.asset))
        print_out("{:<16}   holdfast link withdraw {} {} --key KEY\n", "", on,
                  to_hex0x(holding.asset.name.view()));
}

json::array token_holdings_json(const TokenHoldings& holdings) {
    json::array all;
    for (const TokenHolding& holding : holdings.all) {
        json::object one{{"token", asset_json(holding.asset)},
                         {"amount", holding.amount.to_decimal()},
                         {"contract", nullptr}};
        if (holding.contract) one["contract"] = to_hex0x(holding.contract->view());
        all.push_back(std::move(one));
    }
    return all;
}

// In JSON, each row is about money. So the tokens are inside that of the ledger's own.
Result<ExitCode> show_link_balances(const HoldingArguments& options) {
    const auto account = TRY(crypto::typed_address(options.link.account));
    const auto reached = TRY(connect_some(options.link));
    const LinkedNodes& nodes = reached.nodes;
    json::array all;
    for (const auto& here : nodes) {
        const auto tokens = TRY(fetch_token_holdings(*here, nodes, account, options.newest));
        const bool has_all = tokens.list_size_max <= options.newest;
        for (const auto& home : nodes) {
            const bool is_own = here == home;
            const auto amount = TRY(is_own ? fetch_balance(here->client(), account)
                                           : here->balance(home->ledger(), account));
            json::object row{
                {"on", here->name()}, {"moneyOf", home->name()}, {"amount", amount.to_decimal()}};
            if (is_own && (!tokens.all.empty() || !has_all))
                row.insert({{"tokens", token_holdings_json(tokens)}, {"allTokens", has_all}});
            all.push_back(std::move(row));
            if (!options.link.json && (is_own || !amount.is_zero()))
                print_out("{:<16} {} of {}'s money\n", here->name(), amount_text(amount),
                          home->name());
        }
        if (options.link.json) continue;
        for (const TokenHolding& holding : tokens.all)
            print_token_holding(holding, here->name(), ledger_names(nodes));
        if (!has_all)
            print_out("{:<16} older tokens may be missing: give --newest {}\n", here->name(),
                      tokens.list_size_max);
    }
    if (options.link.json) print_json(all);
    TRY(reached.check_all(
        "the account may have more than is shown. To see only the other ledgers, name only those "
        "with --ledger"));
    return ExitCode::ok;
}

void print_token_step(const std::string& line) {
    print_out("{}\n", line);
    std::fflush(stdout);
}

Result<token_link::Token> token_to_withdraw(const LinkedNodes& nodes, const Hash32& name) {
    const KnownAsset asset = TRY(find_asset(nodes, name));
    if (asset.token) return *asset.token;
    if (!asset.issued) return token_link::Token{.home = name};  // money needs no other field
    if (!can_withdraw(asset))
        return fail(errc::link_argument, "this asset is no token: only its issuer redeems it, " +
                                             crypto::with_checksum(asset.issued->issuer));
    return fail(errc::ledger_unnamed, "these ledgers do not know the token: give --ledger for " +
                                          to_hex0x(asset.issued->home.view()));
}

Result<Hash32> typed_asset_name(const LinkedNodes& nodes, const std::string& text) {
    if (const auto name = fixed_from_hex<Hash32>(text)) return *name;
    if (const auto home = linked_node_named(nodes, text)) return (*home)->money();
    return fail(errc::link_argument,
                "give the asset as `holdfast link balance` prints it, 0x and 64 hexadecimal "
                "digits, or a ledger's name for its money");
}

Result<ExitCode> withdraw_token(const HoldingArguments& options) {
    const auto key = TRY(read_account_key(options.link.key));
    Address owner = account_of(key);
    if (!options.link.account.empty()) owner = TRY(crypto::typed_address(options.link.account));
    const auto reached = TRY(connect_some(options.link));
    const LinkedNodes& nodes = reached.nodes;
    for (const std::string& name : {options.link.here, options.asset})
        if (std::ranges::count(reached.unreached, name) != 0)
            TRY(reached.check_all("nothing was withdrawn"));
    LinkedNode* node = TRY(linked_node_named(nodes, options.link.here));
    const Hash32 asset = TRY(typed_asset_name(nodes, options.asset));
    auto token = TRY(token_to_withdraw(nodes, asset));
    TokenLedger here = TRY(TokenLedger::open(*node, {key, options.link.wait_ms, print_token_step}));
    TRY(here.await_pending());
    const auto pay_out = [&] {
        return owner == account_of(key) ? here.withdraw(token) : here.deliver(token, owner);
    };
    U256 amount = TRY(pay_out());
    if (amount.is_zero()) amount = TRY(here.read_newest(pay_out));  // the node may be behind
    if (amount.is_zero()) {
        print_out("{}: nothing of this asset waits for {}{}\n", node->name(),
                  crypto::with_checksum(owner),
                  owner == account_of(key) ? "" : " that another key can withdraw");
        return ExitCode::ok;
    }
    token = TRY(token_to_withdraw(nodes, asset));  // money has its names now
    const Address contract = TRY(here.contract_of(token));
    const KnownAsset paid = as_seen_on(node->ledger(), TRY(present_token(nodes, token)));
    print_out("complete: {}{}\n", asset_text(paid, amount, ledger_names(nodes)),
              contract.is_zero() ? "" : " at " + crypto::with_checksum(contract));
    return ExitCode::ok;
}

}  // namespace

Result<ExitCode> cancel_token_transfer(const LinkedNodes& nodes, const chain::Bundle& bundle,
                                       const crypto::AccountKey& key) {
    const std::string coordinator = ledger_text(bundle.coordinator(), ledger_names(nodes));
    LinkedNode* node = TRY(linked_node_named(nodes, coordinator));
    const auto token = TRY(token_to_withdraw(nodes, bundle.moves.front().asset));
    TokenLedger here = TRY(TokenLedger::open(*node, {.key = key, .on_step = print_token_step}));
    TRY(here.cancel(bundle));
    TRY(here.deliver(token, account_of(key)));
    return ExitCode::ok;
}

void add_token_verbs(CLI::App& link, Run& chosen) {
    constexpr int newest_max = 1'000'000;
    auto options = std::make_shared<HoldingArguments>();
    CliCommand(link, "balance", "Show what an account has on each ledger")
        .runs(chosen, options, show_link_balances)
        .with(add_ledgers_option, options->link)
        .option("account", options->link.account, "Address of the account", opt::required)
        .option("--newest", options->newest, "Assets to examine of each list of a ledger",
                opt::shows_default, CLI::Range(1, newest_max))
        .json(options->link.json);
    CliCommand(link, "withdraw", "Turn a balance in the links contract into its token")
        .runs(chosen, options, withdraw_token)
        .with(add_ledgers_option, options->link)
        .option("here", options->link.here, "Name of the ledger with the balance", opt::required)
        .option("asset", options->asset,
                "As `link balance` prints it, 0x...; or a ledger's name, for its money",
                opt::required)
        .key(options->link.key, "the account that pays the fees", opt::required)
        .option("--for", options->link.account,
                "Deliver what was sent to this account (default: that of the key)")
        .wait_ms(options->link.wait_ms);
}

}  // namespace holdfast::app
