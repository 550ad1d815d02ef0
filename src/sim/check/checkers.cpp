// All checkers that apply to a run. Those that keep a model for others come first.
#include "sim/check/checkers.h"

#include "consensus/bft/inspect.h"
#include "consensus/paxos/inspect.h"
#include "consensus/pow/inspect.h"
#include "consensus/raft/inspect.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

void add_raft(std::vector<CheckerPtr>& all, const Models& models) {
    all.push_back(make_stability(models));
    all.push_back(make_durability(models));
    all.push_back(make_raft_election_safety(models));
    all.push_back(make_raft_leader_completeness(models));
    all.push_back(make_raft_one_vote(models));
    all.push_back(make_raft_promise(models));
    all.push_back(make_raft_log_matching(models));
    all.push_back(make_raft_leader_append_only(models));
    all.push_back(make_raft_commit_term(models));
    all.push_back(make_raft_state_machine_safety(models));
    all.push_back(make_raft_match_index(models));
    all.push_back(make_raft_config(models));
    all.push_back(make_read_index("raft-read-index"));
    all.push_back(make_raft_convergence(models));
    all.push_back(make_raft_invariants(models, raft::broken_invariants));
}

void add_paxos(std::vector<CheckerPtr>& all, const Models& models) {
    all.push_back(make_paxos_chosen(models));
    all.push_back(make_paxos_promise(models));
    all.push_back(make_paxos_order(models));
    all.push_back(make_read_index("paxos-read"));
    all.push_back(make_invariants(models, "paxos-invariants", paxos::broken_invariants));
}

void add_pow(std::vector<CheckerPtr>& all, const Models& models) {
    all.push_back(make_pow_work(models));
    all.push_back(make_invariants(models, "pow-invariants", pow::broken_invariants));
}

void add_bft(std::vector<CheckerPtr>& all, const Models& models) {
    all.push_back(make_bft_no_equivocation(models));
    all.push_back(make_bft_promise(models));
    all.push_back(make_bft_quorums(models));
    all.push_back(make_bft_notarized(models));
    all.push_back(make_bft_parent(models));
    all.push_back(make_bft_finality(models));
    all.push_back(make_bft_certificates(models));
    all.push_back(make_bft_evidence(models));
    all.push_back(make_bft_members(models));
    all.push_back(make_bft_stability(models));
    all.push_back(make_bft_durability(models));
    all.push_back(make_bft_bounds(models));
    all.push_back(make_read_index("bft-read"));
    if (models.stage.plan().byzantine != 0) {
        all.push_back(make_bft_offenders(models));
        all.push_back(make_bft_accountability(models));
    }
    all.push_back(make_invariants(models, "bft-invariants", bft::broken_invariants));
}

/// If a third of the weight is dishonest, the others still do no wrong, and the offenders are
/// named.
void add_bft_beyond_tolerance(std::vector<CheckerPtr>& all, const Models& models) {
    all.push_back(make_bft_no_equivocation(models));
    all.push_back(make_bft_promise(models));
    all.push_back(make_bft_evidence(models));
    all.push_back(make_bft_stability(models));
    all.push_back(make_bft_bounds(models));
    all.push_back(make_bft_offenders(models));
    all.push_back(make_bft_accountability(models));
    all.push_back(make_release_order(models));
}

}  // namespace

std::vector<CheckerPtr> make_checkers(const RunView& stage) {
    Models models{.stage = stage, .interpreter = {}};
    models.interpreter = std::make_shared<Interpreter>(stage.genesis(), models.chain);
    std::vector<CheckerPtr> all;
    const bool is_pow = stage.plan().is_pow();
    if (is_pow) models.branches = std::make_shared<Branches>(stage.genesis());
    all.push_back(is_pow ? make_pow_final(models) : make_agreement(models));
    const bool is_raft = stage.plan().engine == "raft";
    const bool is_bft = stage.plan().engine == "bft";
    if (is_raft) all.push_back(make_raft_records(models));
    if (is_bft) all.push_back(make_bft_records(models));
    if (is_bft && is_third_dishonest(stage.plan())) {
        add_bft_beyond_tolerance(all, models);
        return all;
    }
    all.push_back(make_integrity(models));
    all.push_back(make_validity(models));
    all.push_back(make_conservation(models));
    all.push_back(make_linearizability(models));
    all.push_back(make_acked(models));
    all.push_back(make_state_equality(models));
    all.push_back(make_release_order(models));
    all.push_back(make_bounds(models));
    all.push_back(make_certificates(models));
    all.push_back(make_sessions(models));
    all.push_back(make_durable_belief(models));
    all.push_back(make_good_terms(models));
    if (!is_pow && !stage.plan().is_private_ledger()) all.push_back(make_contact(models));
    if (stage.plan().archive_range_bytes != 0) {
        all.push_back(make_archive(models));
        all.push_back(make_archive_margin(models));
    }
    if (is_raft) add_raft(all, models);
    if (stage.plan().engine == "paxos") add_paxos(all, models);
    if (is_bft) add_bft(all, models);
    if (is_pow) add_pow(all, models);
    return all;
}

}  // namespace holdfast::sim
