// Which signatures are checked, and how often: the votes and certificates of all members say the
// same, so one check is enough.
#include <gtest/gtest.h>

#include "consensus/bft/inspect.h"
#include "consensus/bft/testing/family_test.h"

namespace holdfast::bft {
namespace {

using consensus::Packet;

const NodeId slow(4);

/// Three of four nodes agree on a block. Their messages to the fourth are kept, since its workers
/// are slow.
class SlowWorkers : public testing::Test {
  protected:
    SlowWorkers() : cluster(family(), {}, {}) {
        consensus::Members members{.epoch = 1, .voters = {}};
        for (const uint64_t id : {1U, 2U, 3U, 4U})
            members.voters.push_back(
                {.id = NodeId(id), .weight = 1, .voting_key = family().voting_key(NodeId(id))});
        for (const consensus::Voter& voter : members.voters) cluster.add(voter.id, members);
        cluster.machine(slow).workers_wait = true;
        const NodeId leader(cluster.machine(slow).engine->leader());
        cluster.feed(leader, consensus::PayloadReady{cluster.machine(leader).need->request_id,
                                                     make_buffer(to_bytes("a"))});
        while (!cluster.packets().empty()) {
            if (cluster.packets().front().to != slow) {
                cluster.deliver_packet(0);
                continue;
            }
            kept.push_back(cluster.packets().front());
            cluster.packets().pop_front();
        }
    }
    /// Delivers the kept messages of one kind to the fourth node, and returns their number.
    template <class Message>
    size_t hand_over(StatementKind kind, const std::function<void(Message&)>& change = {}) {
        size_t count = 0;
        for (const Packet& packet : kept) {
            Body body = *decode(*packet.bytes);
            auto* message = std::get_if<Message>(&body);
            if (message == nullptr || statement_of(*message).kind != kind) continue;
            if (change) change(*message);
            cluster.feed(slow, consensus::Received{packet.from, encode(body)});
            ++count;
        }
        return count;
    }
    static const Statement& statement_of(const Vote& vote) {
        return vote.signed_statement.statement;
    }
    static const Statement& statement_of(const Certified& one) { return one.certificate.statement; }
    [[nodiscard]] size_t queries() { return cluster.machine(slow).responses.size(); }
    [[nodiscard]] uint64_t view() { return cluster.machine(slow).engine->status().view; }

    consensus::Cluster cluster;
    std::vector<Packet> kept;
};

TEST_F(SlowWorkers, CheckOneCertificateOfMany) {
    EXPECT_GE(hand_over<Vote>(StatementKind::notarize), 3U);
    ASSERT_EQ(queries(), 1U);
    EXPECT_GE(hand_over<Certified>(StatementKind::notarize), 3U);
    EXPECT_EQ(queries(), 1U);
    EXPECT_GE(hand_over<Certified>(StatementKind::finalize), 3U);
    EXPECT_EQ(queries(), 2U);
    // Votes are not checked either if a certificate is about to show the same.
    EXPECT_GE(hand_over<Vote>(StatementKind::finalize), 3U);
    EXPECT_EQ(queries(), 2U);
    EXPECT_EQ(view(), 1U);
    cluster.respond(slow, 2);
    EXPECT_EQ(view(), 2U);
}

// A member that sends a bad vote must not keep the node from what the others have.
TEST_F(SlowWorkers, ContinueWithTheCertificatesIfAVoteIsBad) {
    bool is_first = true;
    hand_over<Vote>(StatementKind::notarize, [&](Vote& vote) {
        if (std::exchange(is_first, false)) vote.signed_statement.signature.bytes[0] ^= 1;
    });
    is_first = true;
    hand_over<Certified>(StatementKind::notarize, [&](Certified& one) {
        if (std::exchange(is_first, false)) one.certificate.signatures[0].second.bytes[0] ^= 1;
    });
    // The votes, the bad certificate, a good one.
    for (const uint64_t expected : {1U, 1U, 2U}) {
        ASSERT_EQ(queries(), 1U);
        cluster.respond(slow, 1);
        EXPECT_EQ(view(), expected);
    }
    EXPECT_TRUE(cluster.problems().empty());
}

// All members have it at about the same time, and each message costs its receiver a step.
TEST_F(SlowWorkers, PassACertificateOnToThoseWhoHaveNotBroughtIt) {
    const auto passed_on = [this] {
        std::vector<NodeId> to;
        for (const Packet& packet : cluster.packets())
            if (std::holds_alternative<Certified>(*decode(*packet.bytes))) to.push_back(packet.to);
        return to;
    };
    hand_over<Vote>(StatementKind::notarize);
    for (const Packet& packet : std::vector(kept))
        if (packet.from == NodeId(2))
            cluster.feed(slow, consensus::Received{packet.from, packet.bytes});
    cluster.respond(slow, 1);
    EXPECT_EQ(passed_on(), (std::vector{NodeId(1), NodeId(3)}));
}

}  // namespace
}  // namespace holdfast::bft
