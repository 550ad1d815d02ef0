// When a linearizable read gets its result, and how a sender's account is brought up to date.
#include "node/testing/part_test.h"

namespace holdfast::node::testing::waiting_reads {

class WaitingReads : public PartTest {
  protected:
    WaitingReads() { context_.head.number = Height(5); }
    consensus::ReadId begin() {
        const auto done = [this](const Result<Height>& result) {
            results_.emplace_back(result ? std::to_string(result->value) : error_of(result));
        };
        return reads_.begin(done).value_or(consensus::ReadId{});
    }
    using Results = std::vector<std::string>;
    Results results() { return std::exchange(results_, {}); }

    Results results_;
    Reads reads_{context_};
};

TEST_F(WaitingReads, GetTheHeadAtOnceIfItIsNewEnough) {
    const auto first = begin(), second = begin();
    reads_.on_read_at({.id = first, .height = Height(4)});
    reads_.on_read_at({.id = second, .height = Height(5)});
    reads_.on_read_at({.id = second, .height = Height(5)});
    EXPECT_EQ(results(), (Results{"5", "5"}));
    EXPECT_FALSE(reads_.deadline());
}

TEST_F(WaitingReads, WaitForTheirPositionAndItsBlock) {
    begin();
    reads_.on_read_at({.id = begin(), .height = Height(7)});
    reads_.on_executed(Height(6));
    EXPECT_EQ(results(), Results{});
    reads_.on_executed(Height(7));
    EXPECT_EQ(results(), Results{"7"});
    EXPECT_EQ(reads_.waiting(), 1U);
}

TEST_F(WaitingReads, AreConfirmedUpToOneOfThem) {
    begin();
    const auto second = begin(), third = begin();
    reads_.confirm_upto(second);
    EXPECT_EQ(results(), (Results{"5", "5"}));
    EXPECT_EQ(reads_.last(), third);
}

TEST_F(WaitingReads, FailIfTheEngineRefuses) {
    begin();
    const consensus::ReadRefused refused{.id = begin(), .why = "no leader is known"};
    reads_.on_refused(refused);
    reads_.on_refused(refused);
    EXPECT_EQ(results(), Results{"node.no_leader"});
}

TEST_F(WaitingReads, TimeOutAfterFiveSeconds) {
    begin();
    clock_.advance(1us);
    begin();
    EXPECT_EQ(reads_.deadline(), in(5s - 1us));
    clock_.advance(5s - 1us);
    reads_.on_tick();
    EXPECT_EQ(results(), Results{"node.timeout"});
}

TEST_F(WaitingReads, AreLimitedInNumber) {
    for (int i = 0; i < 8192; ++i) begin();
    EXPECT_EQ(results(), Results{});
    EXPECT_EQ(begin(), consensus::ReadId{});
    EXPECT_EQ(results(), Results{"node.overloaded"});
    reads_.fail_all({errc::stopped, ""});
    EXPECT_EQ(results(), Results(8192, "node.stopped"));
}

TEST_F(WaitingReads, AreRefusedByAStoppedNode) {
    context_.problem = "the disk has failed";
    EXPECT_EQ(begin(), consensus::ReadId{});
    EXPECT_EQ(results(), Results{"node.stopped"});
}

static chain::AccountFunds funds(uint64_t account, uint64_t nonce) {
    return {.address = ledger::testing::plain_address(account), .nonce = nonce, .balance = {}};
}

TEST(RecentChangesOfSenders, GiveTheNewestStateAfterTheRead) {
    RecentChanges changes(Height(10));
    changes.add({funds(1, 11), funds(2, 11)});
    changes.add({funds(1, 12), funds(4, 12)});
    EXPECT_EQ(changes.update({Height(10), funds(1, 0)}).value().nonce, 12U);
    EXPECT_EQ(changes.update({Height(10), funds(2, 0)}).value().nonce, 11U);
    EXPECT_EQ(changes.update({Height(10), funds(3, 0)}).value().nonce, 0U);
    EXPECT_EQ(changes.update({Height(11), funds(2, 7)}).value().nonce, 7U);
}

TEST(RecentChangesOfSenders, ReachEightBlocksBack) {
    RecentChanges changes(Height(0));
    for (int i = 0; i < 9; ++i) changes.add({});
    EXPECT_TRUE(changes.update({Height(1), funds(1, 0)}));
    EXPECT_FALSE(changes.update({Height(0), funds(1, 0)}));
}

}  // namespace holdfast::node::testing::waiting_reads
