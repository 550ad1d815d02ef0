// What members sign in a report.
#include "chain/fault_report.h"

namespace holdfast::chain {

Bytes bytes_to_sign(const FaultReport& report, const Hash32& instance) {
    return crypto::signing_bytes("fault report", instance, 0, encoded(report));
}

Voice sign(const FaultReport& report, const crypto::NodeKey& key, NodeId signer,
           const Hash32& instance) {
    return {.signer = signer, .signature = key.sign(bytes_to_sign(report, instance))};
}

bool verify(const FaultReport& report, const Voice& voice, const MemberSet& members,
            const Hash32& instance) {
    return voice.signer != report.about && verify(bytes_to_sign(report, instance), voice, members);
}

Status check_report(const FaultReport& report, std::span<const Voice> voices,
                    const MemberSet& members, const Hash32& instance, QuorumRule rule) {
    return check_voices(bytes_to_sign(report, instance), voices, members, rule, report.about);
}

}  // namespace holdfast::chain
