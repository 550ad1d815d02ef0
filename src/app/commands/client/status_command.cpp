// holdfast status: shows the state of running nodes in a table.
#include <map>
#include <memory>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/json_at.h"
#include "app/client/parameters_client.h"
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
    std::string parameters;  ///< that votes have changed, or will change; a line for each
};

/// Prints only problems of the archive.
void print_archive(const std::string& endpoint, const json::value& status) {
    const auto number = [&status](const std::string& name) {
        return U256::parse(field(status, "/archive/" + name)).value_or(U256{}).low64();
    };
    if (number("outOfReach") != 0)
        fmt::print("{} cannot read {} ranges of old blocks: too many of their pieces are missing\n",
                   endpoint, number("outOfReach"));
    if (number("atRisk") != 0)
        fmt::print("{}: one more lost node could destroy {} ranges of old blocks\n", endpoint,
                   number("atRisk"));
    if (number("heldUpBy") != 0)
        fmt::print("{} keeps more blocks than configured, until member {} has its pieces of them\n",
                   endpoint, number("heldUpBy"));
}

/// Prints only problems of the API's certificate.
void print_certificate(const std::string& endpoint, const json::value& status) {
    const std::string problem = field(status, "/certificate/trouble");
    if (problem != "-") fmt::print("{} keeps its old certificate: {}\n", endpoint, problem);
    if (field(status, "/certificate/expiresSoon") == "true")
        fmt::print("{}: the API's certificate expires in {} seconds\n", endpoint,
                   field(status, "/certificate/secondsLeft"));
}

/// Prints overload and missing members, one a line. Nodes of earlier versions do not report them.
void print_missing(const std::string& endpoint, const json::value& status) {
    if (const json::value* work = field_at(status, "/overloaded");
        work != nullptr && work->is_array()) {
        std::string refused;
        for (const json::value& one : work->get_array())
            refused += (refused.empty() ? "" : ", ") + field(one, "");
        fmt::print("{} is overloaded, and rejects {}\n", endpoint, refused);
    }
    print_archive(endpoint, status);
    print_certificate(endpoint, status);
    for (const json::value& one : list_at(status, "/missing")) {
        const auto since = U256::parse(field(one, "/sinceMs"));
        const auto until = U256::parse(field(one, "/awayUntil"));
        fmt::print("{} misses member {} at {}: {} since {}{}\n", endpoint, field(one, "/id"),
                   field(one, "/endpoint"),
                   field(one, "/connected") == "true" ? "connected but silent" : "away",
                   since ? utc_text(since->low64()) : "-",
                   until ? ", announced until " + utc_text(until->low64() * 1000) : "");
    }
}

void print_table(const std::vector<PolledNode>& all) {
    fmt::print("{:<22} {:<5} {:<9} {:<10} {:>6} {:>7} {:>9} {:>9} {:>9} {:>8}  {}\n", "endpoint",
               "node", "state", "role", "view", "leader", "head", "final", "certified", "pending",
               "trouble");
    std::map<std::string, std::map<std::string, std::string>> hash_at;  // head -> hash -> endpoints
    for (const PolledNode& polled : all) {
        if (!polled.status) {
            fmt::print("{:<22} {}\n", polled.endpoint, explain(polled.status.error()));
            continue;
        }
        const json::value& status = *polled.status;
        const std::string problem = field(status, "/trouble");
        const std::string note = field(status, "/agreement/note");
        const std::string head = field(status, "/head/number");
        fmt::print("{:<22} {:<5} {:<9} {:<10} {:>6} {:>7} {:>9} {:>9} {:>9} {:>8}  {}\n",
                   polled.endpoint, field(status, "/self"), field(status, "/state"),
                   field(status, "/agreement/role"), field(status, "/agreement/view"),
                   field(status, "/agreement/leader"), head, field(status, "/agreement/final"),
                   field(status, "/certified"), field(status, "/pool/transactions"),
                   problem != "-" && !problem.empty() ? problem : (note == "-" ? "" : note));
        hash_at[head][field(status, "/head/hash")] += " " + polled.endpoint;
    }
    for (const PolledNode& polled : all)
        if (polled.status) print_missing(polled.endpoint, *polled.status);
    // All nodes have the same. One that is behind may not know the newest yet.
    const auto newest = std::ranges::max_element(
        all, {}, [](const PolledNode& polled) { return polled.parameters.size(); });
    if (newest != all.end() && !newest->parameters.empty())
        fmt::print("parameters that were changed by a vote:\n{}", newest->parameters);
    for (const auto& [head, hashes] : hash_at)
        if (hashes.size() > 1)
            fmt::print("THE NODES DISAGREE about block {}: see docs/operate/repair.md\n", head);
}

/// A node that abstains or learns can be ready too, but it adds nothing to the quorum.
bool is_voting(const PolledNode& polled) {
    if (!polled.status || field(*polled.status, "/ready") != "true") return false;
    constexpr auto voters =
        std::to_array<std::string_view>({"leader", "follower", "validator", "member", "miner"});
    return std::ranges::find(voters, field(*polled.status, "/agreement/role")) != voters.end();
}

ExitCode show_status(const std::vector<std::string>& endpoints, bool as_json, bool must_vote) {
    std::vector<PolledNode> all;
    bool all_respond = true;
    for (const std::string& endpoint : endpoints) {
        RpcClient client(endpoint, status_timeout_ms);
        all.push_back(
            {.endpoint = client.url(), .status = client.call("holdfast_status"), .parameters = {}});
        all_respond = all_respond && all.back().status.has_value();
        if (as_json || !all.back().status) continue;
        // Older nodes do not have this method, and passes may be needed for it.
        if (const auto parameters = client.call("holdfast_parameters"))
            all.back().parameters = parameters_text(*parameters, false);
    }
    if (as_json) {
        json::array list;
        for (const PolledNode& polled : all)
            list.push_back(json::object{
                {"endpoint", polled.endpoint},
                {polled.status ? "status" : "error",
                 polled.status ? *polled.status : json::value(describe(polled.status.error()))}});
        print_json(list);
    } else {
        print_table(all);
    }
    const bool is_good = must_vote ? std::ranges::all_of(all, is_voting) : all_respond;
    return is_good ? ExitCode::ok : ExitCode::failed;
}

}  // namespace

void add_status_command(CLI::App& app, Run& chosen) {
    struct Options {
        Connection connection;
        bool json = false, voting = false;
    };
    auto options = std::make_shared<Options>();
    CLI::App* command = app.add_subcommand("status", "Show the state of running nodes");
    add_nodes_options(*command, options->connection);
    command->add_flag("--json", options->json, "Print JSON, with all details");
    command->add_flag("--voting", options->voting,
                      "Exit with 1 unless each node is ready, and votes");
    command->callback([options, &chosen] {
        std::vector<Error> unread;
        const auto endpoints = endpoints_of(options->connection, &unread);
        chosen = [endpoints, unread, options] {
            const ExitCode shown = show_status(endpoints, options->json, options->voting);
            for (const Error& error : unread) report(error);
            return unread.empty() ? shown : ExitCode::failed;
        };
    });
}

}  // namespace holdfast::app
