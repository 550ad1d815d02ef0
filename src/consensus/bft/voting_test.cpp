// What scripts cannot show: time-outs on a slow network, and the settings from genesis.
#include <gtest/gtest.h>

#include "consensus/bft/messages.h"
#include "consensus/bft/testing/family_test.h"

namespace holdfast::bft {
namespace {

// Others may have a shorter time-out, so an idle leader reports as often as before.
TEST(SlowNetwork, OnlyTheSkipComesLater) {
    consensus::Cluster cluster(family(), {}, {});
    consensus::Members members{.epoch = 1, .voters = {}};
    for (const uint64_t id : {1U, 2U, 3U, 4U})
        members.voters.push_back(
            {.id = NodeId(id), .weight = 1, .voting_key = family().voting_key(NodeId(id))});
    for (const consensus::Voter& voter : members.voters) cluster.add(voter.id, members);
    const NodeId leader = cluster.machine(NodeId(1)).engine->leader();
    const NodeId other(leader.value % 4 + 1);
    for (const NodeId id : {leader, other})
        cluster.feed(id, consensus::TimingChanged{.election_timeout = 900ms,
                                                  .delta = 150ms,
                                                  .empty_interval = 1s,
                                                  .payload_bytes_max = 1'000'000});
    const Instant began = cluster.now();
    // The time until a node sends such a message, if it hears nothing.
    const auto time_until = [&]<class Message>(NodeId id, const Message&) {
        const auto is_wanted = [](const consensus::Packet& packet) {
            return std::holds_alternative<Message>(*decode(*packet.bytes));
        };
        cluster.packets().clear();
        while (cluster.now() < began + 2s && std::ranges::none_of(cluster.packets(), is_wanted))
            cluster.ring(id);
        return cluster.now() - began;
    };
    EXPECT_EQ(time_until(leader, LeaderIdle{}), 150ms);
    EXPECT_EQ(time_until(other, Vote{}), 900ms);
}

TEST(EarlyProposals, AreNotMadeWhereALostTurnCostsMoney) {
    chain::Genesis genesis;
    genesis.engine = chain::EngineKind::bft;
    EXPECT_TRUE(config_for(genesis).proposes_early);
    EXPECT_TRUE(config_for(genesis).skips_slow_leaders);
    for (const auto policy : {chain::Policy::pos, chain::Policy::dpos}) {
        genesis.bft.policy = policy;
        EXPECT_FALSE(config_for(genesis).proposes_early);
        EXPECT_FALSE(config_for(genesis).skips_slow_leaders);
    }
}

}  // namespace
}  // namespace holdfast::bft
