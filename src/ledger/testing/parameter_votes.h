// For tests: the call by which operators decide on parameters.
#pragma once

#include "chain/members/approval.h"
#include "ledger/contracts/governance/parameters.h"

namespace holdfast::ledger::testing {

inline Bytes approved_decision(const Hash32& ledger, uint64_t number, const Decision& decision,
                               const std::vector<crypto::SecretKey>& operators) {
    const Hash32 digest = chain::digest_of_text(decision_text(ledger, number, decision));
    std::vector<crypto::RecoverableSignature> approvals;
    approvals.reserve(operators.size());
    for (const crypto::SecretKey& key : operators)
        approvals.push_back(crypto::sign(digest, key).value());
    return encode_adopt(number, decision, approvals);
}

}  // namespace holdfast::ledger::testing
