// Whole nodes with proof of work, over doubles: forks and how they end, what is final, who joins,
// and peers that send blocks without work.
#include "consensus/pow/pow.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

constexpr uint64_t depth = 3;
const U256 reward(5'000);

class OpenNodeTest : public NodeTest {
  protected:
    void make_open(uint64_t nodes, size_t retained_blocks = 256) {
        make(nodes, [](chain::Genesis& genesis) {
            genesis.engine = chain::EngineKind::pow;
            genesis.timestamp = 1'700'000'000;
            genesis.pow = {.hashes = 8,
                           .hashes_min = 2,
                           .interval_ms = 60'000,  // so that no block of a test is an old one
                           .half_life_ms = 6'000'000,
                           .final_depth = depth,
                           .block_reward = reward};
        });
        for (auto& one : machines_) {
            one->restore = [id = one->id, retained_blocks,
                            genesis = genesis_](const RestoreArguments& arguments) {
                pow::Config config = pow::config_for(genesis);
                config.self = NodeId(id);
                config.mines = true;
                config.refresh = 250ms;
                config.rules.final_time_ms = 0;  // a block comes whenever the test wants one
                config.retained_blocks = retained_blocks;
                return pow::restore(config, arguments.base, arguments.records, arguments.health,
                                    arguments.now, arguments.effects);
            };
            one->start();
        }
        meet();
    }
    /// Everybody is told whom he can reach.
    void introduce() {
        for (auto& one : machines_) {
            if (!one->node) continue;
            std::vector<NodeId> reachable;
            for (auto& other : machines_)
                if (other->node && other->id != one->id && !cut_.contains(one->id) &&
                    !cut_.contains(other->id))
                    reachable.push_back(NodeId(other->id));
            one->node->on_neighbours(std::move(reachable));
        }
    }
    void meet() {
        introduce();
        run_until_idle();
    }
    void cut_off(uint64_t id) {
        cut_.insert(id);
        meet();
        pass(3s);  // until who is alone knows it
    }
    void heal() {
        cut_.clear();
        meet();
        pass(1s);
    }
    void mine(uint64_t id, int blocks = 1) {
        for (int i = 0; i < blocks; ++i) {
            clock_.advance(1s);
            tick_all();
            run_until_idle();
            ASSERT_TRUE(machine(id).miner.is_busy()) << "node " << id << " has nothing to work on";
            machine(id).miner.find();
            run_until_idle();
        }
    }
    [[nodiscard]] ledger::LedgerView reader(uint64_t id) {
        return ledger::LedgerView(machine(id).store.snapshot());
    }
};

TEST_F(OpenNodeTest, ATransferIsWorkedForExecutedEverywhereAndFinalOnceItIsBuried) {
    make_open(3);
    EXPECT_TRUE(machine(2).node->submit(make_transaction(1, 0, account(9), 77)));
    run_until_idle();
    mine(1);
    for (auto& one : machines_) {
        EXPECT_EQ(one->balance(account(9)), U256(77));
        EXPECT_EQ(one->status().pending_transactions, 0U);
        EXPECT_EQ(reader(one->id).final(), Height(0));
    }
    mine(3, depth);
    expect_same_heads();
    for (auto& one : machines_) EXPECT_EQ(reader(one->id).final(), Height(1));
    EXPECT_EQ(reader(1).issued(), reward * U256(1 + depth));
}

TEST_F(OpenNodeTest, TheLighterSideOfAForkGivesWayAndItsTransactionsWaitAgain) {
    make_open(3);
    mine(1);
    cut_off(3);
    EXPECT_TRUE(machine(3).node->submit(make_transaction(2, 0, account(9), 5)));
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(8), 7)));
    mine(3);
    mine(1, 2);
    EXPECT_EQ(machine(3).balance(account(9)), U256(5));
    EXPECT_EQ(machine(1).balance(account(8)), U256(7));
    heal();
    expect_same_heads();
    EXPECT_EQ(machine(3).balance(account(8)), U256(7));
    EXPECT_EQ(machine(3).balance(account(9)), U256(0)) << "its block is no more";
    EXPECT_EQ(machine(3).status().counters.blocks_rolled_back, 1U);
    ASSERT_EQ(machine(3).rolled_back.size(), 1U);
    pass(3s);  // it offers the transfer again
    mine(2);
    expect_same_heads();
    EXPECT_EQ(machine(1).balance(account(9)), U256(5));
}

TEST_F(OpenNodeTest, ARestartResumesWhereTheLedgerStands) {
    make_open(2);
    mine(1, 6);
    const Hash32 head = machine(2).status().head_hash;
    machine(2).crash();
    machine(2).start();
    EXPECT_EQ(machine(2).status().head_hash, head);
    EXPECT_EQ(machine(2).node->engine().final(), Height(3));
    meet();
    mine(2);
    mine(1);
    expect_same_heads();
    EXPECT_EQ(machine(1).status().head, Height(8));
}

TEST_F(OpenNodeTest, WhoWasAwayForLongFetchesBlocksAndGivesUpHisOwn) {
    make_open(3, 1);
    mine(1, 2);
    cut_off(3);
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 7)));
    mine(3);
    mine(1, 12);
    heal();
    pass(5s);
    mine(2);  // no block confirmed the newest one
    pass(5s);
    expect_same_heads();
    EXPECT_GT(machine(3).status().counters.blocks_synced, 0U);
    EXPECT_EQ(machine(3).balance(account(9)), U256(7));
    EXPECT_EQ(machine(3).status().state, NodeState::running);
}

TEST_F(OpenNodeTest, FetchedBlocksWaitForTheirTime) {
    constexpr WallMillis ahead = 100'000;
    make_open(3, 1);
    mine(1, 2);
    cut_off(3);
    machine(3).crash();
    mine(1, 6);
    clock_.wall_start += ahead;
    mine(1, 12);
    clock_.wall_start -= ahead;
    machine(3).start();
    heal();
    pass(30s);
    EXPECT_GT(machine(3).status().head, Height(2));
    EXPECT_LE(machine(3).status().head, Height(9));
    clock_.wall_start += ahead;
    pass(60s);
    EXPECT_GE(machine(3).status().head, Height(19));
}

TEST_F(OpenNodeTest, EachSearchForBlocksQueriesAllPeersAgain) {
    make_open(3, 1);
    cut_off(3);
    mine(1, 12);
    int requests = 0, requests_lost = std::numeric_limits<int>::max();
    tamper_ = [&](Wire::Item& item) {
        const bool signals =
            std::holds_alternative<BlocksRequest>(decode_message(*item.bytes).value());
        if (signals && ++requests <= requests_lost) item.to = NodeId(99);
    };
    heal();
    pass(10s);
    ASSERT_EQ(requests, 3) << "one search in vain";
    requests_lost = 4;
    for (int seconds = 0; requests == 3 && seconds < 60; ++seconds) pass(1s);
    pass(3s);
    EXPECT_GT(machine(3).status().counters.blocks_synced, 0U);
}

// Both sides keep their final blocks. They have restarted since then, and have no block in memory
// from before the last one that they share.
TEST_F(OpenNodeTest, TheLighterSideOfALongCutLearnsOfIt) {
    make_open(2);
    mine(1, 2);
    cut_off(2);
    machine(2).crash();
    machine(2).start();
    meet();
    pass(3s);  // until it knows that it is alone
    mine(1, 2 * depth);
    mine(2, 3 * depth);
    machine(1).crash();
    machine(1).start();
    heal();
    pass(5s);
    EXPECT_TRUE(machine(1).status().agreement.note.starts_with("more work is done below what is"))
        << machine(1).status().agreement.note;
    EXPECT_EQ(machine(2).status().agreement.note, "");
    EXPECT_EQ(machine(1).status().head, Height(2 + 2 * depth));
}

TEST_F(OpenNodeTest, BlocksWhoseTransactionsWereChangedOnTheWayAreNotKept) {
    make_open(3, 1);
    cut_off(3);
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 7)));
    mine(1, 12);
    // Node 1 leaves the transfer out of what it shows; node 2 shows everything.
    size_t changed = 0;
    std::vector<Buffer> kept;
    tamper_ = [&](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        if (!message || item.from != NodeId(1)) return;
        auto* reply = std::get_if<BlocksReply>(&*message);
        if (reply == nullptr || reply->blocks.empty() || reply->blocks[0].transactions.empty())
            return;
        reply->blocks[0].transactions.clear();
        ++changed;
        item.bytes = encode_message(*message);
    };
    heal();
    for (int i = 0; i < 10; ++i) {
        mine(2);
        pass(5s);
    }
    expect_same_heads();
    EXPECT_EQ(machine(3).balance(account(9)), U256(7));
    EXPECT_GT(changed, 0U);
    EXPECT_FALSE(machine(3).rolled_back.empty()) << "it had executed a block without work";
}

// Node 3 changes to the chain of node 2 while the blocks that it has asked node 1 for are on their
// way. They may come between any two things that its lanes do.
TEST_F(OpenNodeTest, FetchedBlocksMayComeAtAnyMomentOfAChangeOfChains) {
    int moments = 1;
    for (int moment = 1; moment <= moments; ++moment) {
        SCOPED_TRACE(moment);
        machines_.clear();
        wire_.items.clear();
        clock_ = {};
        cut_.clear();
        make_open(3, 1);
        cut_ = {1, 2};
        cut_off(3);
        mine(3, 2);
        mine(2, 3);
        mine(1, 12);
        Buffer blocks;
        tamper_ = [&blocks](Wire::Item& item) {
            const auto message = decode_message(*item.bytes);
            if (!message || !std::holds_alternative<BlocksReply>(*message)) return;
            blocks = std::exchange(item.bytes, make_buffer({}));
        };
        cut_ = {2};
        meet();
        for (int i = 0; i < 600 && !blocks; ++i) pass(100ms);
        ASSERT_TRUE(blocks);

        cut_ = {1};
        introduce();
        moments = 0;
        for (bool busy = true; busy;) {
            busy = deliver();
            while (machine(2).lanes.run_any()) busy = true;
            if (!machine(3).lanes.run_half()) continue;
            busy = true;
            if (++moments == moment) machine(3).node->on_message(NodeId(1), blocks);
        }
        EXPECT_FALSE(machine(3).rolled_back.empty());

        tamper_ = nullptr;
        cut_ = {2};
        meet();
        pass(5s);
        mine(1);
        pass(5s);
        EXPECT_EQ(machine(3).status().head, machine(1).status().head);
    }
    EXPECT_GT(moments, 10) << "a change of chains has more to it";
}

TEST_F(OpenNodeTest, ANodeWhoseStateDiffersBuildsUponNobodysBlocks) {
    make_open(3);
    chain::Account rich = chain::new_account();
    rich.balance = U256(42);
    const Hash32 key = crypto::keccak256(account(9).view());
    machine(3).crash();
    machine(3).store.write(
        {{env::Column::accounts, to_bytes(key.view()), chain::encode_account(rich)}});
    machine(3).start();
    meet();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 1)));
    run_until_idle();
    mine(1, 2);
    EXPECT_EQ(machine(2).status().head, Height(2));
    EXPECT_EQ(machine(3).status().head, Height(1)) << "block 2 names another state than this one's";
}

TEST_F(OpenNodeTest, WhoExecutesIsNotWokenForTheNextPayload) {
    make_open(1);
    pass(3s);  // until it knows that it is alone
    mine(1);
    ASSERT_TRUE(machine(1).miner.is_busy());
    machine(1).miner.find();
    while (machine(1).lanes.waiting(env::Lane::execute) == 0)
        ASSERT_TRUE(machine(1).lanes.run_any());
    clock_.advance(1ms);
    tick_all();
    const auto deadline = machine(1).node->deadline();
    EXPECT_TRUE(!deadline || *deadline > clock_.now());
    mine(1);
    EXPECT_EQ(machine(1).status().head, Height(3));
}

TEST_F(OpenNodeTest, MiningIsSwitched) {
    make_open(2);
    ASSERT_TRUE(machine(1).miner.is_busy());
    EXPECT_TRUE(machine(1).node->set_mining(false));
    run_until_idle();
    EXPECT_FALSE(machine(1).miner.is_busy());
    EXPECT_EQ(machine(1).status().agreement.role, "observer");
    EXPECT_TRUE(machine(1).node->set_mining(true));
    run_until_idle();
    EXPECT_TRUE(machine(1).miner.is_busy());
    EXPECT_EQ(machine(1).status().agreement.role, "miner");
}

TEST_F(OpenNodeTest, WhereNoNodeMinesNoNodeIsReady) {
    make_open(2);
    mine(1);
    cut_off(2);
    EXPECT_TRUE(machine(2).status().is_ready) << "it works alone";
    EXPECT_TRUE(machine(2).status().agreement.note.starts_with("alone: "));
    EXPECT_TRUE(machine(2).node->set_mining(false));
    run_until_idle();
    EXPECT_FALSE(machine(2).status().is_ready);
    EXPECT_TRUE(machine(2).status().problem.starts_with("no block can come: "))
        << machine(2).status().problem;
    heal();
    EXPECT_TRUE(machine(2).status().is_ready) << machine(2).status().problem;
    // Whether others mine is seen by their blocks alone.
    clock_.advance(20min);
    pass(1s);
    EXPECT_TRUE(machine(2).status().problem.starts_with("no block since ")) << "others are here";
    mine(1);
    EXPECT_TRUE(machine(2).status().is_ready) << machine(2).status().problem;
}

TEST_F(NodeTest, NoNodeMinesForAnEngineThatCountsVotes) {
    make(1);
    start_all();
    const auto response = machine(1).node->set_mining(true);
    ASSERT_FALSE(response);
    EXPECT_EQ(response.error().code, errc::no_work);
}

}  // namespace
}  // namespace holdfast::node
