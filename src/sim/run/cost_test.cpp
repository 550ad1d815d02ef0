// The cost of agreement for whole nodes, in bytes and in verified signatures: what their engines
// need without faults (bench/parts/agreement_bench.cpp), plus a block's certificate.
#include <gtest/gtest.h>

#include "node/node.h"
#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

constexpr Duration cost_from = 2s, cost_until = 8s;

/// Blocks, and the signatures checked and bytes sent for them: sums over all nodes.
struct Cost {
    uint64_t blocks = 0, checked = 0, sent = 0;
};

class Accountant final : public Checker {
  public:
    Accountant(const RunView& stage, Cost& cost) : stage_(stage), cost_(cost) {}
    [[nodiscard]] std::string_view name() const override { return "accountant"; }

    void after_event() override {
        if (!before_ && stage_.now() >= cost_from) before_ = so_far();
        if (!before_ || cost_.blocks > 0 || stage_.now() < cost_until) return;
        const Cost now = so_far();
        cost_ = {.blocks = now.blocks - before_->blocks,
                 .checked = now.checked - before_->checked,
                 .sent = now.sent - before_->sent};
    }
    void on_send(NodeId /*from*/, NodeId /*to*/, ByteView message) override {
        sent_ += message.size();
    }

  private:
    [[nodiscard]] Cost so_far() const {
        Cost sum{.sent = sent_};
        for (const NodeId id : stage_.nodes()) {
            const node::NodeStatus status = stage_.view(id).node->status();
            sum.blocks += status.head.value;
            sum.checked += status.counters.signatures_verified;
        }
        return sum;
    }
    const RunView& stage_;
    Cost& cost_;
    std::optional<Cost> before_;
    uint64_t sent_ = 0;
};

/// On links that are faster than the check of a quorum's votes, as in one data center.
Cost cost_among(uint64_t nodes, uint64_t calls) {
    Plan plan{.engine = "bft", .nodes = nodes, .duration = cost_until + 1s, .streams = false};
    plan.delay_us = 100;
    for (uint64_t i = 0; i < calls; ++i)
        plan.operations.push_back({.at = cost_until * i / calls,
                                   .kind = OperationKind::transfer,
                                   .account = i % plan.accounts,
                                   .node = NodeId(1 + i % nodes)});
    Cost cost;
    const Outcome outcome = run_plan(plan, {.onlooker = [&](const RunView& stage) {
                                         return std::make_unique<Accountant>(stage, cost);
                                     }});
    EXPECT_EQ(outcome.verdict, Verdict::held);
    EXPECT_GE(cost.blocks, nodes * 5);
    return cost;
}

double checked_for_a_block(uint64_t nodes, uint64_t calls) {
    const Cost cost = cost_among(nodes, calls);
    return static_cast<double>(cost.checked) / static_cast<double>(cost.blocks);
}

// The leader's proposal, and the signatures that a node needs in addition to its own for three
// quorums: to notarize, to finalize, to attest. Sometimes one more, if the others arrive before its
// own is synced.
TEST(Cost, OfABlockIsThreeQuorumsOfSignatures) {
    for (const uint64_t nodes : {4U, 7U, 10U}) {
        const uint64_t quorum = 2 * nodes / 3 + 1;
        const auto most = static_cast<double>(1 + 3 * (quorum - 1) + 1);
        for (const uint64_t calls : {0U, 100U})
            EXPECT_LE(checked_for_a_block(nodes, calls), most) << nodes << " nodes, " << calls;
    }
}

// With whole certificates, a message would grow with the members too.
TEST(Cost, InBytesForEachPeerHardlyGrowsUpToFortyMembers) {
    const auto sent_to_each_peer = [](uint64_t nodes) {
        const Cost cost = cost_among(nodes, 0);
        return cost.sent / cost.blocks / (nodes - 1);
    };
    EXPECT_LE(sent_to_each_peer(40), sent_to_each_peer(4) * 3 / 2);
}

}  // namespace
}  // namespace holdfast::sim
