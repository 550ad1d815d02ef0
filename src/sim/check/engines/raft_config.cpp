// R-CF: configurations change one at a time, from a committed one, in steps in which every old
// majority shares a voter with every new one. A leader was elected by a majority of each set in
// force in its log. [Raft §6] [RaftDiss §4]
#include <set>

#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

using raft::Configuration;
using raft::Seat;

bool same_voters(const std::vector<Seat>& old_seats, const std::vector<Seat>& new_seats) {
    // A founder's seat may get its journal's incarnation: it stays the same voter.
    return std::ranges::equal(old_seats, new_seats, [](const Seat& a, const Seat& b) {
        return a.id == b.id && (a.incarnation == b.incarnation || a.incarnation == 0);
    });
}

class RaftConfig final : public Checker {
  public:
    explicit RaftConfig(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-config"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override;

  private:
    void check_vote(NodeId node, std::span<const consensus::Effect> effects);
    void check_election(NodeId node);
    void check_change(NodeId node);
    void check_step(NodeId node, const Configuration& from, const Configuration& to);

    std::shared_ptr<const RaftModel> raft_;
    /// Term and candidate -> the journals with that vote.
    std::map<std::pair<uint64_t, NodeId>, std::set<VoterId>> votes_;
};

void RaftConfig::on_effects(NodeId node, const consensus::Engine& /*engine*/,
                            std::span<const consensus::Effect> effects) {
    check_vote(node, effects);
    const ModelStep& step = raft_->step();
    if (!step.after.leads) return;
    if (!step.before.leads || step.before.term != step.after.term) check_election(node);
    if (step.appended != 0) check_change(node);
}

void RaftConfig::check_vote(NodeId node, std::span<const consensus::Effect> effects) {
    const ModelNode& seen = raft_->node(node);
    const bool wrote = std::ranges::any_of(effects, [](const consensus::Effect& effect) {
        return std::holds_alternative<consensus::Persist>(effect);
    });
    if (wrote && seen.hard_state.vote != NodeId{})
        votes_[{seen.hard_state.term.value, seen.hard_state.vote}].insert(seen.voter_id);
}

void RaftConfig::check_election(NodeId node) {
    const ModelStep& step = raft_->step();
    const auto votes = votes_.find({step.after.term, node});
    const auto granted = [&](const ModelNode& voter) {
        return votes != votes_.end() && votes->second.contains(voter.voter_id);
    };
    if (!raft_->quorum(*step.configuration_before, granted))
        violated(fmt::format("node {} leads in term {} without a majority of each set in its log",
                             node, step.after.term));
    // Old terms are not needed any more.
    while (votes_.size() > 1024) votes_.erase(votes_.begin());
}

void RaftConfig::check_change(NodeId node) {
    const ModelStep& step = raft_->step();
    const ModelLog& log = raft_->node(node).log;
    ConfigurationPtr now = step.configuration_before;
    uint64_t at = step.configuration_index_before;
    for (const auto& [index, next] : log.configurations()) {
        if (index < step.appended) continue;
        if (at > step.after.commit)
            violated(
                fmt::format("node {} changes the configuration at {}, and the last change, at "
                            "{}, is not committed",
                            node, index, at));
        // Otherwise two leaders could make changes unknown to each other. [RaftDiss §4.1]
        const auto committed = log.term_at(step.after.commit);
        if (committed && *committed != step.after.term)
            violated(fmt::format(
                "node {} changes the configuration before it commits an entry of term {}", node,
                step.after.term));
        check_step(node, *now, *next);
        now = next;
        at = index;
    }
}

void RaftConfig::check_step(NodeId node, const Configuration& from, const Configuration& to) {
    const bool begins = from.outgoing.empty() && to.outgoing == from.voters;
    const bool ends = !from.outgoing.empty() && to.outgoing.empty() && to.voters == from.voters;
    const bool names =
        from.outgoing.empty() && to.outgoing.empty() && same_voters(from.voters, to.voters);
    if (!begins && !ends && !names)
        violated(fmt::format("node {} takes a step between configurations that joins no majorities",
                             node));
    if (to.epoch < from.epoch)
        violated(fmt::format("node {} goes from epoch {} back to {}", node, from.epoch, to.epoch));
}

}  // namespace

CheckerPtr make_raft_config(const Models& models) {
    return std::make_unique<RaftConfig>(models);
}

}  // namespace holdfast::sim
