// Checks that records are durable before anything depends on them.
#include <fmt/format.h>

#include "node/shared/messages.h"
#include "sim/check/checkers.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
namespace {

// A6: when a position is first delivered anywhere, a quorum of the deciding configuration has its
// entry durably, or its block in the ledger. It is not enough to look at the leader: it may commit
// what only its followers have on disk. A journal that is lost later counts, because it had the
// entry when it acknowledged it.

class Durability final : public Checker {
  public:
    explicit Durability(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "durability"; }

    void on_start(NodeId node, const NodeStart& start) override {
        in_ledger_[node] = start.base.applied;
    }
    void on_input(NodeId node, const consensus::Input& input) override {
        // Blocks from peers are flushed before the engine learns of them.
        if (const auto* synced = std::get_if<consensus::Synced>(&input))
            in_ledger_[node] = std::max(in_ledger_[node], synced->position);
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            const auto* deliver = std::get_if<consensus::Deliver>(&effect);
            if (deliver == nullptr || deliver->position <= delivered_) continue;
            delivered_ = deliver->position;
            check(node, *deliver);
        }
    }

  private:
    void check(NodeId node, const consensus::Deliver& deliver);

    std::shared_ptr<const RaftModel> raft_;
    std::map<NodeId, Height> in_ledger_;
    Height delivered_;
};

void Durability::check(NodeId node, const consensus::Deliver& deliver) {
    const auto checkpoint = decoded<raft::Checkpoint>(deliver.checkpoint);
    if (!checkpoint)
        return violated(fmt::format("node {} delivers {} without a mark", node, deliver.position));
    const ModelNode& deliverer = raft_->node(node);
    const uint64_t index = checkpoint->index.value;
    const ModelEntry* delivered_entry = deliverer.log.at(index);
    const auto holds = [&](const ModelNode& other) {
        const auto ledger = in_ledger_.find(other.voter_id.node);
        if (ledger != in_ledger_.end() && ledger->second >= deliver.position) return true;
        if (!other.has(index)) return false;
        const ModelEntry* entry = other.log.at(index);
        return entry == nullptr ||
               (entry->term == checkpoint->term.value &&
                (delivered_entry == nullptr || entry->print == delivered_entry->print));
    };
    // A leader decides by the newest configuration in its log at the start of the step. Other nodes
    // repeat a decision made elsewhere, under one that was in force there at or after this entry.
    const ModelStep& step = raft_->step();
    if (step.before.leads) {
        if (raft_->quorum(*step.configuration_before, holds)) return;
    } else {
        const auto& all = deliverer.log.configurations();
        for (auto it = all.rbegin(); it != all.rend(); ++it) {
            if (raft_->quorum(*it->second, holds)) return;
            if (it->first <= index) break;
        }
    }
    violated(fmt::format("node {} delivers {} (entry {} of term {}), which no quorum has on disk",
                         node, deliver.position, index, checkpoint->term));
}

}  // namespace

CheckerPtr make_durability(const Models& models) {
    return std::make_unique<Durability>(models);
}

// B2: what an engine takes for durable is durable, whether it uses that at the moment or not.

namespace {

class DurableBelief final : public Checker {
  public:
    [[nodiscard]] std::string_view name() const override { return "durable-belief"; }

    void on_start(NodeId node, const NodeStart& start) override {
        on_disk_[node] = {};
        for (const consensus::JournalRecord& record : start.records)
            on_disk_[node] = std::max(on_disk_[node], record.token);
    }
    void on_disk_synced(NodeId node, consensus::Token token) override {
        on_disk_[node] = std::max(on_disk_[node], token);
    }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> /*effects*/) override {
        for (const auto& [what, value] : engine.probe())
            if (what == "synced" && value > on_disk_[node].value)
                violated(fmt::format("node {} takes record {} for durable; the platter has {}",
                                     node, value, on_disk_[node]));
    }

  private:
    std::map<NodeId, consensus::Token> on_disk_;
};

}  // namespace

CheckerPtr make_durable_belief(const Models& /*models*/) {
    return std::make_unique<DurableBelief>();
}

// A9: effects after a Persist in their list take place only once the record is durable, and so is
// what a journal returns to the next boot.

namespace {

class ReleaseOrder final : public Checker {
  public:
    ReleaseOrder() : tag_(node::encode_message(node::EngineMessage{})->front()) {}
    [[nodiscard]] std::string_view name() const override { return "release-order"; }

    void on_start(NodeId node, const NodeStart& start) override {
        Boot& boot = boots_[node] = {};
        for (const auto& record : start.records)
            boot.on_disk = std::max(boot.on_disk, record.token);
    }
    // All that a journal holds counts as durable in the boot that reads it, but a process that was
    // killed may have left it in memory only.
    void on_unsynced_start(NodeId node) override {
        violated(fmt::format("node {} starts with records that are not on its platter", node));
    }
    void on_end(NodeId node, CrashCause /*why*/) override { boots_[node] = {}; }
    void on_disk_synced(NodeId node, consensus::Token token) override {
        boots_[node].on_disk = std::max(boots_[node].on_disk, token);
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        Boot& boot = boots_[node];
        consensus::Token barrier;
        for (const consensus::Effect& effect : effects) {
            if (const auto* persist = std::get_if<consensus::Persist>(&effect))
                barrier = persist->token;
            if (const auto* send = std::get_if<consensus::Send>(&effect))
                boot.unsent[mix(send->to.value, fingerprint(*send->bytes))].push_back(barrier);
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                if (barrier > boot.on_disk) boot.undelivered[deliver->position] = barrier;
        }
    }
    void on_send(NodeId from, NodeId to, ByteView message) override;
    void on_block(NodeId node, const ledger::Executed& executed) override;

  private:
    struct Boot {
        consensus::Token on_disk;
        /// Message -> the tokens that each copy of it must wait for.
        std::unordered_map<uint64_t, std::vector<consensus::Token>> unsent;
        std::map<Height, consensus::Token> undelivered;
    };
    uint8_t tag_;
    std::map<NodeId, Boot> boots_;
};

void ReleaseOrder::on_send(NodeId from, NodeId to, ByteView message) {
    if (message.empty() || message.front() != tag_) return;
    Boot& boot = boots_[from];
    const auto place = boot.unsent.find(mix(to.value, fingerprint(message.subspan(1))));
    if (place == boot.unsent.end())
        return violated(
            fmt::format("node {} sends to node {} what its engine did not say", from, to));
    // Equal copies are interchangeable: the one that waits for the least goes first.
    auto& tokens = place->second;
    const auto least = std::ranges::min_element(tokens);
    if (*least > boot.on_disk)
        violated(
            fmt::format("node {} sends to node {} what waits for record {}, with {} on its platter",
                        from, to, *least, boot.on_disk));
    tokens.erase(least);
    if (tokens.empty()) boot.unsent.erase(place);
}

void ReleaseOrder::on_block(NodeId node, const ledger::Executed& executed) {
    Boot& boot = boots_[node];
    const Height height = executed.block.header.number;
    while (!boot.undelivered.empty() && boot.undelivered.begin()->first <= height) {
        const auto [position, token] = *boot.undelivered.begin();
        boot.undelivered.erase(boot.undelivered.begin());
        if (position == height && token > boot.on_disk)
            violated(fmt::format(
                "node {} executes block {}, which waits for record {}, with {} on its platter",
                node, height, token, boot.on_disk));
    }
}

}  // namespace

CheckerPtr make_release_order(const Models& /*models*/) {
    return std::make_unique<ReleaseOrder>();
}

}  // namespace holdfast::sim
