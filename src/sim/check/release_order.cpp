// A9: effects after a Persist in their list take place only once the record is durable, and so is
// what a journal returns to the next boot.
#include <fmt/format.h>

#include "node/shared/messages.h"
#include "sim/check/checkers.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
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
