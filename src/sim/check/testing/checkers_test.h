// A stage without a world: hand-made histories, reported to all checkers as the world would do it.
#pragma once

#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/raft/messages.h"
#include "env/memory_store.h"
#include "node/shared/messages.h"
#include "sim/check/checkers.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim::testing {

/// An engine whose probe is what the test sets.
class FakeEngine final : public consensus::Engine {
  public:
    void step(Instant /*now*/, consensus::Input /*input*/, consensus::Effects& /*out*/) override {}
    [[nodiscard]] consensus::EngineStatus status() const override { return {}; }
    [[nodiscard]] consensus::Probe probe() const override {
        consensus::Probe probe{
            {"role", leads ? 3 : 0},  {"term", term},     {"vote", vote},  {"last", last},
            {"last_term", last_term}, {"commit", commit}, {"reads", reads}};
        for (const auto& [voter_id, match] : matches) {
            probe.emplace_back("peer", voter_id.node.value);
            probe.emplace_back("peer_incarnation", voter_id.incarnation);
            probe.emplace_back("peer_rejoined", voter_id.rejoined ? 1 : 0);
            probe.emplace_back("peer_match", match);
        }
        return probe;
    }
    bool leads = false;
    uint64_t term = 0, vote = 0, last = 0, last_term = 0, commit = 0, reads = 0;
    std::vector<std::pair<VoterId, uint64_t>> matches;
};

class History final : public RunView {
  public:
    History();

    [[nodiscard]] const Plan& plan() const override { return plan_; }
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Duration now() const override { return {}; }
    [[nodiscard]] std::vector<NodeId> nodes() const override {
        return {NodeId(1), NodeId(2), NodeId(3)};
    }
    [[nodiscard]] NodeView view(NodeId node) const override {
        const env::MemoryStore& store = *stores.at(node);
        return {.id = node, .up = true, .store = &store, .fingerprint = [&store](env::Column one) {
                    return store.fingerprint(one);
                }};
    }
    [[nodiscard]] std::vector<NodeId> core() const override { return healed; }

    template <class F>
    void notify(F what) {
        for (const auto& checker : checkers) what(*checker);
    }
    void start(NodeId node, std::vector<consensus::JournalRecord> records = {});
    void effects(NodeId node, const std::vector<consensus::Effect>& effects);
    /// What the node promises and writes is durable at once, unless `torn`.
    void write(NodeId node, uint64_t first, std::vector<raft::Entry> entries, bool torn = false);
    void promise(NodeId node, uint64_t term, uint64_t vote);
    /// The engine's effect, and the node's message.
    void send(NodeId from, NodeId to, const raft::Body& body);
    void on_send(NodeId from, NodeId to, const raft::Body& body, uint64_t term);
    consensus::Deliver deliver(uint64_t position, uint64_t index, uint64_t term) const;
    void block(NodeId node, const ledger::Executed& executed);
    ledger::Executed execute(NodeId node, std::vector<ledger::TransactionPtr> transactions);
    void made(const ledger::TransactionPtr& transaction);
    /// Node 1 leads in term 1 by the vote of 2; a no-op and the block with `transfer(0, 0, 0)` are
    /// written on 1 and 2, committed, delivered and executed there.
    void first_block();

    /// Names of the checkers that have found something since the last call.
    std::set<std::string> findings();

    static raft::Entry entry(uint64_t term, raft::EntryKind kind, uint64_t position,
                             std::string_view data);
    static raft::Entry configuration(uint64_t term, uint64_t position, uint64_t epoch,
                                     std::vector<raft::Seat> voters);

    std::map<NodeId, std::unique_ptr<env::MemoryStore>> stores;
    std::map<NodeId, std::unique_ptr<ledger::Ledger>> ledgers;
    std::map<NodeId, FakeEngine> engines;
    std::map<NodeId, uint64_t> tokens;
    std::map<NodeId, std::vector<consensus::JournalRecord>> journals;
    std::vector<CheckerPtr> checkers;
    std::vector<NodeId> healed;
    std::vector<std::string> finding_texts;  ///< of the last findings

  private:
    void persist(NodeId node, const raft::Record& record, bool torn);
    Plan plan_;
    chain::Genesis genesis_;
};

inline const NodeId one(1), two(2), three(3);

/// A test adds a little to a history with one block. The checkers then find something or nothing.
class CheckerTest : public ::testing::Test {
  protected:
    CheckerTest() { h.first_block(); }
    void holds() { EXPECT_THAT(h.findings(), ::testing::IsEmpty()) << finding_texts(); }
    void flags(std::string_view name) {
        EXPECT_THAT(h.findings(), ::testing::Contains(std::string(name))) << finding_texts();
    }
    [[nodiscard]] std::string finding_texts() const {
        return ::testing::PrintToString(h.finding_texts);
    }
    History h;
};

}  // namespace holdfast::sim::testing
