// Catching up from peers with an old program, or with useless answers, and with a slow disk.
#include "base/portion.h"
#include "ledger/testing/parameter_votes.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class SyncTest : public NodeTest {
    void TearDown() override { portion_factor = 0; }
};

// A program of the first release stops at the vote, but still offers the block that has it.
TEST_F(SyncTest, ASnapshotOfTheBlockWithTheVoteBringsTheNewRules) {
    make(5);
    machine(2).newest_rules = {};
    for (uint64_t id = 1; id <= 5; ++id) machine(id).start(id == 3 ? 0 : 16);
    cut_.insert(3);
    execute_each(0, 130);
    vote_for_newest_rules(130);
    execute_each(131, 134);
    ASSERT_EQ(machine(2).status().certified, Height(131));
    cut_ = {1, 4, 5};
    pass(10s);
    EXPECT_GE(machine(3).status().head, Height(131));
    EXPECT_EQ(machine(3).status().rules, chain::newest_rules);
    cut_.clear();
    pass(20s);
    EXPECT_FALSE(machine(3).stopped) << machine(3).stopped->detail;
    EXPECT_EQ(machine(3).status().head_hash, machine(1).status().head_hash);
}

TEST_F(SyncTest, ASnapshotBringsParametersThatApplyFromTheNextBlock) {
    make(3, [](chain::Genesis& genesis) { genesis.rules = chain::newest_rules; });
    for (auto& one : machines_) one->start(16);
    cut_.insert(3);
    const Bytes call = ledger::testing::approved_decision(
        chain::genesis_hash(genesis_), 1,
        {.from = Height(131), .changes = {{"gasLimit", U256(20'000'000)}}},
        {account_key(1), account_key(2)});
    EXPECT_TRUE(
        machine(1).node->submit(make_transaction(1, 0, ledger::parameters_address(), 0, call)));
    run_until_idle();
    for (uint64_t nonce = 1; machine(1).status().head < Height(130); ++nonce)
        execute_each(nonce, nonce + 1);
    cut_ = {1};  // so that no block follows
    pass(20s);
    ASSERT_EQ(machine(3).status().counters.snapshots_synced, 1U);
    ASSERT_EQ(machine(3).status().head, Height(130));
    EXPECT_EQ(machine(3).in_force.gas_limit, 20'000'000U);
}

TEST_F(SyncTest, ASnapshotArrivesThoughEachChunkIsLostTwice) {
    leave_behind_the_pruned();
    portion_factor = 1;
    std::map<Bytes, int> responses;  // by cursor
    tamper_ = [&](Wire::Item& item) {
        const Message message = decode_message(*item.bytes).value();
        const auto* reply = std::get_if<ChunkReply>(&message);
        if (reply != nullptr && ++responses[reply->cursor] < 3) item.to = NodeId(99);
    };
    cut_ = {1};  // so that one snapshot is enough
    pass(90s);
    EXPECT_EQ(machine(3).status().head, machine(2).status().head);
    ASSERT_GE(responses.size(), 2U);
    EXPECT_EQ(responses[{}], 3) << "it never began again";
}

// Of two peers, the other one is asked.
TEST_F(SyncTest, LeavesAPeerWhoseSnapshotIsOfNoUse) {
    leave_behind_the_pruned();
    size_t lies = 0;
    NodeId byzantine_node;
    tamper_ = [&](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* offer = message ? std::get_if<SnapshotOffer>(&*message) : nullptr;
        if (offer == nullptr || !offer->block) return;
        if (byzantine_node == NodeId{}) byzantine_node = item.from;
        if (item.from != byzantine_node) return;
        ++lies;
        offer->members = {};
        item.bytes = encode_message(*message);
    };
    cut_.clear();
    pass(20s);
    EXPECT_EQ(lies, 1U);
    EXPECT_EQ(machine(3).status().head, machine(1).status().head);
}

// Node 3 has 5 blocks, and misses the next 125. Only `keeper` keeps them; 0: no node does.
class DeletedBlocks : public SyncTest {
  protected:
    void miss(uint64_t keeper, bool old_states) {
        make(5);
        machine(3).old_states = old_states;
        for (uint64_t id = 1; id <= 5; ++id) machine(id).start(id == 3 || id == keeper ? 0 : 16);
        execute_each(0, 5);
        cut_ = {3};
        execute_each(5, 130);
        cut_.clear();
    }
    uint64_t snapshots() { return machine(3).status().counters.snapshots_synced; }
    bool has_caught_up() { return machine(3).status().head >= Height(130); }
    bool has_old_state() {
        const ledger::LedgerView reader(machine(3).store.snapshot());
        return reader.account(account(9), Height(2)).has_value();
    }
};

TEST_F(DeletedBlocks, ComeFromTheOneMemberThatKeepsThem) {
    miss(5, false);
    pass(10s);
    EXPECT_TRUE(has_caught_up());
    EXPECT_EQ(snapshots(), 0U);
}

TEST_F(DeletedBlocks, ASilentMemberOnlyDelaysANodeWithoutOldStates) {
    miss(5, false);
    cut_ = {5};
    pass(10s);
    EXPECT_TRUE(has_caught_up());
    EXPECT_EQ(snapshots(), 1U);
}

TEST_F(DeletedBlocks, AMemberThatOnlyPromisesThemPreventsNoSnapshot) {
    miss(5, false);
    tamper_ = [](Wire::Item& item) {
        const Message message = decode_message(*item.bytes).value();
        const auto* reply = std::get_if<BlocksReply>(&message);
        if (reply != nullptr && item.from == NodeId(5) && !reply->blocks.empty())
            item.to = NodeId(99);
    };
    pass(30s);
    EXPECT_TRUE(has_caught_up());
    EXPECT_EQ(snapshots(), 1U);
}

TEST_F(DeletedBlocks, ANodeWithOldStatesWaitsForASilentMember) {
    miss(5, true);
    cut_ = {5};
    pass(30s);
    const std::string problem = machine(3).status().problem;
    EXPECT_TRUE(problem.contains("deleted at nodes 1, 2, 4; no answer from node 5")) << problem;
    cut_.clear();
    pass(20s);
    EXPECT_TRUE(has_caught_up());
    EXPECT_EQ(snapshots(), 0U);
    EXPECT_TRUE(has_old_state());
    EXPECT_EQ(machine(3).status().problem, "");
}

TEST_F(DeletedBlocks, OldStatesStayUntilTheOperatorGivesThemUp) {
    miss(0, true);
    pass(30s);
    const NodeStatus status = machine(3).status();
    EXPECT_FALSE(status.is_ready);
    EXPECT_TRUE(status.problem.contains("store.old_states = false")) << status.problem;
    EXPECT_TRUE(has_old_state());
    machine(3).crash();
    machine(3).old_states = false;
    machine(3).start();
    pass(10s);
    EXPECT_TRUE(has_caught_up());
}

TEST_F(SyncTest, ANodeWithoutBlocksHasNoOldStatesToLose) {
    leave_behind_the_pruned();
    machine(3).crash();
    machine(3).old_states = true;
    machine(3).start();
    cut_.clear();
    pass(10s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 1U);
}

// Node 3 has caught up at block 6. Its engine learns of that after a flush, which takes long.
class SlowFlush : public SyncTest {
  protected:
    void SetUp() override {
        make(3);
        for (auto& one : machines_) one->start(16);
        cut_ = {3};
        execute_each(0, 5);
        cut_.clear();
        machine(3).lanes.stalled = env::Lane::bulk;
        execute_each(5, 6);
        ASSERT_EQ(machine(3).status().head, Height(6));
    }
    void expect_engine_to_follow() {
        Machine& slow = machine(3);
        ASSERT_GT(ledger::LedgerView(slow.store.snapshot()).lowest_block(), Height(6));
        ASSERT_EQ(slow.engine->next(), Height(1));
        while (slow.engine->next() == Height(1)) ASSERT_TRUE(slow.lanes.run_one(env::Lane::bulk));
        EXPECT_EQ(slow.engine->next(), Height(7));
        slow.lanes.stalled.reset();
        run_until_idle();
        EXPECT_EQ(slow.engine->next(), machine(1).engine->next());
        expect_same_heads();
    }
};

TEST_F(SlowFlush, EndsAfterItsBlockWasPruned) {
    execute_each(6, 130);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 0U);
    expect_engine_to_follow();
}

TEST_F(SlowFlush, EndsAfterASnapshotReplacedItsBlock) {
    cut_ = {3};
    execute_each(6, 130);
    cut_.clear();
    execute_each(130, 131);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 1U);
    expect_engine_to_follow();
}

// The first peer that offers a snapshot sends only these messages from then on, again and again.
class InsistentSource : public SyncTest {
  protected:
    void expect_to_catch_up_despite(const std::vector<Message>& messages) {
        leave_behind_the_pruned();
        NodeId insistent;
        tamper_ = [&](Wire::Item& item) {
            if (!std::holds_alternative<SnapshotOffer>(decode_message(*item.bytes).value())) return;
            if (insistent == NodeId{}) insistent = item.from;
            if (item.from == insistent) item.to = NodeId(99);
        };
        cut_.clear();
        for (int i = 0; i < 200; ++i) {
            pass(100ms);
            if (insistent == NodeId{}) continue;
            for (const Message& one : messages)
                machine(3).node->on_message(insistent, encode_message(one));
        }
        EXPECT_GE(machine(3).status().head, Height(130));
        tamper_ = {};
    }
};

TEST_F(InsistentSource, IsLeftThoughItRepeatsAnEmptyOffer) {
    expect_to_catch_up_despite({SnapshotOffer{}});
}

TEST_F(InsistentSource, IsLeftThoughItBeginsAgainAfterEachBadOffer) {
    SnapshotOffer bad;
    bad.block.emplace();
    expect_to_catch_up_despite({bad, BlocksReply{.lowest = Height(1000)}});
}

// If the members have changed meanwhile, the present ones send nothing to a node that lost its seat
// long ago. And all others that it knows may be of no use.
TEST_F(SyncTest, AlsoQueriesAPeerThatSendsNothingByItself) {
    make(5);
    start_all();
    run_until_idle();
    cut_ = {3};
    execute_each(0, 5);
    cut_.clear();
    deaf_to_engine_ = 3;
    tamper_ = [](Wire::Item& item) {
        if (item.to != NodeId(3)) return;
        const auto message = decode_message(*item.bytes);
        const bool has_blocks = message && std::holds_alternative<BlocksReply>(*message);
        if (has_blocks != (item.from == NodeId(2))) item.to = NodeId(99);
    };
    pass(60s);
    EXPECT_GE(machine(3).status().head, Height(5));
}

}  // namespace
}  // namespace holdfast::node
