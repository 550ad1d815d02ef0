// P-1B, P-2A, P-2B, P-CH, P-GAP and P-TR: promises are kept, one value is chosen in a slot, and
// chosen values are delivered in order. What a node can check about itself comes last.
#include "node/shared/messages.h"
#include "sim/check/checkers.h"
#include "sim/model/paxos_model.h"

namespace holdfast::sim {
namespace {

/// Keeps the model, and reports what it finds about values.
class PaxosChosen final : public Checker {
  public:
    explicit PaxosChosen(const Models& models)
        : paxos_(models.paxos), tag_(node::encode_message(node::EngineMessage{})->front()) {}
    [[nodiscard]] std::string_view name() const override { return "paxos-chosen"; }

    void on_start(NodeId node, const NodeStart& start) override {
        const bool readable = start.health != consensus::JournalHealth::damaged;
        paxos_->on_start(node, readable ? start.records : std::vector<consensus::JournalRecord>{},
                         start.incarnation);
    }
    void on_end(NodeId node, CrashCause /*why*/) override { paxos_->on_end(node); }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* persist = std::get_if<consensus::Persist>(&effect))
                paxos_->on_persist(node, *persist);
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                paxos_->on_deliver(node, *deliver);
        }
    }
    void on_disk_synced(NodeId node, consensus::Token token) override {
        paxos_->on_disk_synced(node, token);
    }
    void on_send(NodeId from, NodeId /*to*/, ByteView message) override {
        if (!message.empty() && message.front() == tag_)
            paxos_->on_message(from, message.subspan(1));
    }
    void after_event() override { violated_all(std::exchange(paxos_->problems.chosen, {})); }

  private:
    std::shared_ptr<PaxosModel> paxos_;
    uint8_t tag_;
};

class PaxosPromise final : public Checker {
  public:
    explicit PaxosPromise(const Models& models) : paxos_(models.paxos) {}
    [[nodiscard]] std::string_view name() const override { return "paxos-promise"; }
    void after_event() override { violated_all(std::exchange(paxos_->problems.promise, {})); }

  private:
    std::shared_ptr<PaxosModel> paxos_;
};

class PaxosOrder final : public Checker {
  public:
    explicit PaxosOrder(const Models& models) : paxos_(models.paxos) {}
    [[nodiscard]] std::string_view name() const override { return "paxos-order"; }
    void after_event() override { violated_all(std::exchange(paxos_->problems.order, {})); }

  private:
    std::shared_ptr<PaxosModel> paxos_;
};

}  // namespace

CheckerPtr make_paxos_chosen(const Models& models) {
    return std::make_unique<PaxosChosen>(models);
}

CheckerPtr make_paxos_promise(const Models& models) {
    return std::make_unique<PaxosPromise>(models);
}

CheckerPtr make_paxos_order(const Models& models) {
    return std::make_unique<PaxosOrder>(models);
}

}  // namespace holdfast::sim
