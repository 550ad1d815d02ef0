// A3: each executed transaction was created by a client or an operator, and no node admits one that
// could cost more than there is.
#include <unordered_set>

#include <fmt/format.h>

#include "sim/check/checkers.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

class Validity final : public Checker {
  public:
    explicit Validity(const Models& models)
        : chain_(models.chain), interpreter_(models.interpreter) {
        const Plan& plan = models.stage.plan();
        for (uint64_t id = 1; id <= plan.nodes + plan.spares; ++id)
            for (const NodeId payer : {NodeId(id), plan.first_of_operator(NodeId(id))})
                if (plan.reports(NodeId(id))) reporters_.insert(account(reporter_number(payer)));
    }
    [[nodiscard]] std::string_view name() const override { return "validity"; }

    void on_made(const Hash32& transaction) override { made_.insert(transaction); }
    void on_admitted(NodeId node, const chain::RecoveredTransaction& taken) override {
        const chain::Transaction& it = taken.transaction;
        const auto fee = checked_mul(U256(it.gas_limit), it.max_fee_per_gas);
        const auto cost = fee ? checked_add(*fee, it.value) : std::nullopt;
        if (!cost || *cost > interpreter_->issued(interpreter_->at()))
            violated(fmt::format("node {} takes in {}, which can cost more than was ever issued",
                                 node, to_hex(taken.hash.view())));
    }
    void on_block(NodeId /*node*/, const ledger::Executed& /*executed*/) override {
        while (at_ < chain_->top()) {
            ++at_;
            for (const auto& transaction : chain_->at(at_)->transactions)
                if (!made_.contains(transaction->hash) && !reporters_.contains(transaction->sender))
                    violated(fmt::format("transaction {} of block {} was made by no client",
                                         to_hex(transaction->hash.view()), at_));
        }
    }

  private:
    std::shared_ptr<const Chain> chain_;
    std::shared_ptr<const Interpreter> interpreter_;
    std::unordered_set<Hash32> made_;
    std::unordered_set<Address> reporters_;  ///< accounts that nodes use for reports
    Height at_;
};

}  // namespace

CheckerPtr make_validity(const Models& models) {
    return std::make_unique<Validity>(models);
}

}  // namespace holdfast::sim
