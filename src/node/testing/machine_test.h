// One node over doubles, with a disk that outlives its crashes.
#pragma once

#include "env/memory_pieces.h"
#include "ledger/contracts/members/validators.h"
#include "node/testing/actors_test.h"
#include "node/testing/engines_test.h"

namespace holdfast::node::testing {

/// One node with its own disk; `crash` keeps the disk.
struct Machine final : Events {
    Machine(const chain::Genesis& ledger, uint64_t number, Wire& wire, FakeClock& time)
        : genesis(ledger), id(number), clock(time), transport(wire, NodeId(number)) {
        EXPECT_TRUE(ledger::Ledger::create(store, genesis));
        EXPECT_TRUE(journal::Journal::create(
            device, {.genesis = chain::genesis_hash(genesis), .node = NodeId(id)},
            journal::JoinMode::newborn, id));
    }
    void start(uint64_t blocks_kept = 0, Bootstrap bootstrap = {}) {
        lanes.clear();
        journal.emplace(device);
        Config config;
        config.self = NodeId(id);
        config.voting_key = voting_key.value_or(crypto::VotingKey(node_seed(id, 1)));
        config.fresh_incarnation = 1000 * ++boots + id;
        config.bootstrap = std::move(bootstrap);
        config.observer = observer;
        config.blocks_kept = blocks_kept;
        config.block_bytes_kept = block_bytes_kept;
        config.catch_up_blocks_max = catch_up_blocks_max;
        config.pipeline_bytes_max = pipeline_bytes_max;
        config.old_states = old_states;
        config.newest_rules = newest_rules;
        config.report_key = report_key;
        config.engine =
            [this](const RestoreArguments& arguments) -> std::unique_ptr<consensus::Engine> {
            if (restore) return restore(arguments);
            std::vector<NodeId> others;
            for (const auto& voter : arguments.base.members.voters)
                if (voter.id.value != id) others.push_back(voter.id);
            auto made =
                std::make_unique<DictatorEngine>(NodeId(id), others, arguments.base.applied);
            made->start(arguments.effects);
            engine = made.get();
            return made;
        };
        auto opened = Node::open(
            config, {transport, lanes, clock, store, *journal, *this, logger, &miner, &pieces},
            genesis);
        ASSERT_TRUE(opened) << describe(opened.error());
        node = std::move(*opened);
    }
    void crash() {
        node.reset();
        lanes.clear();
        miner.stop();
    }
    void on_block(const std::shared_ptr<const ledger::Executed>& executed) override {
        blocks.push_back(executed);
    }
    void on_rolled_back(const std::shared_ptr<const ledger::RolledBack>& taken) override {
        rolled_back.push_back(taken);
    }
    void on_jumped(const chain::Header& head) override { jumped_to = head.number; }
    void on_parameters(const chain::Genesis& now) override { in_force = now; }
    void on_peers(const PeerSet& peers) override {
        membership = peers.members;
        followers = peers.followers;
    }
    void on_turn(const chain::Recoveries& /*all*/, journal::JoinMode /*birth*/) override {
        is_to_start_again = true;
    }
    void on_stopped(const Error& reason) override { stopped = reason; }

    [[nodiscard]] NodeStatus status() const { return node->status(); }
    [[nodiscard]] U256 balance(const Address& address) const {
        const ledger::LedgerView reader(store.snapshot());
        return reader.account(address, reader.head())->balance;
    }

    chain::Genesis genesis;
    chain::Genesis in_force = genesis;  ///< with the parameters that were announced last
    uint64_t id;
    uint64_t boots = 0;
    FakeClock& clock;
    env::MemoryStore store;
    env::MemoryDevice device;
    ManualLanes lanes;
    WireTransport transport;
    HandMiner miner;
    env::MemoryPieces pieces;
    ObserverConfig observer;
    uint64_t block_bytes_kept = 0;
    uint64_t catch_up_blocks_max = 0;
    size_t pipeline_bytes_max = Config{}.pipeline_bytes_max;
    bool old_states = false;
    std::optional<journal::Journal> journal;
    std::unique_ptr<Node> node;
    Logger logger;
    EngineFactory restore;                              ///< of another engine than the dictator
    chain::RuleSet newest_rules = chain::newest_rules;  ///< known to it
    std::optional<crypto::VotingKey> voting_key;        ///< in place of one in memory
    std::optional<crypto::SecretKey> report_key;        ///< who pays for what it reports
    DictatorEngine* engine = nullptr;
    std::vector<std::shared_ptr<const ledger::Executed>> blocks;
    std::vector<std::shared_ptr<const ledger::RolledBack>> rolled_back;
    std::optional<Height> jumped_to;  ///< the block of its newest snapshot
    std::optional<chain::MemberSet> membership;
    std::vector<chain::Member> followers;
    std::optional<Error> stopped;
    bool is_to_start_again = false;
};

}  // namespace holdfast::node::testing
