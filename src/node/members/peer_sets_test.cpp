// The peers that one node publishes as members, followers and observers come and go.
#include "ledger/contracts/members/own_member.h"
#include "node/members/observing.h"
#include "node/members/peers.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::peer_sets_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using ledger::testing::make_member;
using ledger::testing::make_observer;

struct Publisher : PartContext {
    using PartContext::PartContext;
    void tick_after(Duration time) {
        clock.advance(time);
        peers.on_tick();
        run_lanes();
    }
    void execute(const chain::ProposedChange& change) {
        decide(change);
        peers.on_executed(net.last);
        run_lanes();
    }
    [[nodiscard]] Ids followers() const {
        Ids ids;
        for (const chain::Member& one : published.back().followers) ids.push_back(one.id.value);
        return ids;
    }
    Ids counted;
    Peers peers{context, context.outsiders, [this] { return nodes(counted); }};
};

TEST(PeerSets, BeginWithTheLedgersFollowersAndObserversWithoutThisNode) {
    Publisher node(7);
    node.decide(chain::AddMember{make_member(5)});
    node.decide(chain::AddObserver{make_observer(6)});
    node.decide(chain::AddObserver{make_observer(7)});
    node.context.observes = true;
    node.context.config.observer.follow = NodeId(6);
    node.peers.start();
    EXPECT_EQ(node.followers(), (Ids{5, 6}));
    EXPECT_EQ(node.published.back().members, node.context.members);
    EXPECT_EQ(node.published.back().upstream, NodeId(6));
    EXPECT_EQ(node.peers.all().followers, node.published.back().followers);
    EXPECT_TRUE(node.context.outsiders.removed_observers.empty());
    EXPECT_TRUE(node.own_keys.empty());
    node.context.config.observer.follow = NodeId(5);
    EXPECT_EQ(upstream_of(node.context), NodeId{}) << "only an observer can be followed";
}

TEST(PeerSets, AreLookedUpOnlyAfterBlocksThatCanChangeThemAndPublishedOnlyIfChanged) {
    Publisher node;
    node.add_blocks(1);
    node.peers.on_executed(node.net.last);
    EXPECT_EQ(node.lanes.waiting(env::Lane::bulk), 0U);
    node.peers.on_jumped();
    node.run_lanes();
    EXPECT_TRUE(node.published.empty());
    node.execute(chain::AddMember{make_member(5)});
    EXPECT_EQ(node.published.size(), 1U);
    EXPECT_EQ(node.followers(), Ids{5});
}

TEST(PeerSets, AreLookedUpAgainIfTheHeadMovedMeanwhile) {
    Publisher node;
    node.peers.on_jumped();
    node.lanes.run_half();
    node.decide(chain::AddMember{make_member(5)});
    node.peers.on_executed(node.net.last);
    EXPECT_EQ(node.lanes.waiting(env::Lane::bulk), 1U);
    node.run_lanes();
    ASSERT_EQ(node.published.size(), 1U);
    EXPECT_EQ(node.followers(), Ids{5});
}

TEST(PeerSets, KeepAFormerMemberWhileTheEngineCountsItAndThreeSecondsLonger) {
    Publisher node;
    node.counted = {1, 2, 3, 4};
    node.peers.start();
    node.peers.on_tick();
    node.decide(chain::RemoveMember{NodeId(4)});
    node.peers.on_members_changed();
    EXPECT_EQ(node.context.outsiders.former_members, nodes({4}));
    node.tick_after(10s);
    EXPECT_EQ(node.context.outsiders.former_members, nodes({4}));
    node.counted.pop_back();
    node.peers.on_tick();
    EXPECT_EQ(node.context.outsiders.former_members, nodes({}));
    EXPECT_EQ(node.followers(), Ids{4});
    const size_t before = node.published.size();
    node.tick_after(3s - moment);
    EXPECT_EQ(node.published.size(), before);
    node.tick_after(moment);
    EXPECT_EQ(node.followers(), Ids{});
}

TEST(PeerSets, DropAFormerMemberThatTheEngineCountedAtTheStart) {
    Publisher node;
    node.decide(chain::RemoveMember{NodeId(4)});
    node.counted = {4};
    node.peers.start();
    EXPECT_EQ(node.context.outsiders.former_members, nodes({4}));
    node.counted.clear();
    node.peers.on_tick();
    EXPECT_EQ(node.context.outsiders.former_members, nodes({}));
}

TEST(PeerSets, KeepAFormerKeyForThreeSeconds) {
    Publisher node;
    node.peers.start();
    const crypto::NodeKey voting = ledger::testing::member_key(21);
    const crypto::NodeKey transport = ledger::testing::member_key(22);
    ASSERT_TRUE(node.net.call(
        1, ledger::validators_address(),
        ledger::encode_change_keys({NodeId(1), voting.public_key(), transport.public_key()},
                                   chain::prove_keys(NodeId(1), voting, transport))));
    node.follow_head();
    node.peers.on_members_changed();
    EXPECT_EQ(node.own_keys.at(0).voting_key, voting.public_key());
    const auto key = [&] { return node.published.back().members.members[0].transport_key; };
    node.tick_after(3s - moment);
    EXPECT_EQ(key(), make_member(1).transport_key);
    node.tick_after(moment);
    EXPECT_EQ(key(), transport.public_key());
}

TEST(PeerSets, AFollowerLearnsThatTheLedgerNamesOtherKeysForIt) {
    Publisher node(5);
    node.context.config.voting_key = voting_key_of(6);
    node.execute(chain::AddMember{make_member(5)});
    EXPECT_EQ(node.own_keys, std::vector{make_member(5)});
}

TEST(PeerSets, ARemovedObserverIsRememberedAndStaysForThreeSeconds) {
    Publisher node;
    node.execute(chain::AddObserver{make_observer(5)});
    node.execute(chain::AddObserver{make_observer(6)});
    node.execute(chain::PromoteObserver{NodeId(6), 1});
    node.execute(chain::RemoveMember{NodeId(5)});
    EXPECT_EQ(node.context.outsiders.removed_observers,
              (std::map<NodeId, Height>{{NodeId(5), Height(4)}}));
    EXPECT_EQ(node.followers(), (Ids{6, 5}));
    node.tick_after(3s);
    EXPECT_EQ(node.followers(), Ids{6});
}

TEST(PeerSets, ANodeThatTheLedgerNamesIsNoRemovedObserver) {
    Publisher node;
    auto& removed = node.context.outsiders.removed_observers;
    removed = {{NodeId(2), Height(1)}, {NodeId(5), Height(1)}};
    node.peers.on_members_changed();
    EXPECT_EQ(removed.size(), 1U);
    node.execute(chain::AddMember{make_member(5)});
    EXPECT_TRUE(removed.empty());
}

TEST(PeerSets, AnObserverKnowsOfItsRemovalAfterARestart) {
    Publisher node(5);
    node.decide(chain::AddObserver{make_observer(5)});
    node.decide(chain::RemoveMember{NodeId(5)});
    node.context.observes = true;
    node.peers.start();
    EXPECT_EQ(node.context.outsiders.removed_observers.at(NodeId(5)), Height(2));
}

TEST(PeerSets, ANodeStartsAgainOnceWhenItBecomesAnObserver) {
    Publisher node(5);
    node.tick_after(0s);
    node.execute(chain::AddObserver{make_observer(5)});
    EXPECT_TRUE(node.turns.empty());
    node.tick_after(0s);
    node.tick_after(1s);
    EXPECT_EQ(node.turns.size(), 1U);
    EXPECT_EQ(node.logged(LogLevel::info, "now an observer"), 1);
}

TEST(PeerSets, AnObserverLooksForItsPromotionTwiceASecond) {
    Publisher node(5);
    node.context.observes = node.context.config.observer.on = true;
    node.tick_after(0s);
    node.decide(chain::AddMember{make_member(5)});
    node.tick_after(500ms - moment);
    EXPECT_TRUE(node.turns.empty());
    node.tick_after(moment);
    EXPECT_EQ(node.turns.size(), 1U);
    EXPECT_EQ(node.logged(LogLevel::info, "no longer an observer"), 1);
}

TEST(PeerSets, AnOffenderLearnsOnceThatItIsInJail) {
    Publisher node(4, ledger::testing::epoch_genesis(chain::Policy::pos));
    ASSERT_TRUE(node.net.accuse(0, node.net.lie(4, 0)));
    for (int i = 0; i < 2; ++i) {
        node.peers.on_jumped();
        node.run_lanes();
    }
    EXPECT_EQ(node.logged(LogLevel::warn, "in jail"), 1);
    const std::string reason = std::exchange(node.context.outsiders.barred, {});
    node.peers.start();
    EXPECT_EQ(node.context.outsiders.barred, reason);
}

TEST(PeerSets, NodesWithoutAVoteMaySendOnlyWhatDecidesNothing) {
    EXPECT_TRUE(Peers::is_request(FeedRequest{}));
    EXPECT_FALSE(Peers::is_request(Transactions{}));
    EXPECT_TRUE(Peers::follower_may_send(FeedRequest{}));
    EXPECT_TRUE(Peers::follower_may_send(ArrivalNotice{}));
    EXPECT_FALSE(Peers::follower_may_send(EngineMessage{}));
    EXPECT_TRUE(Peers::any_peer_may_send(EngineMessage{}));
    EXPECT_FALSE(Peers::any_peer_may_send(Attestations{}));
}

}  // namespace
}  // namespace holdfast::node::peer_sets_test
