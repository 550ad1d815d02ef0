// Which notices of a future member a node sends, accepts and brings to the ledger, and when.
#include "ledger/contracts/members/arrivals.h"
#include "node/members/arrivals.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::arrival_notices_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using ledger::testing::make_member;
using ledger::testing::member_key;

/// Member 5 is expected.
struct Arriving : PartContext {
    explicit Arriving(uint64_t self) : PartContext(self) {
        decide(chain::AddMember{make_member(5)});
        context.outsiders.followers = {make_member(5)};
        add_blocks(1);
    }
    [[nodiscard]] ArrivalNotice notice(uint64_t id = 5, uint64_t signer = 5) const {
        const chain::Arrival arrival{NodeId(id), context.head.number, context.head_hash};
        return {arrival, chain::sign(arrival, member_key(signer), context.instance)};
    }
    void receive(const ArrivalNotice& one) { arrivals.on_message(NodeId(5), one); }
    void tick_after(Duration time) {
        clock.advance(time);
        arrivals.on_tick();
    }
    bool is_caught_up = true;
    Arrivals arrivals{context, payer, [this] { return is_caught_up; }};
};

TEST(ArrivalNotices, TheFirstMemberBringsOneAtOnceAndAgainAfterTenSeconds) {
    Arriving node(1);
    const ArrivalNotice notice = node.notice();
    node.receive(notice);
    ASSERT_EQ(node.paid.size(), 1U);
    EXPECT_EQ(node.paid[0]->transaction.to, ledger::validators_address());
    EXPECT_EQ(node.paid[0]->transaction.data,
              ledger::encode_arrive(notice.arrival, notice.signature));
    node.tick_after(10s - moment);
    EXPECT_EQ(node.paid.size(), 1U);
    node.clock.advance(moment);
    node.receive(notice);
    EXPECT_EQ(node.paid.size(), 2U);
    EXPECT_EQ(node.take_receivers(), Ids{});
}

TEST(ArrivalNotices, ALaterMemberWaitsItsTurnAndBringsTheNewest) {
    Arriving node(3);
    node.receive(node.notice());
    node.clock.advance(4s - moment);
    node.add_blocks(1);
    const ArrivalNotice newest = node.notice();
    node.receive(newest);
    EXPECT_TRUE(node.paid.empty());
    node.tick_after(moment);
    ASSERT_EQ(node.paid.size(), 1U);
    EXPECT_EQ(node.paid[0]->transaction.data,
              ledger::encode_arrive(newest.arrival, newest.signature));
}

TEST(ArrivalNotices, AreRefusedUnlessTheExpectedMemberSignedForItself) {
    Arriving node(1);
    node.arrivals.on_message(NodeId(6), node.notice(6, 6));
    node.receive(node.notice(6, 5));
    node.receive(node.notice(5, 6));
    EXPECT_EQ(node.context.counters.messages_refused, 3U);
    EXPECT_TRUE(node.paid.empty());
}

TEST(ArrivalNotices, AreNotBroughtForAnotherBlockOrOneThatIsNearlyTooOld) {
    Arriving node(1);
    const ArrivalNotice old = node.notice();
    node.context.head_hash = {};
    node.receive(node.notice());
    EXPECT_TRUE(node.paid.empty());
    node.add_blocks(ledger::arrival_age_max - 32);
    node.receive(old);
    EXPECT_EQ(node.paid.size(), 1U);
    node.add_blocks(1);
    node.tick_after(10s);
    EXPECT_EQ(node.paid.size(), 1U);
}

TEST(ArrivalNotices, AreForgottenOnceTheLedgerHasOne) {
    Arriving node(1);
    node.receive(node.notice());
    ASSERT_TRUE(node.net.call(0, ledger::validators_address(), node.paid.at(0)->transaction.data));
    node.tick_after(10s);
    EXPECT_EQ(node.paid.size(), 1U);
}

TEST(ArrivalNotices, AreSentEachSecondAndTheNewcomerPaysAfterAllMembers) {
    Arriving node(5);
    node.arrivals.on_tick();
    EXPECT_EQ(node.take<ArrivalNotice>().find(4)->second.signature, node.notice().signature);
    EXPECT_EQ(node.arrivals.deadline(), node.clock.now() + 1s);
    node.tick_after(1s - moment);
    EXPECT_EQ(node.take_receivers(), Ids{});
    node.tick_after(moment);
    EXPECT_EQ(node.take_receivers(), (Ids{1, 2, 3, 4}));
    node.tick_after(6s);
    EXPECT_TRUE(node.paid.empty());
    node.tick_after(1s);
    EXPECT_EQ(node.paid.size(), 1U);
}

TEST(ArrivalNotices, AreNotSentByANodeThatCannotTakeItsSeat) {
    const std::vector<void (*)(Arriving&)> reasons{
        [](Arriving& node) { node.is_caught_up = false; },
        [](Arriving& node) { node.context.observes = true; },
        [](Arriving& node) { node.context.rules = {3}; },
        [](Arriving& node) { node.context.awaited.emplace(); },
        [](Arriving& node) { node.context.outsiders.followers.clear(); }};
    for (const auto& reason : reasons) {
        Arriving node(5);
        reason(node);
        node.arrivals.on_tick();
        EXPECT_EQ(node.take_receivers(), Ids{});
    }
}

TEST(ArrivalNotices, ASlowDeviceGetsOneAtATime) {
    Arriving node(5);
    node.context.config.voting_key = crypto::VotingKey(std::make_shared<TestDevice>());
    node.arrivals.on_tick();
    node.add_blocks(1);
    node.tick_after(1s);
    node.run_lanes();
    EXPECT_EQ(node.take_receivers(), (Ids{1, 2, 3, 4}));
}

}  // namespace
}  // namespace holdfast::node::arrival_notices_test
