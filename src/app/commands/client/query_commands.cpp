// holdfast balance, transaction, peers, faults, leader: each asks a running node one thing.
#include <memory>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/json_at.h"
#include "app/client/sender.h"
#include "app/commands/verbs.h"
#include "app/config/keys.h"
#include "base/utc.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct QueryArguments {
    Connection connection;
    OperatorConnection operators;
    std::vector<std::string> accounts;
    std::string transaction;
    uint64_t to = 0;
    bool json = false;
};

std::string field_text(const json::value& value, const char* path) {
    const json::value* at = field_at(value, path);
    if (at == nullptr || at->is_null()) return {};
    return at->is_string() ? std::string(at->get_string()) : json::serialize(*at);
}

/// An address, or dev:0 to dev:9.
Result<Address> account_from(const std::string& text) {
    if (!text.starts_with("dev:")) return crypto::typed_address(text);
    return account_of(TRY(read_account_key(text)));
}

Result<ExitCode> balance(const QueryArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    json::array list;
    for (const std::string& text : options.accounts) {
        const auto account = TRY(account_from(text));
        const std::string address = to_hex0x(account.view());
        const auto wei = TRY(fetch_balance(*client, account));
        const auto sent =
            TRY(fetch_number(*client, "eth_getTransactionCount", {address, "latest"}));
        const auto next =
            TRY(fetch_number(*client, "eth_getTransactionCount", {address, "pending"}));
        const uint64_t waiting = next > sent ? next - sent : 0;
        if (!options.json)
            print_out("{}  {}{}\n", crypto::with_checksum(account), amount_text(wei),
                      waiting == 0 ? "" : fmt::format("  ({} transactions pending)", waiting));
        list.push_back(json::object{{"account", crypto::with_checksum(account)},
                                    {"balance", wei.to_decimal()},
                                    {"transactions", sent},
                                    {"waiting", waiting}});
    }
    if (options.json) print_json(list);
    return ExitCode::ok;
}

/// Exit code 0 once it is executed and final.
Result<ExitCode> transaction(const QueryArguments& options) {
    const auto hash = fixed_from_hex<Hash32>(options.transaction);
    if (!hash)
        return refuse_option(options.transaction +
                             " is not the hash of a transaction: use 0x and 64 hexadecimal digits");
    const auto client = connect_to(endpoints_of(options.connection));
    const auto reported = TRY(client->call("holdfast_transactionFate", {to_hex0x(hash->view())}));
    const std::string status = field_text(reported, "/status");
    const bool is_final = field_text(reported, "/final") == "true";
    const auto number_at = [&](const char* path) {
        return U256::parse(field_text(reported, path)).value_or(U256{}).to_decimal();
    };
    if (options.json) {
        print_json(reported);
    } else if (status == "pruned") {
        print_out("in block {}, which this node has deleted: another may know if it succeeded\n",
                  number_at("/blockNumber"));
    } else if (!field_text(reported, "/blockNumber").empty()) {
        print_out("{} in block {}{}\n", status, number_at("/blockNumber"),
                  is_final ? ", final" : "; not final yet, so it can still be reverted");
    } else if (status == "pending") {
        print_out("pending: accepted, but not in a block yet\n");
    } else if (client->is_outdated()) {
        print_out("unknown to {}, which is cut off or behind: ask another node\n", client->url());
    } else if (status == "dropped") {
        print_out("dropped: {}\n", field_text(reported, "/reason"));
    } else if (!field_text(reported, "/historyFrom").empty()) {
        print_out("unknown to {}, whose history begins at block {}: ask another node\n",
                  client->url(), number_at("/historyFrom"));
    } else {
        print_out("unknown to {}: it was never sent there, or the node has forgotten it\n",
                  client->url());
    }
    return status == "executed" && is_final ? ExitCode::ok : ExitCode::failed;
}

Result<ExitCode> peers(const QueryArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto response = TRY(client->call("holdfast_peers"));
    if (options.json || !response.is_array()) return print_json(response);
    if (response.get_array().empty()) print_out("{} has no peers\n", client->url());
    for (const json::value& one : response.get_array()) {
        const bool connected = field_text(one, "/connected") == "true";
        print_out("node {:<4} {:<24} {}\n", field_text(one, "/id"), field_text(one, "/endpoint"),
                  connected ? "connected" : "away: " + field_text(one, "/lastError"));
    }
    return ExitCode::ok;
}

Result<ExitCode> faults(const QueryArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto response = TRY(client->call("holdfast_faults"));
    const json::value* members = field_at(response, "/members");
    const json::value* reports = field_at(response, "/reports");
    if (options.json || members == nullptr || reports == nullptr) return print_json(response);
    bool is_any = false;
    for (const json::value& one : members->as_array()) {
        const std::string since = field_text(one, "/silentSince"), lies = field_text(one, "/lies");
        if (!since.empty() && since != "null")
            print_out("open    member {} has been silent since block {}, as a quorum reported\n",
                      field_text(one, "/id"), since);
        if (lies != "0")
            print_out("proven  member {} has lied in {} views\n", field_text(one, "/id"), lies);
        is_any = is_any || lies != "0";
    }
    for (const json::value& one : reports->as_array()) {
        is_any = true;
        print_out("{}  member {} {} (block {})\n",
                  utc_text(one.at("timeMs").to_number<WallMillis>()), field_text(one, "/id"),
                  field_text(one, "/condition") == "silent" ? "is silent" : "is back",
                  field_text(one, "/block"));
    }
    if (!is_any) print_out("no faults have been reported to the ledger\n");
    return ExitCode::ok;
}

Result<ExitCode> leader(const QueryArguments& options) {
    const auto client = TRY(connect_to(options.operators));
    if (options.to != 0)
        TRY(client->call("holdfast_transferLeadership", {U256(options.to).to_hex_quantity()}));
    const auto status = TRY(client->call("holdfast_status"));
    const std::string id = field_text(status, "/agreement/leader");
    if (options.json)
        print_json(
            json::object{{"leader", id.empty() ? json::value() : json::value(std::stoull(id))}});
    else if (options.to != 0 && id != std::to_string(options.to))
        print_out("asked node {} to lead; currently {} leads\n", options.to,
                  id.empty() ? "no node" : "node " + id);
    else
        print_out("{} leads\n", id.empty() ? "no node" : "node " + id);
    return ExitCode::ok;
}

}  // namespace

void add_query_commands(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<QueryArguments>();
    const auto command = [&](const char* name, const char* description,
                             Result<ExitCode> (*act)(const QueryArguments&)) {
        CLI::App* made = app.add_subcommand(name, description);
        made->add_flag("--json", options->json, "Print JSON");
        on_verb(*made, chosen, options, act);
        return made;
    };
    CLI::App* balance_command = command("balance", "Show the balance of accounts", balance);
    balance_command->add_option("account", options->accounts, "Addresses, or dev:0 to dev:9")
        ->required();
    add_rpc_option(*balance_command, options->connection);
    balance_command = command("transaction", "Show what happened to a transaction", transaction);
    balance_command->add_option("hash", options->transaction, "Hash of the transaction")
        ->required();
    add_rpc_option(*balance_command, options->connection);
    add_rpc_option(*command("peers", "List the peers of a node", peers), options->connection);
    add_rpc_option(*command("faults", "List members that were reported for faults", faults),
                   options->connection);
    balance_command = command("leader", "Show the leader, or transfer the leadership", leader);
    balance_command->add_option("--to", options->to,
                                "Id of the member that should lead (only raft, paxos)");
    add_operator_options(*balance_command, options->operators);
}

}  // namespace holdfast::app
