// Decisions that operators make outside of the ledger: each signs a text, and one transaction has
// all signatures (chain/members/approval.h).
#pragma once

#include <vector>

#include "crypto/secp256k1.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// As a call takes them.
Bytes join_approvals(const std::vector<crypto::RecoverableSignature>& approvals);

/// Why the operators have not approved the text; null if they have. `approvals` are whole ones,
/// joined. Each costs gas.
Reason refuse_approvals(Storage& storage, const Rules& rules, ByteView approvals,
                        std::string_view text);

}  // namespace holdfast::ledger
