// Creates the checkers of the simulator. They share models: the chain as nodes executed it, an
// independent interpreter for balances, and the content of each journal.
#pragma once

#include <functional>

#include "sim/model/bft_model.h"
#include "sim/model/chain_model.h"
#include "sim/model/fingerprint.h"
#include "sim/model/paxos_model.h"
#include "sim/model/raft_model.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

/// Some checkers keep what the others read: `agreement` the chain, `raft-records` or `bft-records`
/// the journals. They come first in the list.
struct Models {
    const RunView& stage;
    std::shared_ptr<Chain> chain = std::make_shared<Chain>(stage.genesis().first());
    std::shared_ptr<Interpreter> interpreter;
    /// If blocks are rolled back, `chain` has the final ones, and this has all others too.
    std::shared_ptr<Branches> branches = {};
    std::shared_ptr<RaftModel> raft = std::make_shared<RaftModel>();
    std::shared_ptr<PaxosModel> paxos = std::make_shared<PaxosModel>(stage.genesis());
    std::shared_ptr<BftModel> bft = std::make_shared<BftModel>(stage);
};

using CheckerPtr = std::unique_ptr<Checker>;

// Of every engine.
CheckerPtr make_agreement(const Models& models);
CheckerPtr make_integrity(const Models& models);
CheckerPtr make_validity(const Models& models);
CheckerPtr make_stability(const Models& models);
CheckerPtr make_durability(const Models& models);
CheckerPtr make_state_equality(const Models& models);
CheckerPtr make_acked(const Models& models);
CheckerPtr make_release_order(const Models& models);
CheckerPtr make_conservation(const Models& models);
CheckerPtr make_linearizability(const Models& models);
CheckerPtr make_bounds(const Models& models);
CheckerPtr make_certificates(const Models& models);
CheckerPtr make_sessions(const Models& models);
CheckerPtr make_durable_belief(const Models& models);
CheckerPtr make_good_terms(const Models& models);
CheckerPtr make_contact(const Models& models);
CheckerPtr make_archive(const Models& models);
CheckerPtr make_archive_margin(const Models& models);

// Of Raft.
CheckerPtr make_raft_records(const Models& models);
CheckerPtr make_raft_election_safety(const Models& models);
CheckerPtr make_raft_leader_completeness(const Models& models);
CheckerPtr make_raft_one_vote(const Models& models);
CheckerPtr make_raft_promise(const Models& models);
CheckerPtr make_raft_log_matching(const Models& models);
CheckerPtr make_raft_leader_append_only(const Models& models);
CheckerPtr make_raft_commit_term(const Models& models);
CheckerPtr make_raft_state_machine_safety(const Models& models);
CheckerPtr make_raft_match_index(const Models& models);
CheckerPtr make_raft_config(const Models& models);
CheckerPtr make_read_index(std::string_view name);
CheckerPtr make_raft_convergence(const Models& models);
/// What a node can check about itself, by production code.
using SelfCheck = std::function<std::vector<std::string>(const consensus::Engine&)>;
CheckerPtr make_raft_invariants(const Models& models, SelfCheck self_check);
/// Of any other engine; `name` is a literal.
CheckerPtr make_invariants(const Models& models, std::string_view name, SelfCheck self_check);

// Of Paxos. The first one keeps the model that the next two report on.
CheckerPtr make_paxos_chosen(const Models& models);
CheckerPtr make_paxos_promise(const Models& models);
CheckerPtr make_paxos_order(const Models& models);

// Of proof of work. The first keeps the chain, as `agreement` does elsewhere.
CheckerPtr make_pow_final(const Models& models);
CheckerPtr make_pow_work(const Models& models);

// Of Byzantine agreement.
CheckerPtr make_bft_records(const Models& models);
CheckerPtr make_bft_no_equivocation(const Models& models);
CheckerPtr make_bft_promise(const Models& models);
CheckerPtr make_bft_quorums(const Models& models);
CheckerPtr make_bft_notarized(const Models& models);
CheckerPtr make_bft_parent(const Models& models);
CheckerPtr make_bft_finality(const Models& models);
CheckerPtr make_bft_certificates(const Models& models);
CheckerPtr make_bft_evidence(const Models& models);
CheckerPtr make_bft_members(const Models& models);
CheckerPtr make_bft_offenders(const Models& models);
CheckerPtr make_bft_accountability(const Models& models);
CheckerPtr make_bft_stability(const Models& models);
CheckerPtr make_bft_durability(const Models& models);
CheckerPtr make_bft_bounds(const Models& models);

/// The checkers of a run.
/// All that apply to the engine of the plan.
std::vector<std::unique_ptr<Checker>> make_checkers(const RunView& stage);

}  // namespace holdfast::sim
