// Whether an approval counts depends only on blocks, which all nodes have, and never on
// certificates, which some may lack.
#include "private/group/approvals.h"

#include <utility>

#include "base/codec.h"
#include "ledger/recovery/recoveries.h"

namespace holdfast::group {
namespace {

/// The most approvals that one member may add after one block.
constexpr size_t posted_approvals_max = 128;

struct PostedApproval {
    Height certified;
    Hash32 cause;
    crypto::RecoverableSignature signature;
};
void fields(auto& codec, Like<PostedApproval> auto& it) {
    codec(it.certified, it.cause, it.signature.r, it.signature.s, it.signature.y_parity);
}

/// The restart after the newest block, with the same members. There is none after block 0, since no
/// linked ledger could follow it.
std::optional<chain::Recovery> restart_at_head(const ledger::LedgerView& reader, Height certified,
                                               const Hash32& cause) {
    const Height head = reader.head();
    const chain::Recoveries before = ledger::recoveries(reader.view());
    if (head == Height{} || certified > head || head - certified > chain::uncertified_max ||
        before.size() >= chain::recoveries_max ||
        (!before.empty() && certified < before.back().height))
        return std::nullopt;
    chain::Recovery restart{.instance = ledger::newest_instance(reader.view(), reader.genesis()),
                            .certified = certified,
                            .height = head,
                            .block = reader.block_hash(head).value(),
                            .between = {},
                            .members = reader.members(head).value(),
                            .lost = {},
                            .approvals = {}};
    ++restart.members.epoch;
    for (Height height = certified.next(); height < head; ++height)
        restart.between.push_back(reader.block_hash(height).value());
    restart.between.push_back(cause);
    return restart;
}

}  // namespace

Bytes encode_restart_approval(const chain::Recovery& restart,
                              const crypto::RecoverableSignature& signature) {
    return encoded(PostedApproval{
        .certified = restart.certified, .cause = cause_of(restart), .signature = signature});
}

Hash32 cause_of(const chain::Recovery& restart) {
    return restart.between.empty() ? Hash32{} : restart.between.back();
}

std::optional<chain::Recoveries> Approvals::take(NodeId from, ByteView content) {
    const ledger::LedgerView reader = reader_();
    if (std::exchange(height_, reader.head()) != reader.head()) {
        open_.clear();
        posted_.clear();
    }
    const auto posted = decoded<PostedApproval>(content);
    if (!posted || posted_[from] == posted_approvals_max) return std::nullopt;
    auto planned = restart_at_head(reader, posted->certified, posted->cause);
    if (!planned) return std::nullopt;
    // Proofs need the operators of the certified members. The present ones must agree too, or a
    // few founders could restart a ledger that has grown since.
    const chain::MemberSet deciding = reader.members(planned->certified).value();
    const Hash32 digest = chain::digest_of_text(planned->text());
    const auto operators = [&digest](const auto& signatures, const chain::MemberSet& members) {
        return chain::approving_operators(digest, signatures, members);
    };
    const std::vector signature{posted->signature};
    if (operators(signature, deciding).empty() && operators(signature, planned->members).empty())
        return std::nullopt;
    const Hash32 name = planned->name();
    chain::Recovery& restart = open_.try_emplace(name, std::move(*planned)).first->second;
    std::vector approvals = restart.approvals;
    approvals.push_back(posted->signature);
    const auto is_new_in = [&](const chain::MemberSet& members) {
        return operators(approvals, members) != operators(restart.approvals, members);
    };
    if (is_new_in(deciding) || is_new_in(restart.members)) {
        restart.approvals = std::move(approvals);
        ++posted_[from];
    }
    const auto are_enough_in = [&](const chain::MemberSet& members) {
        return chain::is_operator_quorum(operators(restart.approvals, members), members,
                                         chain::QuorumRule::majority);
    };
    if (!are_enough_in(deciding) || !are_enough_in(restart.members)) return std::nullopt;
    chain::Recoveries all = ledger::recoveries(reader.view());
    all.push_back(restart);
    return all;
}

bool Approvals::has_just_restarted() const {
    const ledger::LedgerView reader = reader_();
    return chain::last_before(ledger::recoveries(reader.view()), reader.head().next()) != nullptr;
}

bool Approvals::has_unsigned_change() const {
    const ledger::LedgerView reader = reader_();
    return ledger::before_uncertified_change(reader) < reader.head();
}

// If another member lacks the certificate of a change, its plan is the one that all can prove.
std::optional<chain::Recovery> Approvals::plan(const Hash32& cause) const {
    const ledger::LedgerView reader = reader_();
    auto best = restart_at_head(reader, ledger::before_uncertified_change(reader), cause);
    if (!best || !are_open(reader.head())) return best;
    for (const auto& [name, open] : open_)
        if (cause_of(open) == cause && open.certified <= best->certified) best = open;
    return best;
}

}  // namespace holdfast::group
