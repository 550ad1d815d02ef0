// Which operators signed a text, and whether they are enough.
#include "chain/members/operator_approval.h"

#include <algorithm>

#include "crypto/hash.h"

namespace holdfast::chain {

std::set<Address> operators_of(const MemberSet& members) {
    std::set<Address> operators;
    for (const Member& member : members.members)
        if (member.weight > 0) operators.insert(member.operator_account);
    return operators;
}

bool is_operator(const MemberSet& members, const Address& account) {
    return std::ranges::any_of(members.members, [&](const Member& member) {
        return member.weight > 0 && member.operator_account == account;
    });
}

Hash32 digest_of_text(std::string_view text) {
    const std::string signed_text = fmt::format(
        "\x19"
        "Ethereum Signed Message:\n{}{}",
        text.size(), text);
    return crypto::keccak256(view_of(signed_text));
}

Bytes encode_approval(const crypto::RecoverableSignature& approval) {
    Bytes bytes = to_bytes(approval.r.view());
    append(bytes, approval.s.view());
    bytes.push_back(approval.y_parity);
    return bytes;
}

std::optional<crypto::RecoverableSignature> decode_approval(ByteView bytes) {
    if (bytes.size() != approval_bytes) return std::nullopt;
    return crypto::RecoverableSignature{.r = *Hash32::from(bytes.first(32)),
                                        .s = *Hash32::from(bytes.subspan(32, 32)),
                                        .y_parity = bytes[64]};
}

std::vector<Address> approving_operators(const Hash32& digest,
                                         std::span<const crypto::RecoverableSignature> approvals,
                                         const MemberSet& members) {
    std::set<Address> found;
    for (const crypto::RecoverableSignature& approval : approvals) {
        const auto key = crypto::recover(digest, approval);
        if (!key) continue;
        const Address account = crypto::address_of(*key);
        if (is_operator(members, account)) found.insert(account);
    }
    return {found.begin(), found.end()};
}

bool is_operator_quorum(const std::vector<Address>& operators, const MemberSet& members,
                        QuorumRule rule) {
    uint64_t weight = 0, total = 0;
    for (const Member& member : members.members) {
        total += member.weight;
        if (std::ranges::find(operators, member.operator_account) != operators.end())
            weight += member.weight;
    }
    if (rule == QuorumRule::majority) return operators.size() * 2 > operators_of(members).size();
    return is_quorum(weight, total, rule);
}

}  // namespace holdfast::chain
