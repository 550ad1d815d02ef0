// What members report about each other to the ledger: one is silent, or is back. It counts once a
// quorum reports the same. It is a record of absences, and costs neither a seat nor money.
#pragma once

#include "chain/members/approval.h"

namespace holdfast::chain {

enum class Reachability : uint8_t { silent = 1, back = 2 };

struct FaultReport {
    NodeId about;
    Reachability condition = Reachability::silent;
    uint64_t number = 0;  ///< the number of earlier reports about this member: none counts twice
    auto operator<=>(const FaultReport&) const = default;
};

void fields(auto& codec, Like<FaultReport> auto& it) {
    codec(it.about);
    codec.one_of(it.condition, Reachability::silent, Reachability::back);
    codec(it.number);
}

/// What a member signs.
Bytes bytes_to_sign(const FaultReport& report, const Hash32& instance);
MemberSignature sign(const FaultReport& report, const crypto::NodeKey& key, NodeId signer,
                     const Hash32& instance);
/// False for a report of a member about itself.
bool verify(const FaultReport& report, const MemberSignature& member_signature,
            const MemberSet& members, const Hash32& instance);
/// Errors: errc::no_quorum.
Status check_report(const FaultReport& report, std::span<const MemberSignature> signatures,
                    const MemberSet& members, const Hash32& instance, QuorumRule rule);

}  // namespace holdfast::chain
