// Members with real engines whose execution stands still: how much they take in meanwhile, and that
// no block is lost by the limit.
#include "node/engines/engines.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node::testing::engine_inbox_tests {
namespace {

using chain::EngineKind;

constexpr size_t limit_bytes = 256 << 10, data_bytes = 20'000;
/// With its transaction's fields, and the pipeline's allowance.
constexpr size_t one_block_bytes = data_bytes + 2'000;

class SlowExecution : public NodeTest, public ::testing::WithParamInterface<EngineKind> {
  protected:
    void SetUp() override {
        make(4, [](chain::Genesis& genesis) {
            genesis.engine = GetParam();
            genesis.parameters.payload_bytes_max = data_bytes + 500;
        });
        for (auto& one : machines_) {
            one->pipeline_bytes_max = limit_bytes;
            one->restore = [this, &it = *one](const RestoreArguments& arguments) {
                return restore_engine(genesis_,
                                      {.self = NodeId(it.id),
                                       .seed = 10 * it.id + it.boots,
                                       .voting_key = crypto::VotingKey(node_seed(it.id, 1)),
                                       .retained_bytes_max = limit_bytes},
                                      arguments);
            };
        }
        start_all();
        pass(2s);
        const bool leads = machine(1).status().agreement.leader == NodeId(4);
        slow_id_ = leads ? 3 : 4;
    }
    void pay(uint64_t count) {
        for (const uint64_t end = paid_ + count; paid_ < end; ++paid_) {
            EXPECT_TRUE(machine(1).node->submit(
                make_transaction(1, paid_, account(9), 1, Bytes(data_bytes))));
            pass(100ms);
        }
    }
    void stall(uint64_t id) { machine(id).lanes.stalled = env::Lane::execute; }
    const Pipeline& pipeline(uint64_t id) { return machine(id).node->pipeline(); }
    void expect_all_paid() {
        for (auto& one : machines_) one->lanes.stalled.reset();
        pass(15s);
        for (auto& one : machines_) EXPECT_EQ(one->balance(account(9)), U256(paid_)) << one->id;
    }

    uint64_t slow_id_ = 0, paid_ = 0;
};
INSTANTIATE_TEST_SUITE_P(Engines, SlowExecution,
                         ::testing::Values(EngineKind::raft, EngineKind::paxos, EngineKind::bft));

TEST_P(SlowExecution, OfOneMemberFillsNeitherItsMemoryNorItsJournal) {
    stall(slow_id_);
    pay(60);
    pass(10s);
    EXPECT_EQ(machine(1).balance(account(9)), U256(paid_)) << "the others keep working";
    EXPECT_TRUE(pipeline(slow_id_).is_full());
    EXPECT_LT(pipeline(slow_id_).bytes(), limit_bytes + 2 * one_block_bytes);
    EXPECT_LT(machine(slow_id_).status().journal_bytes, 2 * limit_bytes);
    expect_all_paid();
    EXPECT_EQ(machine(slow_id_).node->engine_inbox().bytes(), 0U);
}

TEST_P(SlowExecution, KeepsNoMessagesOfPeersThatAreGone) {
    stall(slow_id_);
    pay(30);
    Node& slow = *machine(slow_id_).node;
    ASSERT_GT(slow.engine_inbox().bytes(), 0U);
    slow.on_neighbours({});
    EXPECT_EQ(slow.engine_inbox().bytes(), 0U);
    expect_all_paid();
}

TEST_P(SlowExecution, KeepsOnlySoManyMessages) {
    stall(slow_id_);
    pay(30);
    pass(10s);
    const Buffer large = encode_message(EngineMessage{Bytes(1 << 20)});
    for (int count = 0; count < 40; ++count) machine(slow_id_).node->on_message(NodeId(2), large);
    EXPECT_GT(machine(slow_id_).node->engine_inbox().bytes(), EngineInbox::bytes_max / 2);
    EXPECT_LE(machine(slow_id_).node->engine_inbox().bytes(), EngineInbox::bytes_max);
    pay(5);
    expect_all_paid();
}

TEST_P(SlowExecution, OfAllMembersLosesNoBlockThoughAllRestart) {
    for (auto& one : machines_) stall(one->id);
    pay(30);
    pass(5s);
    // Only the journals have these payments, since a restart empties the pools.
    paid_ = 0;
    for (const Buffer& payload : pipeline(1).unexecuted())
        paid_ += chain::decode_payload(*payload)->transactions.size();
    ASSERT_GT(paid_ * data_bytes, limit_bytes / 4);
    for (auto& one : machines_) one->crash();
    start_all();
    pass(5s);
    for (auto& one : machines_) {
        EXPECT_GT(pipeline(one->id).bytes(), paid_ * data_bytes);
        EXPECT_LT(pipeline(one->id).bytes(), limit_bytes + 2 * one_block_bytes);
        EXPECT_LT(pipeline(one->id).decoded_bytes(), limit_bytes / 4 + one_block_bytes);
    }
    expect_all_paid();
}

}  // namespace
}  // namespace holdfast::node::testing::engine_inbox_tests
