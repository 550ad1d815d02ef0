// A node may deliver a block before the second reading can come there: that has to know the
// members.
#include "sim/private/order.h"

#include <fmt/format.h>

namespace holdfast::sim {
namespace {

class PrivateOrder final : public Checker {
  public:
    explicit PrivateOrder(std::shared_ptr<InboxReading> reading) : reading_(std::move(reading)) {}
    [[nodiscard]] std::string_view name() const override { return "private-order"; }

    void on_block(NodeId /*node*/, const ledger::Executed& executed) override {
        reading_->executed(executed.block.header.number, executed.members);
        check();
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects)
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                open_.push_back({.node = node,
                                 .height = deliver->position,
                                 .proposer = deliver->origin.proposer,
                                 .payload = deliver->payload});
        if (!open_.empty()) check();
    }
    void at_end() override {
        check();
        for (const Delivered& it : open_)
            violated(fmt::format("node {} delivers block {}, and the inbox has only {}", it.node,
                                 it.height, reading_->payloads().size()));
        open_.clear();
    }

  private:
    struct Delivered {
        NodeId node;
        Height height;
        NodeId proposer;
        Buffer payload;
    };
    void check() {
        reading_->advance();
        const auto& expected = reading_->payloads();
        std::erase_if(open_, [&](const Delivered& it) {
            if (it.height.value > expected.size()) return false;
            const InboxReading::Payload& one = expected[it.height.value - 1];
            if (one.bytes != *it.payload || one.proposer != it.proposer)
                violated(
                    fmt::format("node {} delivers as block {} another payload than the one at "
                                "{}:{} in the inbox",
                                it.node, it.height, one.place.block, one.place.index));
            return true;
        });
    }

    std::shared_ptr<InboxReading> reading_;
    std::vector<Delivered> open_;
};

class PrivateAlike final : public Checker {
  public:
    [[nodiscard]] std::string_view name() const override { return "private-alike"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            const auto* deliver = std::get_if<consensus::Deliver>(&effect);
            if (deliver == nullptr) continue;
            const auto [first, is_new] =
                checkpoints_.try_emplace(deliver->position, deliver->checkpoint);
            if (!is_new && first->second != deliver->checkpoint)
                violated(fmt::format("node {} takes block {} from another post than others did",
                                     node, deliver->position));
        }
    }

  private:
    std::map<Height, Bytes> checkpoints_;
};

}  // namespace

std::unique_ptr<Checker> make_private_order(std::shared_ptr<InboxReading> reading) {
    return std::make_unique<PrivateOrder>(std::move(reading));
}

std::unique_ptr<Checker> make_private_alike() {
    return std::make_unique<PrivateAlike>();
}

}  // namespace holdfast::sim
