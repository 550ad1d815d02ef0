// Follows the members from set to set.
#include "chain/members/member_history.h"

#include "chain/errors.h"

namespace holdfast::chain {

Certificate certificate_of(const CertifiedHeader& block) {
    return {.height = block.header.number,
            .block_hash = header_hash(block.header),
            .signatures = block.signatures};
}

// Applies the recoveries below a block, each approved by the operators before it.
Status MemberHistory::apply_recoveries_before(Height height) {
    while (!ahead_.empty() && ahead_.front().height < height) {
        const Recovery next = std::move(ahead_.front());
        ahead_.erase(ahead_.begin());
        TRY(check_recovery(next, instance_, members_, rule_));
        members_ = next.members;
        at_ = next.height;
        instance_ = next.name();
    }
    return {};
}

const Recovery* MemberHistory::recovery_after(const Header& header) const {
    const Recovery* found = last_before(ahead_, header.number.next());
    return found != nullptr && found->block == header_hash(header) ? found : nullptr;
}

bool MemberHistory::are_members_after(const Header& header, const MemberSet& members) const {
    if (const Recovery* next = recovery_after(header)) return next->members == members;
    const auto extra = extra_of(header);
    return extra && extra->next_members_hash == members.hash();
}

const MemberSet& MemberHistory::members_at(Height height) const {
    const MemberSet* found = &members_;
    for (const Recovery& one : ahead_)
        if (one.height < height) found = &one.members;
    return *found;
}

Status MemberHistory::check(const CertifiedHeader& block) const {
    if (recovery_after(block.header) != nullptr) {
        MemberHistory there = *this;
        return there.apply_recoveries_before(block.header.number.next());
    }
    if (ahead_.empty() || ahead_.front().height >= block.header.number) return check_here(block);
    MemberHistory there = *this;
    TRY(there.apply_recoveries_before(block.header.number));
    return there.check_here(block);
}

Status MemberHistory::check_here(const CertifiedHeader& block) const {
    if (block.header.number <= at_)
        return fail(errc::proof_order, fmt::format("not above block {}", at_));
    return verify_certificate(certificate_of(block), members_, instance_, rule_);
}

Status MemberHistory::follow(const MemberChange& change) {
    MemberHistory there = *this;
    TRY(there.apply_recoveries_before(change.block.header.number));
    TRY(there.check_here(change.block));
    const auto extra = TRY(extra_of(change.block.header));
    if (extra.next_members_hash != change.members.hash())
        return fail(errc::proof_other_members,
                    "the header names another set than the one that follows");
    if (change.members.epoch <= there.members_.epoch)
        return fail(errc::proof_order, "the members do not change there");
    there.members_ = change.members;
    there.at_ = change.block.header.number;
    *this = std::move(there);
    return {};
}

}  // namespace holdfast::chain
