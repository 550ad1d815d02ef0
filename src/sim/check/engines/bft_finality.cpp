// I6 and I7: final blocks form one chain. Each final proposal is an ancestor of every later one of
// its epoch. What a node delivers is final or an ancestor of a final proposal, at the place that
// its checkpoint names, in the order of places.
#include <fmt/format.h>

#include "crypto/hash.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

using chain::Statement;
using chain::StatementKind;

class Finality final : public Checker {
  public:
    explicit Finality(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-finality"; }

    void on_start(NodeId /*node*/, const NodeStart& /*start*/) override { look(); }
    void on_disk_synced(NodeId /*node*/, consensus::Token /*token*/) override { look(); }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects)
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                delivered(node, *deliver);
    }

  private:
    void look() {
        for (const auto& [node, signed_statement] : bft_->news()) {
            const Statement& statement = signed_statement.statement;
            if (statement.kind != StatementKind::finalize || !is_sound(statement.epoch)) continue;
            if (!bft_->can_be_certified(statement) ||
                !finals_.emplace(bft::place_of(statement), statement).second)
                continue;
            const auto here = finals_.find(bft::place_of(statement));
            if (here != finals_.begin()) follows(std::prev(here)->second, statement);
            if (std::next(here) != finals_.end()) follows(statement, std::next(here)->second);
        }
    }
    void follows(const Statement& low, const Statement& high) {
        if (low.epoch != high.epoch) return;
        if (bft_->is_in_past(low.digest, low.view, high.digest) == false)
            violated(fmt::format("{} is not in the past of {}", to_string(low), to_string(high)));
    }
    bool is_sound(uint64_t epoch) {
        const chain::MemberSet* set = bft_->set(epoch);
        return set != nullptr && bft_->is_sound(*set);
    }
    void delivered(NodeId node, const consensus::Deliver& deliver);

    std::shared_ptr<BftModel> bft_;
    std::map<bft::EpochView, Statement> finals_;  ///< for which a quorum was possible
    std::map<Height, bft::EpochView> places_;     ///< of each block, as first delivered
};

void Finality::delivered(NodeId node, const consensus::Deliver& deliver) {
    const auto wrong = [&](const std::string& what) {
        violated(fmt::format("node {} delivers {} {}", node, deliver.position, what));
    };
    const auto checkpoint = decoded<bft::Checkpoint>(deliver.checkpoint);
    if (!checkpoint) return wrong("without a mark");
    const bft::Proposal& proposal = checkpoint->proposal;
    const Statement& certified = checkpoint->certificate.statement;
    const Hash32 digest = proposal.digest();
    if (proposal.height != deliver.position || certified.digest != digest ||
        bft::place_of(certified) != proposal.place)
        return wrong("with the mark of another proposal");
    if (proposal.payload_hash != crypto::sha256(*deliver.payload))
        return wrong("with another payload than was proposed");
    if (deliver.origin.epoch != proposal.place.epoch || deliver.origin.view != proposal.place.view)
        return wrong("as of another place than its mark's");
    const auto [first, fresh] = places_.try_emplace(deliver.position, proposal.place);
    if (!fresh) {
        if (first->second != proposal.place && is_sound(proposal.place.epoch))
            wrong("at another place than others did");
        return;
    }
    if (first != places_.begin() && std::prev(first)->second >= proposal.place)
        wrong("out of the order of views");
    if (!is_sound(proposal.place.epoch)) return;
    const auto final = bft_->final_from(proposal.place);
    if (!final || bft_->is_in_past(digest, proposal.place.view, final->digest) == false)
        wrong(final ? "which is not in the past of " + to_string(*final)
                    : "and nothing at or above its view can be final");
}

}  // namespace

CheckerPtr make_bft_finality(const Models& models) {
    return std::make_unique<Finality>(models);
}

}  // namespace holdfast::sim
