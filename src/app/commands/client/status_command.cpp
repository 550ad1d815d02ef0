// holdfast status: shows the state of running nodes in a table.
#include <map>
#include <memory>
#include <thread>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/fetch_status.h"
#include "app/client/json_at.h"
#include "app/client/parameters_client.h"
#include "app/commands/doctor/status_texts.h"
#include "app/commands/governance/can_stop.h"
#include "app/commands/verbs.h"
#include "base/utc.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;
constexpr uint64_t status_timeout_ms = 3'000;

/// A field by its path, as text: numbers may be JSON numbers or hexadecimal quantities.
std::string field(const json::value& value, std::string_view path) {
    const json::value* at = field_at(value, path);
    if (at == nullptr || at->is_null()) return "-";
    if (const json::string* text = at->if_string()) {
        const auto number =
            text->starts_with("0x") && text->size() <= 18 ? U256::parse(*text) : std::nullopt;
        return number ? number->to_decimal() : std::string(*text);
    }
    return json::serialize(*at);
}

struct PolledNode {
    std::string endpoint;
    Result<json::value> status;
    std::string parameters;      ///< that votes have changed, or will change; a line for each
    json::value proposals = {};  ///< null: not known
};

/// Prints only problems of the archive.
void print_archive(const std::string& endpoint, const json::value& status) {
    const auto number = [&status](const std::string& name) {
        return U256::parse(field(status, "/archive/" + name)).value_or(U256{}).low64();
    };
    if (number("outOfReach") != 0)
        print_out("{} cannot read {} ranges of old blocks: too many of their pieces are missing\n",
                  endpoint, number("outOfReach"));
    if (number("atRisk") != 0)
        print_out("{}: one more lost node could destroy {} ranges of old blocks\n", endpoint,
                  number("atRisk"));
    if (number("heldUpBy") != 0)
        print_out("{} keeps more blocks than configured, until member {} has its pieces of them\n",
                  endpoint, number("heldUpBy"));
}

/// Prints only problems of the API's certificate.
void print_certificate(const std::string& endpoint, const json::value& status) {
    const std::string problem = field(status, "/certificate/trouble");
    if (problem != "-") print_out("{} keeps its old certificate: {}\n", endpoint, problem);
    if (field(status, "/certificate/expiresSoon") == "true")
        print_out("{}: the API's certificate expires in {} seconds\n", endpoint,
                  field(status, "/certificate/secondsLeft"));
}

/// Prints overload and missing members, one a line. Nodes of earlier versions do not report them.
void print_missing(const std::string& endpoint, const json::value& status) {
    if (const json::value* work = field_at(status, "/overloaded");
        work != nullptr && work->is_array()) {
        std::string refused;
        for (const json::value& one : work->get_array())
            refused += (refused.empty() ? "" : ", ") + field(one, "");
        print_out("{} is overloaded, and rejects {}\n", endpoint, refused);
    }
    print_archive(endpoint, status);
    print_certificate(endpoint, status);
    for (const json::value& one : list_at(status, "/missing")) {
        const auto since = U256::parse(field(one, "/sinceMs"));
        const auto until = U256::parse(field(one, "/awayUntil"));
        print_out("{} misses member {} at {}: {} since {}{}\n", endpoint, field(one, "/id"),
                  field(one, "/endpoint"),
                  field(one, "/connected") == "true" ? "connected but silent" : "away",
                  since ? utc_text(since->low64()) : "-",
                  until ? ", announced until " + utc_text(until->low64() * 1000) : "");
    }
}

void print_non_voters(const std::string& endpoint, const json::value& status) {
    for (const json::value& one : list_at(status, "/notVoting"))
        print_out("{}: member {} is {}\n", endpoint, field(one, "/id"), non_voter_text(one));
    if (const std::string source = field(status, "/follows"); source != "-")
        print_out("{} is an observer, and follows node {}\n", endpoint, source);
    if (const std::string observers = observers_text(status); !observers.empty())
        print_out("{}: observer {}\n", endpoint, observers);
}

void print_duties(const PolledNode& polled) {
    if (lacks_pass(*polled.status))
        return print_out(
            "{} shows members and proposals only to readers: add --key, or use --config\n",
            polled.endpoint);
    for (const ListedDecision& one : listed_decisions(polled.proposals))
        print_out("{}: {} waits for {} until {}: {}\n", polled.endpoint, one.name,
                  one.is_waiting ? "the operator of member " + field(*polled.status, "/self")
                                 : "other operators",
                  one.until, one.summary);
}

void print_table(const std::vector<PolledNode>& all) {
    print_out("{:<22} {:<5} {:<9} {:<10} {:>6} {:>7} {:>9} {:>9} {:>9} {:>8}  {}\n", "endpoint",
              "node", "state", "role", "view", "leader", "head", "final", "certified", "pending",
              "trouble");
    std::map<std::string, std::map<std::string, std::string>> hash_at;  // head -> hash -> endpoints
    for (const PolledNode& polled : all) {
        if (!polled.status) {
            print_out("{:<22} {}\n", polled.endpoint, explain(polled.status.error()));
            continue;
        }
        const json::value& status = *polled.status;
        const std::string problem = field(status, "/trouble");
        const std::string note = field(status, "/agreement/note");
        const std::string head = field(status, "/head/number");
        print_out("{:<22} {:<5} {:<9} {:<10} {:>6} {:>7} {:>9} {:>9} {:>9} {:>8}  {}\n",
                  polled.endpoint, field(status, "/self"), field(status, "/state"),
                  field(status, "/agreement/role"), field(status, "/agreement/view"),
                  field(status, "/agreement/leader"), head, field(status, "/agreement/final"),
                  field(status, "/certified"), field(status, "/pool/transactions"),
                  problem != "-" && !problem.empty() ? problem : (note == "-" ? "" : note));
        hash_at[head][field(status, "/head/hash")] += " " + polled.endpoint;
    }
    for (const PolledNode& polled : all) {
        if (!polled.status) continue;
        print_missing(polled.endpoint, *polled.status);
        print_non_voters(polled.endpoint, *polled.status);
        print_duties(polled);
    }
    // All nodes have the same. One that is behind may not know the newest yet.
    const auto newest = std::ranges::max_element(
        all, {}, [](const PolledNode& polled) { return polled.parameters.size(); });
    if (newest != all.end() && !newest->parameters.empty())
        print_out("parameters that were changed by a vote:\n{}", newest->parameters);
    for (const auto& [head, hashes] : hash_at)
        if (hashes.size() > 1)
            print_out("THE NODES DISAGREE about block {}: see docs/operate/repair.md\n", head);
}

bool is_serving(const PolledNode& polled) {
    return polled.status && is_true_at(*polled.status, "/ready");
}

/// A node that abstains or learns can be ready too, but it adds nothing to the quorum.
bool is_voting(const PolledNode& polled) {
    if (!is_serving(polled)) return false;
    constexpr auto voters =
        std::to_array<std::string_view>({"leader", "follower", "validator", "member", "miner"});
    return std::ranges::find(voters, field(*polled.status, "/agreement/role")) != voters.end();
}

struct StatusArguments {
    Connection connection;
    std::string config, key;
    bool json = false, voting = false, ready = false, can_stop = false;
};

PolledNode poll_node(RpcClient& client, const StatusArguments& options) {
    PolledNode polled{.endpoint = client.url(), .status = request_status(client), .parameters = {}};
    if (!polled.status || lacks_pass(*polled.status)) return polled;
    // Older nodes do not have these methods. A probe must not wait for the node's long reads.
    if (!options.voting && !options.ready && !options.can_stop)
        polled.proposals = client.call("holdfast_proposals").value_or(json::value{});
    if (options.json || options.can_stop) return polled;
    if (const auto parameters = client.call("holdfast_parameters"))
        polled.parameters = parameters_text(*parameters, false);
    return polled;
}

json::object polled_json(const PolledNode& polled) {
    json::object entry;
    entry["endpoint"] = polled.endpoint;
    if (polled.status)
        entry["status"] = *polled.status;
    else
        entry["error"] = describe(polled.status.error());
    for (const std::string_view list : {"/proposals", "/olderVotes"})
        if (const json::value* found = field_at(polled.proposals, list))
            entry[list.substr(1)] = *found;
    return entry;
}

using StatusClients = std::vector<std::unique_ptr<RpcClient>>;

/// The named nodes of one ledger count as stopping together.
std::vector<StopVerdict> judge_stops(const StatusClients& clients,
                                     const std::vector<PolledNode>& all,
                                     const StatusArguments& options) {
    std::map<std::string, std::set<NodeId>> stopping;  // by ledger
    for (const PolledNode& polled : all)
        if (polled.status)
            stopping[text_at(*polled.status, "/instance")].emplace(
                number_at(*polled.status, "/self"));
    std::vector<StopVerdict> verdicts;
    for (size_t i = 0; i < all.size(); ++i) {
        if (!all[i].status) {
            verdicts.push_back({.why = describe(all[i].status.error())});
            continue;
        }
        const json::value& status = *all[i].status;
        const std::set<NodeId>& nodes = stopping[text_at(status, "/instance")];
        StopVerdict verdict = judge_stop_patiently(*clients[i], nodes);
        if (verdict.allows_stop()) {
            // A node needs about two seconds to notice that a member is gone, or that it is cut
            // off.
            std::this_thread::sleep_for(std::chrono::seconds(3));
            const NodeId self(number_at(status, "/self"));
            const StopVerdict hosted = options.config.empty()
                                           ? judge_hosted_ledgers(*clients[i], self)
                                           : judge_hosted_ledgers(options.config);
            verdict = worse_of(judge_stop_patiently(*clients[i], nodes), hosted);
        }
        verdicts.push_back(std::move(verdict));
    }
    return verdicts;
}

ExitCode show_can_stop(const StatusClients& clients, const std::vector<PolledNode>& all,
                       const StatusArguments& options) {
    const std::vector<StopVerdict> verdicts = judge_stops(clients, all, options);
    json::array list;
    StopVerdict worst{.outcome = StopVerdict::Outcome::yes, .why = {}};
    for (size_t i = 0; i < all.size(); ++i) {
        const StopVerdict& verdict = verdicts[i];
        worst = worse_of(worst, verdict);
        json::object entry = polled_json(all[i]);
        entry["canStop"] = json::object{{"result", verdict.outcome_text()}, {"why", verdict.why}};
        list.push_back(std::move(entry));
        if (!options.json)
            print_out("can {} stop? {}: {}\n", all[i].endpoint, verdict.outcome_text(),
                      verdict.why);
    }
    if (options.json) print_json(list);
    if (worst.allows_stop()) return ExitCode::ok;
    return worst.outcome == StopVerdict::Outcome::no ? ExitCode::failed : ExitCode::not_checked;
}

ExitCode show_status(const std::vector<std::string>& endpoints, const StatusArguments& options) {
    StatusClients clients;
    if (options.config.empty()) {
        for (const std::string& endpoint : endpoints)
            clients.push_back(std::make_unique<RpcClient>(endpoint, status_timeout_ms));
    } else {
        auto client = connect_to(OperatorConnection{.config = options.config});
        if (!client) return report(client.error());
        clients.push_back(std::move(*client));
    }
    std::vector<PolledNode> all;
    for (const auto& client : clients) all.push_back(poll_node(*client, options));
    if (options.can_stop) return show_can_stop(clients, all, options);
    if (options.json) {
        json::array list;
        for (const PolledNode& polled : all) list.push_back(polled_json(polled));
        print_json(list);
    } else {
        print_table(all);
    }
    const auto is_good = [&options](const PolledNode& polled) {
        if (options.voting) return is_voting(polled);
        return options.ready ? is_serving(polled) : polled.status.has_value();
    };
    return std::ranges::all_of(all, is_good) ? ExitCode::ok : ExitCode::failed;
}

}  // namespace

void add_status_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<StatusArguments>();
    CLI::App* command = app.add_subcommand("status", "Show the state of running nodes");
    add_nodes_options(*command, options->connection);
    command
        ->add_option("--config", options->config,
                     "Ask the operator's listener of the node with this config.toml")
        ->excludes("--rpc")
        ->excludes("--cluster");
    command->add_option("--key", options->key, "Key of a reader, if the ledger demands that role");
    command->add_flag("--json", options->json, "Print JSON, with all details");
    command->add_flag("--voting", options->voting,
                      "Exit with 1 unless each node is ready, and votes");
    command->add_flag("--ready", options->ready, "Exit with 1 unless each node is ready");
    command
        ->add_flag("--can-stop", options->can_stop,
                   "Exit with 0 only if the ledger keeps its quorum without these nodes; with 1 if "
                   "it does not, and with 2 if that is unknown")
        ->excludes("--voting")
        ->excludes("--ready");
    command->callback([options, &chosen] {
        std::vector<Error> unread;
        const auto endpoints = endpoints_of(options->connection, &unread);
        chosen = [endpoints, unread, options] {
            const ExitCode shown = show_status(endpoints, *options);
            for (const Error& error : unread) report(error);
            return unread.empty() ? shown : ExitCode::failed;
        };
    });
}

}  // namespace holdfast::app
