// The members of this moment decide. Any account may send the transaction.
#include "ledger/contracts/governance/approvals.h"

#include "chain/members/approval.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {

Bytes join_approvals(const std::vector<crypto::RecoverableSignature>& approvals) {
    Bytes all;
    for (const crypto::RecoverableSignature& one : approvals)
        append(all, chain::encode_approval(one));
    return all;
}

Reason refuse_approvals(Storage& storage, const Rules& rules, ByteView approvals,
                        std::string_view text) {
    std::vector<crypto::RecoverableSignature> signatures;
    for (size_t at = 0; at < approvals.size(); at += chain::approval_bytes)
        signatures.push_back(*chain::decode_approval(approvals.subspan(at, chain::approval_bytes)));
    storage.meter().charge(signatures.size() * contract_gas::signature);
    const chain::MemberSet members = members_for_call(storage, rules.set.charges_long_reads());
    if (storage.out_of_gas()) return "out of gas";
    const auto operators =
        chain::approving_operators(chain::digest_of_text(text), signatures, members);
    if (chain::is_operator_quorum(operators, members, chain::quorum_rule_of(rules.engine)))
        return std::nullopt;
    return "not approved by enough operators";
}

}  // namespace holdfast::ledger
