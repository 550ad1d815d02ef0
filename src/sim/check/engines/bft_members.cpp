// R10, and penalties: the members of each epoch, the results of contract calls and the money of the
// contracts are those that the model computes from the chain. Execution punishes only dishonest
// members, once for each proven lie, and the ledger learns of each one that an honest node with a
// report key has found out. No member loses a seat for an absence of seconds, by real time and not
// by that of leaders, and no node gets a seat that never ran.
#include <set>

#include <fmt/format.h>

#include "ledger/ledger_view.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

/// A restart takes less. The rule asks for more, but by the time of blocks, which leaders set.
constexpr Duration short_absence = 30s;

class Members final : public Checker {
  public:
    explicit Members(const Models& models)
        : stage_(models.stage), interpreter_(models.interpreter), bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-members"; }

    void on_block(NodeId node, const ledger::Executed& executed) override;
    void on_end(NodeId node, CrashCause /*why*/) override { accused_.erase(node); }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        if (!stage_.plan().reports(node)) return;
        for (const consensus::Effect& effect : effects)
            if (const auto* accuse = std::get_if<consensus::Accuse>(&effect))
                if (auto evidence = chain::decode_evidence(accuse->evidence))
                    accused_[node].push_back(*evidence);
    }
    [[nodiscard]] std::string waits_for() const override;

  private:
    void judge_absences();
    void judge_arrivals();

    const RunView& stage_;
    std::shared_ptr<Interpreter> interpreter_;
    std::shared_ptr<BftModel> bft_;
    std::map<NodeId, std::vector<chain::Evidence>>
        accused_;  ///< by nodes that have not stopped since
    size_t judged_ = 0, absences_ = 0, arrivals_ = 0;
    std::map<Height, Duration> executed_at_;  ///< by the first node that did
    std::set<NodeId> has_executed_;
};

void Members::judge_absences() {
    const auto& all = interpreter_->members()->absences();
    for (; absences_ < all.size(); ++absences_) {
        const auto& [id, since, judged] = all[absences_];
        const auto from = executed_at_.find(since), upto = executed_at_.find(judged);
        if (from == executed_at_.end() || upto == executed_at_.end() || stage_.plan().lies(id))
            continue;
        if (const Duration away = upto->second - from->second; away < short_absence)
            violated(fmt::format("block {} takes node {}'s seat for an absence of {} ms", judged,
                                 id, away / 1ms));
    }
}

void Members::judge_arrivals() {
    const auto& all = interpreter_->members()->arrivals();
    for (; arrivals_ < all.size(); ++arrivals_) {
        const NodeId id = all[arrivals_];
        if (stage_.plan().lies(id) || has_executed_.contains(id)) continue;
        if (ledger::reader_at_head(*stage_.view(id).store).head() == stage_.genesis().first())
            violated(fmt::format("node {} counts as arrived and never had a block", id));
    }
}

void Members::on_block(NodeId node, const ledger::Executed& executed) {
    executed_at_.try_emplace(executed.block.header.number, stage_.now());
    has_executed_.insert(node);
    interpreter_->advance();
    judge_absences();
    judge_arrivals();
    violated_all(interpreter_->take_contract_problems());
    for (; judged_ < interpreter_->offences().size(); ++judged_) {
        const auto& [height, offender] = interpreter_->offences()[judged_];
        if (!bft_->is_byzantine(offender))
            violated(fmt::format("block {} punishes node {}, who is honest", height, offender));
    }
    const auto* expected = interpreter_->computed(executed.block.header.number);
    if (expected == nullptr) return;
    MemberModel::Weights found;
    for (const chain::Member& member : executed.members.members)
        found.emplace(member.id, member.weight);
    if (found == *expected) return;
    const auto text = [](const MemberModel::Weights& weights) {
        std::string all;
        for (const auto& [id, weight] : weights) all += fmt::format(" {}:{}", id, weight);
        return all;
    };
    violated(fmt::format("node {} has members{} after block {}, by the rules they are{}", node,
                         text(found), executed.block.header.number, text(*expected)));
}

// A report is a transaction, so it needs a core that makes progress, and some time.
std::string Members::waits_for() const {
    const MemberModel* members = interpreter_->members();
    for (const NodeId node : stage_.core()) {
        const auto found = accused_.find(node);
        if (found == accused_.end()) continue;
        for (const chain::Evidence& evidence : found->second) {
            const bool is_settled = members->offences().contains(evidence.offender) ||
                                    members->is_too_old(evidence, interpreter_->at().next());
            if (!is_settled && members->weights().contains(node))
                return fmt::format(
                    "node {} has found out that node {} lies, and the ledger does "
                    "not know",
                    node, evidence.offender);
        }
    }
    return {};
}

}  // namespace

CheckerPtr make_bft_members(const Models& models) {
    return std::make_unique<Members>(models);
}

}  // namespace holdfast::sim
