// Approvals of operators. Each operator signs on their own machine, and one of them sends all
// approvals.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/client/rpc_client.h"
#include "chain/members/certificate.h"
#include "crypto/account_key.h"

namespace holdfast::app {

/// The members with their operators and weights, and nothing else.
Result<chain::MemberSet> fetch_operators(RpcClient& client);
/// Whether enough operators have approved `text`. The error is that of the ledger, and names those
/// who have not.
Status check_enough(RpcClient& client, const std::string& text,
                    const std::vector<crypto::RecoverableSignature>& approvals);

/// Parses the output of print_approvals. Null if it is not an approval.
std::optional<crypto::RecoverableSignature> read_approval(std::string_view typed);
/// An operator's signature of `text`. Errors: those of crypto::sign.
Result<crypto::RecoverableSignature> sign_approval(std::string_view text,
                                                   const crypto::AccountKey& key);

struct OperatorApprovals {
    std::vector<crypto::RecoverableSignature> approvals;
    std::optional<crypto::AccountKey> payer;  ///< the first of the keys
};
/// Approvals of `text`: those that print_approvals printed, and new ones by these keys. Errors:
/// `malformed` for an invalid approval, and those of reading keys.
Result<OperatorApprovals> collect_approvals(const std::string& text,
                                            const std::vector<std::string>& approvals,
                                            const std::vector<std::string>& keys,
                                            const Errc& malformed);

/// Prints approvals for the operator who sends them.
void print_approvals(const std::string& text,
                     const std::vector<crypto::RecoverableSignature>& approvals);

}  // namespace holdfast::app
