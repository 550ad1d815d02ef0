// Brings signed responses to the ledgers that decide. A payer sends them, and needs no vote.
#pragma once

#include "app/proposals/progress.h"
#include "app/proposals/proposal_file.h"
#include "app/proposals/same_call.h"

namespace holdfast::app {

struct Delivery {
    Action& action;
    crypto::AccountKey payer;
    uint64_t wait_ms = 30'000;
    bool is_forced = false;         ///< sends approvals in spite of an objection
    std::vector<uint64_t> without;  ///< nodes that need not know newer rules
    /// The payer has just given its response, so that may be signed again. One from a file can be
    /// void, or for another ledger.
    bool is_payer_responding = false;
    /// Recognises what an earlier run has sent for this subject, if the command drafts or signs
    /// again in each run. Null: the subject and the responses are the same.
    SameCall is_same = {};
};

/// Sends what the ledgers lack, so it can be repeated. Approvals get a new trial first. Errors:
/// errc::proposal_too_few, errc::proposal_risky, errc::proposal_closed, those of `execute`.
Result<VoteProgress> deliver_responses(const LedgerClients& clients, const ProposalFile& file,
                                       const Delivery& delivery);
/// A late verdict is no error if the proposal has ended as it wants. Errors: errc::proposal_closed.
Status check_late_verdict(const VoteProgress& closed, chain::Verdict verdict);

// For subjects that one transaction with all approvals decides.

using ApprovalSignatures = std::vector<crypto::RecoverableSignature>;
/// Empty if they are enough. Otherwise the ledger's refusal, with the operators that are missing.
std::string missing_approvals(const LedgerClient& client, const Subject& subject,
                              const ApprovalSignatures& approvals);
/// A step that pays no more than the payer has. `rpc` must outlive it.
Step vote_step(RpcClient& rpc, const Delivery& delivery, const Address& contract);
/// Gives `step` the contract and the call that decide the subject, and sends what must precede it.
/// Errors: errc::proposal_unsupported, those of Action::send.
Status complete_vote(Step& step, const LedgerClient& client, const Subject& subject,
                     const ApprovalSignatures& approvals, const Delivery& delivery);
/// Errors: the same, errc::rules_not_enough.
Result<Executed> send_approvals(const LedgerClient& client, const Subject& subject,
                                const ApprovalSignatures& approvals, const Delivery& delivery);
/// Recognises the transaction for exactly this subject, with any approvals.
SameCall same_vote(const Subject& subject);

}  // namespace holdfast::app
