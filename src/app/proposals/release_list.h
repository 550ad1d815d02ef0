// A list of lost payments as a subject: what it pays, how far its ledger has come, and its pages.
#pragma once

#include "app/proposals/progress.h"

namespace holdfast::app {

/// Each account with its sums. Only the signed pages are used.
std::string release_list_report(const ReleaseListSubject& subject);
boost::json::array release_list_json(const ReleaseListSubject& subject);

struct ListProgress {
    /// Neither a list nor a late arrival has corrected these.
    std::vector<ledger::ListEntry> unpaid;
    std::optional<size_t> page;  ///< that can be sent now
    bool is_void = false;        ///< the ledger has restarted again
    /// All its payments are paid. A list without payments is done once no older one can pay.
    bool is_done = false;

    [[nodiscard]] VoteProgress as_vote() const;
};
/// By linearizable reads. Errors: rpc.*.
Result<ListProgress> fetch_list_progress(RpcClient& rpc, const ReleaseListSubject& subject);

/// Sends a call to the links contract. The label names the step.
using SendToLinks = std::function<Result<Executed>(const Bytes& call, const std::string& label)>;
/// Sends the pages that the ledger lacks, also while another payer does. Errors:
/// errc::proposal_closed if a payment stays unpaid, those of `send`.
Status send_release_list(RpcClient& rpc, const ReleaseListSubject& subject,
                         const std::vector<crypto::RecoverableSignature>& approvals,
                         const SendToLinks& send);

}  // namespace holdfast::app
