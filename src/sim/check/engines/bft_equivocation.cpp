// I8: an honest node never makes two statements that contradict each other, over all its boots and
// journals. It sends no statement that is not durable in its journal.
#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

using chain::Statement;

class NoEquivocation final : public Checker {
  public:
    explicit NoEquivocation(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-one-voice"; }

    void on_start(NodeId /*node*/, const NodeStart& /*start*/) override { look(); }
    void on_disk_synced(NodeId /*node*/, consensus::Token /*token*/) override { look(); }

  private:
    void look() {
        for (const auto& [node, signed_statement] : bft_->news()) {
            const Statement& statement = signed_statement.statement;
            for (const Statement& other : bft_->statements_at(bft::place_of(statement)))
                if (contradict(statement, other) && bft_->has_signed(node, other))
                    violated(fmt::format("node {} says {} and has said {}", node,
                                         to_string(statement), to_string(other)));
            const chain::MemberSet* set = bft_->set(statement.epoch);
            if (set == nullptr)
                violated(fmt::format("node {} says {} before any node has closed the epoch before",
                                     node, to_string(statement)));
            else if (set->find(node) == nullptr)
                violated(fmt::format("node {} says {} and is no validator then", node,
                                     to_string(statement)));
        }
    }
    std::shared_ptr<BftModel> bft_;
};

class BftPromise final : public Checker {
  public:
    explicit BftPromise(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-promise"; }

    void on_send(NodeId from, NodeId to, ByteView /*message*/) override {
        const bft::Body* body = bft_->message();
        if (body == nullptr) return;
        if (const auto* vote = std::get_if<bft::Vote>(body))
            expect(from, to, vote->signed_statement.statement);
        if (const auto* propose = std::get_if<bft::Propose>(body))
            expect(from, to, proposal_statement(propose->candidate));
    }

  private:
    void expect(NodeId from, NodeId to, const Statement& statement) {
        if (!bft_->has_signed(from, statement))
            violated(fmt::format("node {} says {} to node {}, which is not on its platter", from,
                                 to_string(statement), to));
    }
    std::shared_ptr<BftModel> bft_;
};

}  // namespace

CheckerPtr make_bft_no_equivocation(const Models& models) {
    return std::make_unique<NoEquivocation>(models);
}
CheckerPtr make_bft_promise(const Models& models) {
    return std::make_unique<BftPromise>(models);
}

}  // namespace holdfast::sim
