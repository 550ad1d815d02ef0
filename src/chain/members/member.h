// The members of the ledger, as the validators contract stores them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/codec.h"
#include "base/number.h"
#include "crypto/ed25519.h"

namespace holdfast::chain {

struct Member {
    NodeId id;
    crypto::NodePublicKey voting_key;     ///< signs votes and attestations
    crypto::NodePublicKey transport_key;  ///< identifies the node on the network
    Address operator_account;             ///< whose transactions count as this member's approval
    std::string endpoint;                 ///< "host:port" where its peers reach it
    /// 0 only on private ledgers: an auditor, which receives everything and decides nothing.
    uint64_t weight = 1;

    bool operator==(const Member&) const = default;
};

/// If so, the network could not tell `one` from one of the `peers`.
bool shares_id_or_key(std::span<const Member> peers, const Member& one);

inline constexpr size_t members_max = 1024;
inline constexpr size_t endpoint_bytes_max = 255;
/// So that sums of weights, and three times such a sum, fit 64 bits.
inline constexpr uint64_t member_weight_max = 1'000'000'000;

struct MemberSet {
    uint64_t epoch = 0;           ///< counts changes; every signature contains it
    std::vector<Member> members;  ///< by ascending id, each id once

    bool operator==(const MemberSet&) const = default;
    /// Null if there is no such member.
    [[nodiscard]] const Member* find(NodeId id) const;
    [[nodiscard]] uint64_t total_weight() const;
    /// Identifies the set in a header's extra data: the SHA-256 of its encoding.
    [[nodiscard]] Hash32 hash() const;
};

void fields(auto& codec, Like<Member> auto& it) {
    codec(it.id, it.voting_key, it.transport_key, it.operator_account);
    codec.bytes(it.endpoint, endpoint_bytes_max);
    codec(it.weight);
    codec.expect([&] { return it.weight <= member_weight_max; });
}
void fields(auto& codec, Like<MemberSet> auto& it) {
    codec(it.epoch);
    codec.list(it.members, members_max);
    codec.expect([&] { return is_ascending(it.members, &Member::id); });
    codec.expect([&] { return it.members.empty() || it.total_weight() > 0; });
}

}  // namespace holdfast::chain
