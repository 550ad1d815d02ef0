// For tests only: a private ledger of members 1, 2 and 3 with an auditor, and key posts by a
// dishonest member, which are written here field by field.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "private/sealing/group.h"
#include "private/sealing/key_verdict.h"

namespace holdfast::sealing::testing {

template <class Fixed>
Fixed filled(uint8_t byte) {
    Fixed result;
    result.bytes.fill(byte);
    return result;
}
/// Each is made once: tests use them thousands of times.
inline const crypto::NodeKey& voting_key(uint8_t member) {
    static std::map<uint8_t, crypto::NodeKey> all;
    const auto seed = filled<crypto::NodeSeed>(0x10 + member);
    return all.try_emplace(member, seed).first->second;
}
inline const SealingKey& sealing_key(uint8_t member) {
    static std::map<uint8_t, SealingKey> all;
    const auto seed = filled<crypto::NodeSeed>(0x20 + member);
    return all.try_emplace(member, seed).first->second;
}
inline const SealingKey& auditor_key() {
    static const SealingKey key(filled<crypto::NodeSeed>(0x99));
    return key;
}
inline GroupKey group_key(uint8_t byte) {
    return GroupKey(filled<Hash32>(byte));
}
inline GroupMember test_member(uint8_t member) {
    return {.id = NodeId(member),
            .voting_key = voting_key(member).public_key(),
            .sealing_key = sealing_key(member).listed()};
}

inline Group three_members() {
    return {.members = {test_member(1), test_member(2), test_member(3)},
            .changed = Height(5),
            .head = Height(9)};
}
inline KeyInForce former_key() {
    return {.record = {.genesis = id_of(view_of("genesis")),
                       .post = id_of(view_of("former key post")),
                       .shared_time_s = 10'000,
                       .height = Height(6),
                       .members = three_members().members,
                       .readers = {auditor_key().receiver()}},
            .key = group_key(0x55)};
}
/// When the former key is old enough to be replaced.
inline constexpr uint64_t soon_enough_s = 10'600;

inline OwnKeys own_keys(uint8_t member) {
    return {.member = NodeId(member), .sealing = {sealing_key(member)}, .known = {}};
}
inline OwnKeys auditor() {
    return {.member = {}, .sealing = {auditor_key()}, .known = {}};
}

inline std::vector<ReceiverKey> receivers_in(const Group& group,
                                             std::span<const ReceiverKey> readers) {
    std::vector<ReceiverKey> receivers;
    for (const GroupMember& member : group.members)
        receivers.push_back(receiver_key(member.sealing_key));
    receivers.insert(receivers.end(), readers.begin(), readers.end());
    return receivers;
}

/// A verdict in words, such as "private.too_soon".
template <class Verdict>
std::string outcome(const Verdict& verdict) {
    return std::visit(
        []<class One>(const One& one) -> std::string {
            if constexpr (std::same_as<One, Undecided>)
                return "undecided";
            else if constexpr (std::same_as<One, WrongBoxes>)
                return fmt::format("{} by {}", one.why.code.name, one.signer);
            else if constexpr (requires { one.why; })
                return std::string(one.why.code.name);
            else
                return "counts";
        },
        verdict);
}

/// A key post with anything in it. As it is, it is a valid one by member 1.
struct KeyPostParts {
    Hash32 previous = former_key().record.post;
    GroupKey key = group_key(0x66);
    uint64_t signer = 1;
    uint64_t height = 9;
    std::vector<Box> boxes;
    GroupKey sealed_by = key;
    Hash32 former = group_key(0x55).secret();
    std::vector<ReceiverKey> readers{auditor_key().receiver()};
    Bytes spare;
    Hash32 genesis = former_key().record.genesis;  ///< that the signature names
    crypto::NodeKey voting_key = testing::voting_key(1);

    explicit KeyPostParts(const Group& group = three_members()) {
        for (const ReceiverKey& receiver : receivers_in(group, readers))
            boxes.push_back(key.box(previous, receiver));
    }
    [[nodiscard]] Bytes post() const {
        ByteWriter text;
        text.fixed(former);
        text.u16(static_cast<uint16_t>(readers.size()));
        for (const ReceiverKey& reader : readers) text.fixed(reader);
        text.raw(spare);
        return post_with(text.take());
    }
    /// `text`: of the sealed part.
    [[nodiscard]] Bytes post_with(ByteView text) const {
        ByteWriter out;
        out.u8(1);
        out.u8(1);
        out.fixed(previous);
        out.fixed(key.check());
        out.u64(signer);
        out.u64(height);
        out.u16(static_cast<uint16_t>(boxes.size()));
        for (const Box& box : boxes) out.fixed(box);
        Bytes post = out.take();
        append(post, sealed_by.seal(post, text));
        return signed_post(std::move(post));
    }
    /// Also for bytes that were changed.
    [[nodiscard]] Bytes signed_post(Bytes post) const {
        const auto message = crypto::signing_bytes("private key", genesis, 0, post);
        append(post, voting_key.sign(message).view());
        return post;
    }
};

}  // namespace holdfast::sealing::testing
