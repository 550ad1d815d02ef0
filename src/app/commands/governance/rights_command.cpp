// holdfast rights: roles for sending, deploying and reading, quotas of gas, and stamps that extend
// a quota.
#include <memory>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/client/connection.h"
#include "app/client/rights_client.h"
#include "app/commands/verbs.h"
#include "app/config/keys.h"
#include "app/proposals/at_once.h"
#include "app/proposals/drafts.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct RightsArguments {
    Connection connection;
    std::string account, key;
    std::vector<std::string> roles, administrators;
    TypedApprovals vote;
    ledger::Quota quota;
    std::optional<uint64_t> nonce;
    uint64_t gas = 0, wait_ms = 30'000;
    bool json = false;
};

std::string quota_text(const ledger::Quota& quota) {
    if (quota.gas == 0) return "no limit for gas";
    return fmt::format(
        "each account may use {} gas in {} s, {}", quota.gas, quota.period_s,
        quota.hashes_per_gas == 0
            ? "and stamps do not extend this"
            : fmt::format("or more with a stamp of {} hashes for each gas", quota.hashes_per_gas));
}

json::object rules_json(const RightsSettings& in_force) {
    return {{"demanded", json::value_from(names_of(in_force.rules.demanded))},
            {"gas", in_force.rules.quota.gas},
            {"periodSeconds", in_force.rules.quota.period_s},
            {"hashesPerGas", in_force.rules.quota.hashes_per_gas},
            {"administrators", in_force.administrators},
            {"decision", in_force.decision}};
}

Result<ExitCode> list(const RightsArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto in_force = TRY(fetch_rights(*client));
    const auto holders = TRY(fetch_holders(*client, in_force.listed));
    if (!options.json) {
        const std::string demanded =
            fmt::format("{}", fmt::join(names_of(in_force.rules.demanded), ", "));
        print_out(
            "demanded roles: {}\n"
            "{}\n",
            demanded.empty() ? "none" : demanded, quota_text(in_force.rules.quota));
    }
    json::array all;
    for (const RightsHolder& one : holders) {
        if (one.roles == 0 && one.own_gas == 0) continue;
        const auto names = names_of(one.roles);
        if (!options.json)
            print_out("{}  {}{}\n", crypto::with_checksum(one.account), fmt::join(names, ", "),
                      one.own_gas == 0 ? "" : fmt::format("  {} gas", one.own_gas));
        all.push_back(json::object{{"account", to_hex0x(one.account.view())},
                                   {"roles", json::value_from(names)},
                                   {"gas", one.own_gas}});
    }
    if (!options.json) return ExitCode::ok;
    json::object out = rules_json(in_force);
    out["holders"] = std::move(all);
    return print_json(out);
}

/// Calls `afterwards` with the settings from before the transaction, unless it is a repeat.
Result<ExitCode> send(const RightsArguments& options, Action& action, const Bytes& call,
                      void (*afterwards)(const RightsSettings&) = nullptr) {
    const Signer signer = TRY(action.signer(options.key));
    const auto client = connect_to(endpoints_of(options.connection), options.key);
    std::optional<RightsSettings> in_force;
    const Step step{.to = ledger::rights_address(),
                    .data = call,
                    .wait_ms = options.wait_ms,
                    .before = [&](Step&) -> Status {
                        in_force = TRY(fetch_rights(*client));
                        return {};
                    }};
    const auto done = TRY(action.send(*client, signer, step));
    if (options.json)
        print_json(done.to_json());
    else
        print_out("done, in block {}\n", done.height());
    if (afterwards != nullptr && in_force) afterwards(*in_force);
    return ExitCode::ok;
}

template <Bytes (*Encode)(const Address&, ledger::Roles)>
Result<ExitCode> change_roles(const RightsArguments& options, Action& action) {
    const auto account = TRY(crypto::typed_address(options.account));
    return send(options, action, Encode(account, TRY(typed_roles(options.roles))));
}

Result<ExitCode> demand(const RightsArguments& options, Action& action) {
    const bool is_none = options.roles == std::vector<std::string>{"none"};
    const auto roles = TRY(is_none ? Result<ledger::Roles>(0) : typed_roles(options.roles));
    if ((roles & ledger::administrator_role) != 0)
        return fail(errc::rights_argument,
                    "only deployer, sender and reader can be demanded: to grant roles, an "
                    "account always needs administrator");
    return send(options, action, ledger::encode_demand(roles));
}

/// If gas is free, new accounts cost nothing, and each has its own quota.
void warn_of_new_accounts(const RightsSettings& in_force) {
    if ((in_force.rules.demanded & ledger::sender_role) == 0)
        print_err(
            "new accounts cost nothing, and each has this quota. To stop that, let only "
            "accounts with a role send: holdfast rights demand {}\n",
            fmt::join(names_of(in_force.rules.demanded | ledger::sender_role), " "));
}

Result<ExitCode> limit(const RightsArguments& options, Action& action) {
    if (options.account.empty())
        return send(options, action, ledger::encode_limit(options.quota),
                    options.quota.gas == 0 ? nullptr : &warn_of_new_accounts);
    const auto account = TRY(crypto::typed_address(options.account));
    return send(options, action, ledger::encode_allow(account, options.quota.gas));
}

/// Each operator signs an approval, and one of them sends all.
Result<ExitCode> appoint(const RightsArguments& options, Action& action) {
    const auto account = TRY(crypto::typed_address(options.account));
    const auto client =
        TRY(connect_ledger(endpoints_of(options.connection), options.vote.keys.front()));
    const VoteAtOnce vote{
        .contract = ledger::rights_address(),
        .is_same = same_but_approvals(ledger::encode_appoint(0, account, {}), {0}),
        .draft = [&]() -> Result<Subject> { return draft_administrator(client, account); }};
    const auto print = [](const LedgerClient&, const Executed& done) {
        print_out("done, in block {}\n", done.height());
    };
    TRY(decide_at_once(action, {client}, vote, options.vote, errc::rights_argument, print));
    return ExitCode::ok;
}

Result<ExitCode> stamp(const RightsArguments& options) {
    const auto account = TRY(crypto::typed_address(options.account));
    const auto client = connect_to(endpoints_of(options.connection));
    const auto chain_id = TRY(fetch_number(*client, "eth_chainId"));
    const auto nonce = TRY(options.nonce ? Result<uint64_t>(*options.nonce)
                                         : fetch_nonce(*client, account, "pending"));
    const auto entry = TRY(make_stamp(
        *client, {.chain_id = chain_id, .sender = account, .nonce = nonce}, options.gas));
    const json::object shown{
        {"address", to_hex0x(entry.address.view())},
        {"storageKeys", json::array{to_hex0x(entry.storage_keys.front().view())}}};
    return print_json(
        json::object{{"nonce", nonce}, {"gas", options.gas}, {"accessList", json::array{shown}}});
}

/// Prints an account for the genesis of a new ledger.
Result<ExitCode> print_alloc(const RightsArguments& options) {
    std::set<Address> administrators;
    for (const std::string& typed : options.administrators) {
        const auto account = TRY(crypto::typed_address(typed));
        administrators.insert(account);
    }
    const chain::GenesisAccount contract =
        ledger::first_rights({administrators.begin(), administrators.end()},
                             ledger::sender_role | ledger::deployer_role);
    json::object storage;
    for (const auto& [key, value] : contract.storage)
        storage[to_hex0x(key.view())] = to_hex0x(value.view());
    const json::object account{{"balance", "0"},
                               {"nonce", contract.nonce},
                               {"code", to_hex0x(contract.code)},
                               {"storage", std::move(storage)}};
    json::object alloc;
    alloc[to_hex0x(ledger::rights_address().view())] = account;
    return print_json(alloc);
}

}  // namespace

void add_rights_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<RightsArguments>();
    CliCommand command(app, "rights", "Control who may send, deploy and read");
    using Act = Result<ExitCode> (*)(const RightsArguments&);
    const auto verb = [&](const char* name, const char* about, Act act) {
        return command.verb(name, about).runs(chosen, options, act).rpc(options->connection);
    };
    using Sends = Result<ExitCode> (*)(const RightsArguments&, Action&);
    const auto sending_verb = [&](const char* name, const char* about, Sends act) {
        return command.verb(name, about).sends(chosen, options, act).rpc(options->connection);
    };
    const auto administrator_verb = [&](const char* name, const char* about, Sends act) {
        return sending_verb(name, about, act)
            .key_or_signer(options->key, "an administrator")
            .wait_ms(options->wait_ms)
            .json(options->json);
    };
    constexpr const char* account_help = "Address of the account";
    constexpr const char* roles_help = "One or more of administrator, deployer, sender, reader";
    verb("list", "List demanded roles, the quota, and role holders", list).json(options->json);
    administrator_verb("grant", "Grant roles to an account", change_roles<ledger::encode_grant>)
        .option("account", options->account, account_help, opt::required)
        .option("roles", options->roles, roles_help, opt::required);
    administrator_verb("revoke", "Revoke roles of an account", change_roles<ledger::encode_revoke>)
        .option("account", options->account, account_help, opt::required)
        .option("roles", options->roles, roles_help, opt::required);
    administrator_verb("demand", "Demand roles: without them, accounts are refused", demand)
        .option("roles", options->roles,
                "One or more of deployer, sender, reader; or none, to demand no role",
                opt::required);
    administrator_verb("limit", "Limit the gas that accounts may use", limit)
        .option("--gas", options->quota.gas, "Gas in each period; 0: no limit", opt::required)
        .option("--period", options->quota.period_s, "Length of a period, in seconds")
        .option("--hashes", options->quota.hashes_per_gas,
                "Hashes that a stamp needs for each gas above the limit (default: 0, no stamps)")
        .option("--account", options->account,
                "Set only the limit of this account; --gas 0: the same as for all");
    sending_verb("appoint", "Appoint an administrator, as operators", appoint)
        .option("account", options->account, account_help, opt::required)
        .approvals(options->vote)
        .wait_ms(options->vote.wait_ms);
    command.verb("alloc", "Print an account for `alloc` of a new genesis")
        .runs(chosen, options, print_alloc)
        .option("administrators", options->administrators,
                "Administrators of the new ledger, which will demand roles from the start",
                opt::required);
    verb("stamp", "Create a stamp for a transaction above the quota", stamp)
        .option("account", options->account, account_help, opt::required)
        .option("--gas", options->gas, "Highest gas limit of the transaction", opt::required)
        .option("--nonce", options->nonce, "Nonce of the transaction (default: the next one)");
}

}  // namespace holdfast::app
