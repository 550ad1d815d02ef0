// The status of today's nodes, and of each release. The texts are what those programs wrote, with
// fewer counters and queues.
#include <boost/json.hpp>
#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/testing/test_backend.h"
#include "app/client/node_problems.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::app {
namespace {

/// The fields of the first release, with `more` added or replaced.
Result<StatusResponse> released_status(std::string_view more) {
    boost::json::object status = boost::json::parse(R"({"self":1,"engine":"bft","state":"running",
        "trouble":"","isMember":true,"agreement":{"role":"validator","view":1,"leader":null,
        "final":0,"last":0,"membersEpoch":0,"note":""},"head":{"number":7,"timeMs":0,
        "hash":"0xe9d2dffca8d3720c8fe99a3d5a5aaa59d69e9d44a17f4d787f857a78d4eb47d2"},"certified":0,
        "syncTarget":0,"pool":{"transactions":0,"ready":0,"bytes":0},"journalBytes":144,"members":4,
        "membersEpoch":0,"counters":{"journalSyncs":1},"queues":{"journal":0}})")
                                     .as_object();
    const boost::json::value added = boost::json::parse(more);
    for (const auto& field : added.as_object()) status[field.key()] = field.value();
    return decode<StatusResponse>(status, "the status");
}

TEST(StatusResponse, LeavesUnknownWhatTheFirstReleaseDoesNotReport) {
    const StatusResponse status = released_status("{}").value();
    EXPECT_EQ(status.facts.value().head.number, Height(7));
    EXPECT_EQ(status.details.value().members, 4U);
    EXPECT_FALSE(status.is_ready || status.contact || status.facts->has_quorum || status.problems);
}

TEST(StatusResponse, DoesNotTakeAnOlderNodeToKnowWhoVotes) {
    const StatusResponse status =
        released_status(R"({"ready":false,"headAgeMs":9,"phase":"starting",
        "diskFreeBytes":5,"clockAheadMs":-3,"quorum":true,"inTouch":1,
        "missing":[{"id":2,"endpoint":"a:1","sinceMs":8,"connected":false}]})")
            .value();
    EXPECT_EQ(status.contact.value().missing.at(0).id, NodeId(2));
    EXPECT_EQ(status.contact->clock_ahead_ms, -3);
    EXPECT_FALSE(status.contact->not_voting);
}

TEST(StatusResponse, HasNoFactsOfAnOverloadedOlderNode) {
    const StatusResponse status = released_status(R"({"engine":""})").value();
    EXPECT_FALSE(status.facts || status.details);
}

TEST(StatusResponse, RefusesAFieldOfAnotherType) {
    EXPECT_FALSE(released_status(R"({"certified":"many"})"));
    EXPECT_FALSE(released_status(R"({"problems":[{"name":"node.starting","member":"2"}]})"));
}

TEST(StatusResponse, KeepsAProblemOfALaterRelease) {
    const auto status = released_status(R"({"problems":[{"name":"node.new","details":"x"}]})");
    EXPECT_EQ(status.value().problems.value().at(0).kind, node::ProblemKind::noted);
    EXPECT_EQ(status->problems->at(0).details, "node.new: x");
}

TEST(StatusResponse, OfThisReleaseNamesProblemsOnlyToReaders) {
    namespace led = ledger::testing;
    api::testing::TestBackend backend(led::genesis_with_rights(ledger::reader_role));
    backend.state = node::NodeState::stopped;
    backend.problem = "node.diverged: a secret";
    backend.stop_error = "node.diverged";
    const auto server = api::Server::start({.listen = "127.0.0.1:0"}, backend, {}).value();
    RpcClient client(fmt::format("127.0.0.1:{}", server->port()));
    const auto open = client.fetch<StatusResponse>("holdfast_status").value();
    EXPECT_TRUE(open.needs_pass && open.facts);
    EXPECT_FALSE(open.problems || open.details || open.contact);
    EXPECT_EQ(fetch_problems(client, open).at(0).kind, node::ProblemKind::wrong_state);

    client.read_as(crypto::AccountKey(led::secret_key(led::administrator)));
    const node::Problem problem = fetch_whole_status(client).value().problems.value().at(0);
    EXPECT_EQ(problem.kind, node::ProblemKind::wrong_state);
    EXPECT_EQ(problem.error, "node.diverged");
    EXPECT_EQ(problem.details, backend.problem);
}

}  // namespace
}  // namespace holdfast::app
