// A client without a pass gets the fields of node/shared/public_status.h, and nothing else of the
// node. The tests walk the tables of routes and methods, so they also cover those that come later.
#include <set>
#include <sstream>

#include "api/rest/rest.h"
#include "api/service/telemetry.h"
#include "api/testing/test_server.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::api::testing {
namespace {

/// Everything that is not public follows from `secret`.
node::NodeStatus status_with_secret(node::NodeStatus status, uint64_t secret) {
    const std::string text = std::to_string(secret);
    status.problem = "journal.damaged: /" + text;
    status.stop_error = "journal.damaged";
    status.agreement.note = text;
    status.phase = secret == 1 ? node::Phase::serving : node::Phase::degraded;
    status.missing.assign(secret, {.id = NodeId(secret), .endpoint = text, .since_ms = secret});
    status.not_voting.assign(secret, {.id = NodeId(3)});
    status.slow.assign(secret, {.id = NodeId(secret)});
    status.journal_wait = std::chrono::seconds(secret);
    status.sync_times.add(status.journal_wait);
    status.members.members.assign(secret, led::make_member(secret));
    status.observers.assign(secret, led::make_member(9));
    status.follows = NodeId(secret);
    status.space = node::FreeSpace{.free_bytes = secret, .full_in_seconds = secret};
    status.clock_ahead_ms = static_cast<int64_t>(secret);
    status.round_trip = std::chrono::seconds(secret);
    status.members_in_touch = status.pending_transactions = status.ready_transactions = secret;
    status.journal_bytes = status.pending_bytes = status.rules.number = secret;
    status.archive.ranges = status.archive.at_risk = status.counters.transactions_executed = secret;
    status.queues = {{"journal", secret}};
    return status;
}

struct SecretBackend : TestBackend {
    SecretBackend() : TestBackend(led::genesis_with_rights(ledger::reader_role)) {}
    void status(std::function<void(node::NodeStatus)> done) override { done(given); }
    [[nodiscard]] std::vector<PeerStatus> peers() const override {
        std::vector<PeerStatus> all;
        all.assign(given.missing.size(), {.id = NodeId(2), .connected = true});
        return all;
    }
    node::NodeStatus given;
};

using BodyByRoute = std::map<std::string_view, std::string>;

BodyByRoute walk_routes(node::NodeStatus status, bool is_operator = false) {
    SecretBackend backend;
    backend.given = std::move(status);
    const auto telemetry = std::make_shared<Telemetry>();
    telemetry->set_open_decisions(Telemetry::OpenDecisions(backend.given.missing.size()));
    const auto server = Server::start({.listen = "127.0.0.1:0",
                                       .operator_listen = "127.0.0.1:0",
                                       .config_file = backend.given.problem,
                                       .telemetry = telemetry},
                                      backend, {})
                            .value();
    Socket stranger(server->port()), own(server->operator_port());
    const auto request = [&](Trust trust, std::string_view verb, std::string_view path,
                             const std::string& body) {
        // First, so that a cache would have the whole response.
        std::string whole = trust == Trust::anyone ? own.request(verb, path, body).body : "";
        return is_operator ? whole : stranger.request(verb, path, body).body;
    };
    BodyByRoute all;
    for (const RestRoute& route : rest_routes())
        all[route.path] += request(route.trust, route.method, route.path, "");
    for (const Method& method : methods())
        all[method.name] =
            request(method.trust, "POST", "/",
                    fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}"}})", method.name));
    return all;
}

std::string sorted_keys(const json::value& object) {
    std::set<std::string> keys;
    for (const auto& field : object.as_object()) keys.emplace(field.key());
    std::string all;
    for (const std::string& key : keys) all += (all.empty() ? "" : " ") + key;
    return all;
}

TEST(PublicFields, NoRouteDependsOnAnyOther) {
    using enum node::NodeState;
    for (const auto& [state, is_ready] : {std::pair(running, true), std::pair(running, false),
                                          std::pair(syncing, false), std::pair(stopped, false)}) {
        const node::NodeStatus open{.self = NodeId(1),
                                    .engine = "raft",
                                    .state = state,
                                    .is_ready = is_ready,
                                    .has_quorum = is_ready};
        const BodyByRoute other = walk_routes(status_with_secret(open, 2));
        for (const auto& [name, body] : walk_routes(status_with_secret(open, 1))) {
            EXPECT_FALSE(body.empty()) << name;
            EXPECT_EQ(body, other.at(name)) << name;
        }
    }
}

// [docs/reference/alerts.md, Public fields]
TEST(PublicFields, AreThoseOfTheManual) {
    const BodyByRoute all = walk_routes(status_with_secret({.engine = "raft"}, 2));
    const json::value status = json::parse(all.at("holdfast_status")).at("result");
    EXPECT_EQ(sorted_keys(status),
              "agreement certified clockMs engine head headAgeMs instance isMember isObserver "
              "passNeeded quorum ready self state syncTarget trouble");
    EXPECT_EQ(sorted_keys(status.at("agreement")), "final leader role view");
    EXPECT_EQ(sorted_keys(json::parse(all.at("/health"))),
              "certified clockMs head headAgeMs passNeeded quorum ready status");
    EXPECT_EQ(sorted_keys(json::parse(all.at("holdfast_overview")).at("result")),
              "level passNeeded self text timeMs verdict");
    constexpr std::string_view type = "# TYPE holdfast_";
    std::istringstream lines(all.at("/metrics"));
    std::string metrics;
    for (std::string line; std::getline(lines, line);)
        if (line.starts_with("# TYPE"))
            metrics += line.substr(type.size(), line.rfind(' ') + 1 - type.size());
    EXPECT_EQ(metrics,
              "build_info ready overloaded pass_needed node_state quorum engine_role head_height "
              "head_time_ms head_time_seconds final_height certified_height engine_view "
              "engine_leader is_member is_observer ");
}

TEST(UnknownValues, OfAnOverloadedNodeAreLeftOut) {
    const BodyByRoute all = walk_routes({.problem = "node.overloaded", .sheds = {"reads"}}, true);
    EXPECT_EQ(sorted_keys(json::parse(all.at("holdfast_status")).at("result")),
              "instance overloaded phase problems ready recoveries trouble");
    EXPECT_EQ(sorted_keys(json::parse(all.at("/health"))), "overloaded phase ready reason");
    EXPECT_EQ(sorted_keys(json::parse(all.at("holdfast_overview")).at("result")),
              "level reason text verdict");
    EXPECT_TRUE(all.at("eth_syncing").contains("node.overloaded"));
    EXPECT_TRUE(all.at("/console").contains("This node is overloaded."));
    for (const std::string name : {"head_height", "members", "proposals_waiting"})
        EXPECT_FALSE(all.at("/metrics").contains("holdfast_" + name)) << name;
}

TEST(UnknownValues, OfAnObserverAreLeftOut) {
    const BodyByRoute all = walk_routes({.engine = "raft", .is_observer = true}, true);
    EXPECT_FALSE(all.at("holdfast_status").contains("missing"));
    EXPECT_FALSE(all.at("/metrics").contains("members_missing"));
}

}  // namespace
}  // namespace holdfast::api::testing
