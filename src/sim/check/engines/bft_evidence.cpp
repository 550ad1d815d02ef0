// I9 and I16: each accusation has a proof that others can check: signatures under two statements
// that contradict each other. No honest member is ever accused.
#include <fmt/format.h>

#include "base/codec.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class Evidences final : public Checker {
  public:
    explicit Evidences(const Models& models)
        : bft_(models.bft), genesis_(chain::genesis_hash(models.stage.genesis())) {}
    [[nodiscard]] std::string_view name() const override { return "bft-evidence"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects)
            if (const auto* accuse = std::get_if<consensus::Accuse>(&effect))
                judge(node, accuse->evidence);
    }

  private:
    void judge(NodeId node, ByteView bytes) {
        const auto evidence = chain::decode_evidence(bytes);
        if (!evidence) return violated(fmt::format("node {} accuses by what cannot be read", node));
        const auto wrong = [&](std::string_view what) {
            violated(fmt::format("node {} accuses node {} {}: {} and {}", node, evidence->offender,
                                 what, to_string(evidence->first.statement),
                                 to_string(evidence->second.statement)));
        };
        if (!bft_->is_byzantine(evidence->offender)) return wrong("who is honest");
        if (!contradict(evidence->first.statement, evidence->second.statement))
            return wrong("of what the honest say as well");
        const chain::MemberSet* set = bft_->set(evidence->first.statement.epoch);
        const chain::Member* offender = set == nullptr ? nullptr : set->find(evidence->offender);
        if (offender == nullptr) return wrong("who was no validator then");
        for (const auto* part : {&evidence->first, &evidence->second})
            if (!is_signed_by(offender->voting_key, genesis_, *part))
                wrong("by a signature that is not his");
    }
    std::shared_ptr<BftModel> bft_;
    Hash32 genesis_;
};

}  // namespace

CheckerPtr make_bft_evidence(const Models& models) {
    return std::make_unique<Evidences>(models);
}

}  // namespace holdfast::sim
