// From a trusted set of members to a later one. Each change is a block that contains the hash of
// the next set, and is certified by the set before. After a lost quorum, approvals of operators
// replace the certificate. Self-contained proofs and nodes that take a snapshot use the same check.
#pragma once

#include <utility>
#include <vector>

#include "chain/block.h"
#include "chain/members/recovery.h"

namespace holdfast::chain {

/// A header with its attestations.
struct CertifiedHeader {
    Header header;
    std::vector<std::pair<NodeId, crypto::NodeSignature>> signatures;  ///< by ascending signer
    bool operator==(const CertifiedHeader&) const = default;
};
Certificate certificate_of(const CertifiedHeader& block);

/// A block that changed the members, certified by the members before it.
struct MemberChange {
    CertifiedHeader block;
    MemberSet members;  ///< in force in the state after it
    bool operator==(const MemberChange&) const = default;
};

void fields(auto& codec, Like<CertifiedHeader> auto& it) {
    codec(it.header);
    codec.list(it.signatures, members_max);
}
void fields(auto& codec, Like<MemberChange> auto& it) {
    codec(it.block, it.members);
}

/// Follows the changes of members. Each must be attested by the set before it.
class MemberHistory {
  public:
    /// `trusted` is in force after block `at`. `recoveries` are those of `instance`
    /// from there on.
    MemberHistory(MemberSet trusted, Height at, const Hash32& instance, QuorumRule rule,
                  Recoveries recoveries = {})
        : members_(std::move(trusted)),
          at_(at),
          instance_(instance),
          rule_(rule),
          ahead_(std::move(recoveries)) {}

    /// Follows the next change. An error changes nothing. Errors: those of certificate.h,
    /// errc::proof_order, errc::proof_other_members, errc::recovery_invalid.
    Status follow(const MemberChange& change);
    /// Whether the newest set attested this block, which must be above the followed changes. If a
    /// change was left out, the signatures contain another epoch and fail. Errors: as above.
    [[nodiscard]] Status check(const CertifiedHeader& block) const;

    /// Whether `members` are in force after a block that `check` accepted: as its header says, or
    /// as operators decided, if it is the last one before a recovery.
    [[nodiscard]] bool are_members_after(const Header& header, const MemberSet& members) const;

    [[nodiscard]] const MemberSet& members() const { return members_; }
    /// The members that attest this block, if only recoveries change them before it.
    [[nodiscard]] const MemberSet& members_at(Height height) const;
    /// The height of the newest change, or of the trusted set.
    [[nodiscard]] Height at() const { return at_; }

  private:
    Status apply_recoveries_before(Height height);
    [[nodiscard]] Status check_here(const CertifiedHeader& block) const;
    /// The recovery that starts after this block; the last, if there are several.
    [[nodiscard]] const Recovery* recovery_after(const Header& header) const;

    MemberSet members_;
    Height at_;
    Hash32 instance_;
    QuorumRule rule_;
    Recoveries ahead_;
};

}  // namespace holdfast::chain
