// A node whose blocks run on one lane while their parents are sealed on another.
#include "base/portion.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class TwoLanes : public NodeTest {
  protected:
    void SetUp() override {
        make(2, [](chain::Genesis& genesis) { genesis.rules = {7}; });
        start_all();
        run_until_idle();
    }
    void TearDown() override { portion_factor = 0; }

    /// Node 1 executes the blocks, each in one job. Node 2 then gets all at once, as large ones.
    void deliver_together(const std::function<void()>& make_blocks) {
        std::vector<Wire::Item> held;
        tamper_ = [&](const Wire::Item& item) {
            if (item.to == NodeId(2) && is_from_engine(item.bytes)) held.push_back(item);
        };
        cut_.insert(2);
        make_blocks();
        cut_.clear();
        tamper_ = nullptr;
        portion_factor = 1;
        for (const Wire::Item& item : held) machine(2).node->on_message(item.from, item.bytes);
        drain(env::Lane::verify);
        drain(env::Lane::execute);
    }
    size_t drain(env::Lane lane) {
        size_t jobs = 0;
        while (machine(2).lanes.run_one(lane)) ++jobs;
        return jobs;
    }
};

TEST_F(TwoLanes, RunsFourBlocksAheadOfTheSeal) {
    deliver_together([&] { execute_each(0, 6); });
    EXPECT_EQ(drain(env::Lane::run), 4U);
    EXPECT_EQ(machine(2).balance(account(9)), U256(0));
    ASSERT_TRUE(machine(2).lanes.run_one(env::Lane::execute));
    EXPECT_EQ(machine(2).balance(account(9)), U256(1));
    EXPECT_EQ(drain(env::Lane::run), 1U);
    run_until_idle();
    expect_same_heads();
}

TEST_F(TwoLanes, ExecutesAgainWhatRanByTheOldRules) {
    deliver_together([&] {
        vote_for_newest_rules(0);
        execute_each(1, 7);
    });
    EXPECT_EQ(drain(env::Lane::run), 4U);
    EXPECT_EQ(drain(env::Lane::execute), 2U) << "the vote is sealed, and the next run refused";
    EXPECT_EQ(machine(2).balance(account(9)), U256(0));
    run_until_idle();
    expect_same_heads();
}

}  // namespace
}  // namespace holdfast::node
