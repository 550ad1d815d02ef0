// Whether a ledger keeps its quorum if some of its nodes stop now: one rule for all commands that
// advise a stop. What the asked node cannot know is never taken for a yes.
#pragma once

#include <set>

#include "app/client/rpc_client.h"
#include "chain/members/member.h"

namespace holdfast::app {

struct StopVerdict {
    enum class Outcome : uint8_t { yes, unknown, no };  ///< from the best to the worst
    Outcome outcome = Outcome::unknown;
    std::string why;

    [[nodiscard]] bool allows_stop() const { return outcome == Outcome::yes; }
    /// "yes", "unknown" or "no".
    [[nodiscard]] std::string_view outcome_text() const;
};

/// The worse of the two. Of equal answers, it has both reasons.
StopVerdict worse_of(const StopVerdict& one, const StopVerdict& other);

/// For the ledger of the asked node. Members that are missing, do not vote, or have announced an
/// absence count as gone, in addition to `stopping`.
StopVerdict judge_stop(RpcClient& client, const std::set<NodeId>& stopping);
/// The same, but it asks again for some seconds before it returns a refusal: a member that has just
/// returned may still be listed as absent.
StopVerdict judge_stop_patiently(RpcClient& client, const std::set<NodeId>& stopping);

/// For the private ledgers whose nodes on this machine use the node with this config.toml.
StopVerdict judge_hosted_ledgers(const std::string& config_file);
/// Without the node's files, only the shared ledger can show that a member hosts none.
StopVerdict judge_hosted_ledgers(RpcClient& client, NodeId member);

namespace errc {
inline constexpr Errc quorum_at_risk{"member.quorum_at_risk"};
}  // namespace errc

}  // namespace holdfast::app
