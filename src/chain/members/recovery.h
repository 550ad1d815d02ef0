// How a ledger recovers when too many members are lost permanently: the remaining ones agree on its
// last block, and the operators approve that these members continue from there.
//
// All signatures of members, and all greetings between nodes, contain the hash of genesis. After a
// recovery, they contain its name instead. So no earlier signature counts, and members that were
// only cut off cannot split the ledger when they return.
#pragma once

#include "chain/members/approval.h"

namespace holdfast::chain {

namespace errc {
/// For another ledger, malformed, or without enough approvals of operators.
inline constexpr Errc recovery_invalid{"continuation.invalid"};
}  // namespace errc

struct Recovery {
    Hash32 instance;   ///< what recovers: the hash of genesis, or the name of the recovery before
    Height certified;  ///< the newest certified block: the operators after it decide
    Height height;     ///< the last block from before...
    Hash32 block;      ///< ...and its hash
    std::vector<Hash32> between;  ///< hashes of the blocks between those two, in order
    MemberSet members;            ///< in force from there on
    std::vector<Member> lost;     ///< given up, by ascending id
    std::vector<crypto::RecoverableSignature> approvals;
    bool operator==(const Recovery&) const = default;

    /// The hash of everything except the approvals.
    [[nodiscard]] Hash32 name() const;
    /// What an operator approves, as text that a wallet shows before it signs.
    [[nodiscard]] std::string text() const;
    /// Hash of a block after the certified one; null beyond the last.
    [[nodiscard]] std::optional<Hash32> block_at(Height number) const;
};

/// The recoveries of one ledger, the oldest first.
using Recoveries = std::vector<Recovery>;
inline constexpr size_t recoveries_max = 64;
/// The most blocks without a certificate.
inline constexpr size_t uncertified_max = 1 << 16;

/// Whether the operators of `deciding`, the members in force after block `certified`, approved this
/// recovery of `instance`. Errors: errc::recovery_invalid.
Status check_recovery(const Recovery& recovery, const Hash32& instance, const MemberSet& deciding,
                      QuorumRule rule);
/// The instance that signatures about block `height` contain.
Hash32 instance_at(const Recoveries& all, Height height, const Hash32& genesis);

/// The recovery whose last block is directly below `height`: the newest, if there are several, and
/// null if there is none.
const Recovery* last_before(const Recoveries& all, Height height);

/// The recoveries whose last block is below `height`.
Recoveries before(const Recoveries& all, Height height);

/// Everything except the approvals.
void terms(auto& codec, Like<Recovery> auto& it) {
    codec(it.instance, it.certified, it.height, it.block);
    codec.list(it.between, uncertified_max);
    codec(it.members);
    uint64_t epoch = 0;  // those who are lost are written as a set, which has one
    codec(epoch);
    codec.list(it.lost, members_max);
    codec.expect([&] { return epoch == 0 && is_ascending(it.lost, &Member::id); });
}
void fields(auto& codec, Like<Recovery> auto& it) {
    terms(codec, it);
    codec.list(it.approvals, members_max, [&](auto& one) { codec(one.r, one.s, one.y_parity); });
}
Bytes encode_recoveries(const Recoveries& all);
/// Each must follow from the one before. Errors: codec_errc, errc::recovery_invalid.
Result<Recoveries> decode_recoveries(ByteView bytes);

/// The second kind of recovery: all disks are lost, and the ledger restarts from a backup. It gives
/// up no member, but every block after the backup.
///
/// The members then vote again about heights and views in which they voted before. Under the old
/// instance, the two votes would be evidence against honest members, and certificates of discarded
/// blocks would stay valid.
/// `between` ends with a random number, so that two restarts from one backup differ.
bool is_restart(const Recovery& recovery);

}  // namespace holdfast::chain
