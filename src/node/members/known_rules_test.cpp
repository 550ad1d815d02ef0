// When a node announces the rules that it knows, and how long it remembers those of its peers.
#include "node/members/known_rules.h"

#include "node/testing/part_context_test.h"

namespace holdfast::node::known_rules_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

struct KnownRulesAlone : ::testing::Test, PartContext {
    void tick_after(Duration time) {
        clock.advance(time);
        rules.on_tick();
    }
    KnownRules rules{context};
};

TEST_F(KnownRulesAlone, AreAnnouncedToTheOtherMembersEveryFiveSeconds) {
    context.config.newest_rules = {6};
    rules.on_tick();
    EXPECT_EQ(take<RulesKnown>().find(2)->second.newest.number, 6U);
    EXPECT_EQ(rules.deadline(), clock.now() + 5s);
    tick_after(5s - moment);
    EXPECT_EQ(take_receivers(), Ids{});
    tick_after(moment);
    EXPECT_EQ(take_receivers(), (Ids{2, 3, 4}));
}

TEST_F(KnownRulesAlone, AreNotAnnouncedByAnObserver) {
    context.observes = true;
    rules.on_tick();
    EXPECT_EQ(take_receivers(), Ids{});
}

TEST_F(KnownRulesAlone, OfAPeerCountForTwentySeconds) {
    rules.on_announced(NodeId(3), {{5}});
    clock.advance(moment);
    rules.on_announced(NodeId(2), {{4}});
    rules.on_announced(NodeId(2), {{7}});
    using All = std::vector<std::pair<NodeId, chain::RuleSet>>;
    EXPECT_EQ(rules.all(), (All{{NodeId(2), {7}}, {NodeId(3), {5}}}));
    tick_after(20s);
    EXPECT_EQ(rules.all(), (All{{NodeId(2), {7}}}));
}

TEST_F(KnownRulesAlone, OfAPeerOnAPrivateLedgerCountForTwentyMinutes) {
    context.genesis.engine = chain::EngineKind::hosted;
    rules.on_announced(NodeId(3), {{5}});
    tick_after(1200s);
    EXPECT_EQ(rules.all().size(), 1U);
    tick_after(5s);
    EXPECT_TRUE(rules.all().empty());
}

}  // namespace
}  // namespace holdfast::node::known_rules_test
