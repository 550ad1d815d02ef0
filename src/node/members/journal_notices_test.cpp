// What one member reports about its journal, remembers of others, and concludes from their replies.
#include "node/members/stale_copy.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::journal_notices_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using consensus::Token;

JournalBoot boot(uint64_t incarnation, uint64_t number, uint64_t begun, uint64_t last) {
    return {incarnation, number, Token(begun), Token(last)};
}

/// Its journal 7 ended at token 10 when boot 70 began.
struct Member : PartContext {
    explicit Member(chain::EngineKind engine = chain::EngineKind::raft) {
        context.genesis.engine = engine;
        context.config.fresh_incarnation = 70;
        restart();
    }
    void restart() {
        run_lanes();
        detector.emplace(
            context, StaleCopyDetector::Hooks{[this] { return synced; }, [this] { ++silenced; }});
        detector->start({.incarnation = 7, .records = {{Token(10), nullptr}}, .note = {}});
    }
    /// The boots that its replies name.
    Ids receive(const JournalBoot& theirs, const JournalBoot& mine = {}, uint64_t from = 2) {
        wire.items.clear();
        detector->on_message(NodeId(from), {.mine = theirs, .yours = mine});
        Ids named;
        for (const auto& [to, reply] : take<JournalNotice>()) named.push_back(reply.yours.boot);
        return named;
    }
    [[nodiscard]] bool distrusts_peer() const { return detector->has_forgotten(NodeId(2)); }

    Token synced;
    int silenced = 0;
    std::optional<StaleCopyDetector> detector;
};

TEST(JournalNotices, BeginWithTheEngineAndAreRepeatedEveryFiveSeconds) {
    Member node;
    node.detector->on_tick();
    EXPECT_EQ(node.take_receivers(), Ids{});
    EXPECT_FALSE(node.detector->deadline());
    for (int i = 0; i < 2; ++i) node.detector->before_engine_send();
    EXPECT_EQ(node.take_receivers(), (Ids{2, 3, 4}));
    node.synced = Token(12);
    for (int i = 0; i < 2; ++i) node.detector->before_engine_send();
    const auto sent = node.take<JournalNotice>();
    ASSERT_EQ(sent.size(), 3U);
    EXPECT_EQ(encoded(sent.begin()->second.mine), encoded(boot(7, 70, 10, 12)));
    EXPECT_EQ(node.detector->deadline(), node.clock.now() + 5s);
    node.clock.advance(5s - moment);
    node.detector->on_tick();
    EXPECT_EQ(node.take_receivers(), Ids{});
    node.clock.advance(moment);
    node.detector->on_tick();
    EXPECT_EQ(node.take_receivers(), (Ids{2, 3, 4}));
    EXPECT_EQ(node.lanes.waiting(env::Lane::bulk), 1U) << "the store notes the boot once";
}

TEST(JournalNotices, AreNotExchangedWithoutVotesOrWithNodesWithoutASeat) {
    Member miner(chain::EngineKind::pow), node;
    miner.synced = Token(12);
    miner.detector->before_engine_send();
    miner.detector->on_tick();
    EXPECT_EQ(miner.take_receivers(), Ids{});
    EXPECT_EQ(miner.lanes.waiting(env::Lane::bulk), 0U);
    EXPECT_EQ(miner.detector->journal_ending().last, Token{});
    EXPECT_EQ(miner.receive(boot(5, 50, 0, 0)), Ids{});
    EXPECT_EQ(node.receive(boot(5, 50, 0, 0), {}, 9), Ids{});
    EXPECT_EQ(node.receive({}), Ids{});
}

TEST(JournalNotices, ThatKnowLaterVotesEndThisJournal) {
    Member node;
    node.detector->before_engine_send();
    node.receive({}, boot(7, 69, 0, 10));
    node.receive({}, boot(7, 70, 10, 11));
    EXPECT_EQ(node.silenced, 0);
    for (int i = 0; i < 2; ++i) node.receive({}, boot(7, 69, 0, 11), 3);
    EXPECT_EQ(node.silenced, 1);
    EXPECT_FALSE(node.detector->deadline());
    EXPECT_EQ(node.logged(LogLevel::warn, "older copy"), 1);
    node.run_lanes();
    EXPECT_EQ(node.turns.size(), 1U);
    node.net.chain.store->undo_to(0);
    const journal::SyncPoint noted = known_sync_point(node.context.reader());
    EXPECT_EQ(noted.incarnation, 7U);
    EXPECT_EQ(noted.last, journal::beyond_any);
}

TEST(JournalNotices, OfAnEarlierJournalWithVotesEndOnlyAFoundersFirst) {
    Member founder, later;
    founder.receive({}, boot(6, 60, 0, 0));
    EXPECT_EQ(founder.silenced, 0);
    founder.receive({}, boot(6, 60, 0, 1));
    EXPECT_EQ(founder.logged(LogLevel::warn, "founded again"), 1);
    later.add_blocks(1);
    later.restart();
    later.receive({}, boot(6, 60, 0, 1));
    EXPECT_EQ(later.silenced, 0);
}

TEST(JournalNotices, AFounderAwaitsEachMembersConfirmationForTenSeconds) {
    Member node(chain::EngineKind::bft);
    const auto awaits = [&](uint64_t id) { return node.detector->awaits_confirmation(NodeId(id)); };
    EXPECT_FALSE(awaits(2));
    node.detector->before_engine_send();
    EXPECT_TRUE(awaits(2) && awaits(3) && awaits(4));
    EXPECT_FALSE(awaits(9));
    node.receive({}, {}, 3);
    EXPECT_FALSE(awaits(3));
    node.receive({}, boot(6, 60, 0, 1), 4);
    node.receive({}, {}, 4);
    node.clock.advance(10s - moment);
    EXPECT_TRUE(awaits(2));
    node.clock.advance(moment);
    EXPECT_FALSE(awaits(2));
    EXPECT_TRUE(awaits(4)) << "it has named an earlier journal";
}

TEST(JournalNotices, APeerThatBeginsBeforeItsLastReportHasForgotten) {
    Member node;
    EXPECT_EQ(node.receive(boot(5, 50, 0, 0)), Ids{50});
    EXPECT_EQ(node.receive(boot(5, 50, 0, 8)), Ids{});
    EXPECT_EQ(node.receive(boot(5, 50, 0, 3)), Ids{});
    EXPECT_EQ(node.receive(boot(5, 51, 7, 7)), Ids{50});
    EXPECT_TRUE(node.distrusts_peer());
    node.receive(boot(5, 50, 0, 8));
    EXPECT_FALSE(node.distrusts_peer());
    EXPECT_EQ(node.receive(boot(5, 52, 8, 8)), Ids{52});
    EXPECT_FALSE(node.distrusts_peer());
}

TEST(JournalNotices, ABootAndItsFirstPromiseSurviveAPowerCut) {
    Member node;
    node.net.chain.store->flush();
    const auto remembered_after = [&](uint64_t last) {
        node.receive(boot(5, 50, 2, last));
        node.run_lanes();
        node.net.chain.store->undo_to(0);
        node.restart();
        node.detector->before_engine_send();
        return node.take<JournalNotice>().find(2)->second.yours.last;
    };
    EXPECT_EQ(remembered_after(2), Token(2));
    EXPECT_EQ(remembered_after(3), Token(3));
    EXPECT_EQ(remembered_after(4), Token(3)) << "later promises wait for the next flush";
    node.receive(boot(5, 50, 2, 3));
    EXPECT_EQ(node.lanes.waiting(env::Lane::bulk), 0U);
}

TEST(JournalNotices, AnotherJournalCountsOnceItRepeatsALaterReportOfThisNode) {
    Member node;
    node.receive(boot(5, 50, 0, 4));
    const JournalBoot next = boot(6, 60, 0, 0);
    EXPECT_EQ(node.receive(next, boot(7, 70, 10, 9)), (Ids{50, 60}));
    EXPECT_EQ(node.receive(next, boot(7, 69, 0, 10)), Ids{60});
    EXPECT_EQ(node.receive(next, boot(7, 70, 10, 10)), Ids{}) << "a reply would tell it nothing";
    node.synced = Token(11);
    EXPECT_EQ(node.receive(next, boot(7, 70, 10, 11)), Ids{60});
    EXPECT_EQ(node.receive(boot(5, 50, 0, 4)), Ids{}) << "a late message";
    EXPECT_FALSE(node.distrusts_peer());
    EXPECT_EQ(node.receive(boot(5, 51, 4, 4)), Ids{50});
    EXPECT_TRUE(node.distrusts_peer());
}

TEST(JournalNotices, LateMessagesOfEightEarlierBootsAreIgnored) {
    Member node;
    for (uint64_t number = 1; number <= 10; ++number) node.receive(boot(5, number, number, number));
    EXPECT_EQ(node.receive(boot(5, 2, 2, 2)), Ids{});
    EXPECT_EQ(node.receive(boot(5, 1, 1, 1)), Ids{10});
}

TEST(JournalNotices, TheLastEightJournalsOfAPeerAreRemembered) {
    Member node;
    for (uint64_t number = 1; number <= 9; ++number)
        node.receive(boot(number, number, 0, 0), boot(7, 70, 10, 11));
    node.restart();
    node.receive(boot(2, 20, 0, 0));
    EXPECT_TRUE(node.distrusts_peer());
    node.receive(boot(1, 10, 0, 0));
    EXPECT_FALSE(node.distrusts_peer());
}

}  // namespace
}  // namespace holdfast::node::journal_notices_test
