// What members sign in a report.
#include "chain/members/fault_report.h"

namespace holdfast::chain {

Bytes bytes_to_sign(const FaultReport& report, const Hash32& instance) {
    return crypto::signing_bytes("fault report", instance, 0, encoded(report));
}

MemberSignature sign(const FaultReport& report, const crypto::NodeKey& key, NodeId signer,
                     const Hash32& instance) {
    return {.signer = signer, .signature = key.sign(bytes_to_sign(report, instance))};
}

bool verify(const FaultReport& report, const MemberSignature& member_signature,
            const MemberSet& members, const Hash32& instance) {
    return member_signature.signer != report.about &&
           verify(bytes_to_sign(report, instance), member_signature, members);
}

Status check_report(const FaultReport& report, std::span<const MemberSignature> signatures,
                    const MemberSet& members, const Hash32& instance, QuorumRule rule) {
    return check_member_signatures(bytes_to_sign(report, instance), signatures, members, rule,
                                   report.about);
}

}  // namespace holdfast::chain
