// I1 to I5: which quorums are possible at each place, from everything that was ever durable
// anywhere, if dishonest members support everything. At most one proposal can be notarized, and at
// most one final. What can be final cannot be skipped, and was notarized. What is notarized has a
// notarized parent, with only skipped views between.
#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

using chain::Statement;
using chain::StatementKind;

/// Gets each durable statement, if dishonest members have less than a third of the weight.
class OfStatements : public Checker {
  public:
    explicit OfStatements(const Models& models) : bft_(models.bft), plan_(models.stage.plan()) {}

    void on_start(NodeId /*node*/, const NodeStart& /*start*/) override { look(); }
    void on_disk_synced(NodeId /*node*/, consensus::Token /*token*/) override { look(); }

  protected:
    virtual void on_statement(NodeId node, const Statement& statement) = 0;
    std::shared_ptr<BftModel> bft_;
    const Plan& plan_;

  private:
    void look() {
        for (const auto& [node, signed_statement] : bft_->news()) {
            const chain::MemberSet* set = bft_->set(signed_statement.statement.epoch);
            if (set != nullptr && bft_->is_sound(*set))
                on_statement(node, signed_statement.statement);
        }
    }
};

class Quorums final : public OfStatements {
  public:
    using OfStatements::OfStatements;
    [[nodiscard]] std::string_view name() const override { return "bft-quorums"; }

  private:
    void on_statement(NodeId /*node*/, const Statement& statement) override {
        if (statement.kind == StatementKind::propose || !bft_->can_be_certified(statement)) return;
        for (const Statement& other : bft_->statements_at(bft::place_of(statement)))
            if (other.kind != StatementKind::propose && contradict(statement, other) &&
                bft_->can_be_certified(other))
                violated(fmt::format("there can be certificates of {} and of {}",
                                     to_string(statement), to_string(other)));
    }
};

class Notarized final : public OfStatements {
  public:
    using OfStatements::OfStatements;
    [[nodiscard]] std::string_view name() const override { return "bft-notarized"; }

  private:
    void on_statement(NodeId node, const Statement& statement) override {
        if (statement.kind != StatementKind::finalize) return;
        Statement before = statement;
        before.kind = StatementKind::notarize;
        if (!bft_->can_be_certified(before))
            violated(fmt::format("node {} says {}, which no quorum has notarized", node,
                                 to_string(statement)));
    }
};

class Parents final : public OfStatements {
  public:
    using OfStatements::OfStatements;
    [[nodiscard]] std::string_view name() const override { return "bft-parent"; }

  private:
    void on_statement(NodeId node, const Statement& statement) override {
        if (statement.kind != StatementKind::propose && statement.kind != StatementKind::notarize)
            return;
        const bft::Proposal* it = bft_->proposal(statement.digest);
        const std::string what = wrong(node, it, statement);
        if (!what.empty())
            violated(fmt::format("node {} says {}, {}", node, to_string(statement), what));
    }
    std::string wrong(NodeId node, const bft::Proposal* it, const Statement& statement);
    std::string wrong_height(const bft::Proposal& it, uint64_t parent) const;
    std::map<uint64_t, Hash32> roots_;  ///< each epoch's first parent, as first stated
};

std::string Parents::wrong(NodeId node, const bft::Proposal* it, const Statement& statement) {
    if (it == nullptr) return "which no member has proposed";
    if (it->place != bft::place_of(statement)) return "which was proposed at another place";
    if (it->parent_view >= it->place.view) return "whose parent is of no earlier view";
    for (bft::View view = it->parent_view + 1; view < it->place.view; ++view)
        if (!bft_->can_be_certified({.kind = StatementKind::skip,
                                     .epoch = statement.epoch,
                                     .view = view,
                                     .digest = {}}))
            return fmt::format("which passes over view {}, and no quorum has skipped it", view);
    if (it->parent_view == 0) {
        if (roots_.try_emplace(statement.epoch, it->parent).first->second != it->parent)
            return "which begins the epoch on another root";
        return wrong_height(*it, statement.epoch * plan_.epoch_blocks);
    }
    const Statement vote{.kind = StatementKind::notarize,
                         .epoch = statement.epoch,
                         .view = it->parent_view,
                         .digest = it->parent};
    const bool is_early = statement.kind == StatementKind::propose &&
                          vote.view + 1 == statement.view && bft_->has_signed(node, vote);
    if (!is_early && !bft_->can_be_certified(vote)) return "whose parent no quorum has notarized";
    const bft::Proposal* parent = bft_->proposal(it->parent);
    return parent == nullptr ? "whose parent no member has proposed"
                             : wrong_height(*it, parent->height.value);
}

std::string Parents::wrong_height(const bft::Proposal& it, uint64_t parent) const {
    const bool grows = !it.payload_hash.is_zero();
    if (it.height.value != parent + (grows ? 1 : 0))
        return fmt::format("of height {} on one of height {}", it.height, parent);
    const uint64_t last = (it.place.epoch + 1) * plan_.epoch_blocks;
    return it.height.value > last ? "beyond the end of the epoch" : "";
}

}  // namespace

CheckerPtr make_bft_quorums(const Models& models) {
    return std::make_unique<Quorums>(models);
}
CheckerPtr make_bft_notarized(const Models& models) {
    return std::make_unique<Notarized>(models);
}
CheckerPtr make_bft_parent(const Models& models) {
    return std::make_unique<Parents>(models);
}

}  // namespace holdfast::sim
