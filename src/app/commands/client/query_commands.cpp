// holdfast balance, transaction, peers, faults, leader: each asks a running node one thing.
#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/fetch_status.h"
#include "app/client/sender.h"
#include "app/commands/verbs.h"
#include "app/config/keys.h"
#include "base/time.h"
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

/// holdfast_transactionFate.
struct TransactionStatus {
    struct Reason {
        std::string code, message;
        void read(Fields& fields) { fields("code", code)("message", message); }
    };
    std::string status;
    std::optional<Height> block, history_from;
    bool is_final = false;
    std::optional<Reason> dropped_because;
    void read(Fields& fields) {
        fields("status", status).quantity("blockNumber", block).if_present("final", is_final);
        fields.quantity("historyFrom", history_from)("reason", dropped_because);
    }
};

/// One of holdfast_peers.
struct PeerResponse {
    NodeId id;
    std::string endpoint, last_error;
    bool is_connected = false;
    void read(Fields& fields) {
        fields("id", id)("endpoint", endpoint)("connected", is_connected)("lastError", last_error);
    }
};

/// holdfast_faults.
struct FaultsResponse {
    struct Member {
        NodeId id;
        std::optional<Height> silent_since;
        uint64_t lies = 0;
        void read(Fields& fields) { fields("id", id)("silentSince", silent_since)("lies", lies); }
    };
    struct Report {
        NodeId id;
        std::string condition;
        Height block;
        WallMillis time_ms = 0;
        void read(Fields& fields) {
            fields("id", id)("condition", condition)("block", block)("timeMs", time_ms);
        }
    };
    std::vector<Member> members;
    std::vector<Report> reports;
    void read(Fields& fields) { fields("members", members)("reports", reports); }
};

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
    const auto response = client->call("holdfast_transactionFate", {to_hex0x(hash->view())});
    const auto found =
        TRY(decode_response<TransactionStatus>("holdfast_transactionFate", response));
    if (options.json) {
        print_json(*response);
    } else if (found.block && found.status == "pruned") {
        print_out("in block {}, which this node has deleted: another may know if it succeeded\n",
                  *found.block);
    } else if (found.block) {
        print_out("{} in block {}{}\n", found.status, *found.block,
                  found.is_final ? ", final" : "; not final yet, so it can still be reverted");
    } else if (found.status == "pending") {
        print_out("pending: accepted, but not in a block yet\n");
    } else if (client->is_outdated()) {
        print_out("unknown to {}, which is cut off or behind: ask another node\n", client->url());
    } else if (const auto& reason = found.dropped_because) {
        print_out("dropped: {} ({})\n", reason->message, reason->code);
    } else if (found.history_from) {
        print_out("unknown to {}, whose history begins at block {}: ask another node\n",
                  client->url(), *found.history_from);
    } else {
        print_out("unknown to {}: it was never sent there, or the node has forgotten it\n",
                  client->url());
    }
    return found.status == "executed" && found.is_final ? ExitCode::ok : ExitCode::failed;
}

Result<ExitCode> peers(const QueryArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    if (options.json) return print_json(TRY(client->call("holdfast_peers")));
    const auto all = TRY(client->fetch<std::vector<PeerResponse>>("holdfast_peers"));
    if (all.empty()) print_out("{} has no peers\n", client->url());
    for (const PeerResponse& one : all)
        print_out("node {:<4} {:<24} {}\n", one.id.value, one.endpoint,
                  one.is_connected ? "connected" : "away: " + one.last_error);
    return ExitCode::ok;
}

Result<ExitCode> faults(const QueryArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    if (options.json) return print_json(TRY(client->call("holdfast_faults")));
    const auto found = TRY(client->fetch<FaultsResponse>("holdfast_faults"));
    bool is_any = !found.reports.empty();
    for (const FaultsResponse::Member& one : found.members) {
        if (one.silent_since)
            print_out("open    member {} has been silent since block {}, as a quorum reported\n",
                      one.id, *one.silent_since);
        if (one.lies != 0) print_out("proven  member {} has lied in {} views\n", one.id, one.lies);
        is_any = is_any || one.silent_since || one.lies != 0;
    }
    for (const FaultsResponse::Report& one : found.reports)
        print_out("{}  member {} {} (block {})\n", utc_text(one.time_ms), one.id,
                  one.condition == "silent" ? "is silent" : "is back", one.block);
    if (!is_any) print_out("no faults have been reported to the ledger\n");
    return ExitCode::ok;
}

Result<ExitCode> leader(const QueryArguments& options) {
    const auto client = TRY(connect_to(options.operators));
    if (options.to != 0)
        TRY(client->call("holdfast_transferLeadership", {U256(options.to).to_hex_quantity()}));
    const auto status = TRY(fetch_whole_status(*client));
    const std::optional<NodeId> id = status.facts ? status.facts->agreement.leader : std::nullopt;
    if (options.json)
        return print_json(json::object{{"leader", id ? json::value(id->value) : json::value()}});
    const std::string name = id ? fmt::format("node {}", *id) : "no node";
    if (options.to != 0 && id != NodeId(options.to))
        print_out("asked node {} to lead; currently {} leads\n", options.to, name);
    else
        print_out("{} leads\n", name);
    return ExitCode::ok;
}

}  // namespace

void add_query_commands(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<QueryArguments>();
    const auto query = [&](const char* name, const char* summary,
                           Result<ExitCode> (*act)(const QueryArguments&)) {
        return CliCommand(app, name, summary).runs(chosen, options, act).json(options->json);
    };
    query("balance", "Show the balance of accounts", balance)
        .option("account", options->accounts, "Addresses, or dev:0 to dev:9", opt::required)
        .rpc(options->connection);
    query("transaction", "Show what happened to a transaction", transaction)
        .option("hash", options->transaction, "Hash of the transaction", opt::required)
        .rpc(options->connection);
    query("peers", "List the peers of a node", peers).rpc(options->connection);
    query("faults", "List members that were reported for faults", faults).rpc(options->connection);
    query("leader", "Show the leader, or transfer the leadership", leader)
        .option("--to", options->to, "Id of the member that should lead (only raft, paxos)")
        .operator_listener(options->operators);
}

}  // namespace holdfast::app
