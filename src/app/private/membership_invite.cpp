// The part of PrivateMember that admits another member. Approvals count together only if they name
// the same sealing key, so the first operator picks it, and the others follow.
#include <algorithm>

#include <fmt/format.h>

#include "app/client/member_changes.h"
#include "app/config/genesis_file.h"
#include "app/config/node_keys.h"
#include "app/private/membership.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/members/validators.h"

namespace holdfast::app {
namespace {

constexpr uint64_t returns_max = 100;  ///< of one member to one ledger

struct OpenAdmissions {
    std::vector<crypto::NodePublicKey> keys;  ///< of those that differ in nothing else
    bool has_other = false;
};

/// `member`: with the sealing key of its card.
Result<OpenAdmissions> open_admissions(RpcClient& node, const chain::Member& member,
                                       std::span<const sealing::KeyOffer> offers) {
    OpenAdmissions found;
    auto changes = TRY(fetch_changes(node));
    for (ledger::OpenProposal& open : changes.open) {
        if (open.action != ledger::Action::add || open.member.id != member.id) continue;
        const crypto::NodePublicKey key = open.member.transport_key;
        if (std::ranges::any_of(offers, [&](const auto& offer) { return offer.names(key); }))
            open.member.transport_key = member.transport_key;
        if (open.member == member)
            found.keys.push_back(key);
        else
            found.has_other = true;
    }
    return found;
}

Result<PrivateMember::Approval> approve_admission(RpcClient& node,
                                                  const crypto::AccountKey& operator_key,
                                                  chain::Member member,
                                                  const crypto::NodePublicKey& key) {
    member.transport_key = key;
    const ContractSend call{
        .to = ledger::validators_address(), .value = {}, .data = ledger::encode_add_member(member)};
    const auto approval = ledger::read_approval(TRY(execute(node, operator_key, call)).logs());
    return PrivateMember::Approval{.approvals = approval ? approval->approvals : 0,
                                   .needed = approval ? approval->needed : 0,
                                   .id = member.id};
}

/// Operators that act at the same time pick different keys. Each approves those of the others too,
/// so the earliest proposal gets all approvals.
Result<PrivateMember::Approval> approve_admissions(RpcClient& node,
                                                   const crypto::AccountKey& operator_key,
                                                   const chain::Member& member,
                                                   const crypto::NodePublicKey& first,
                                                   std::span<const sealing::KeyOffer> offers) {
    auto best = approve_admission(node, operator_key, member, first);
    const auto open = open_admissions(node, member, offers).value_or(OpenAdmissions{});
    for (const crypto::NodePublicKey& key : open.keys) {
        if (key == first || (best && best->approvals >= best->needed)) continue;
        auto other = approve_admission(node, operator_key, member, key);
        if (other && (!best || other->approvals > best->approvals)) best = std::move(other);
    }
    return best;
}

}  // namespace

Result<PrivateMember::Approval> PrivateMember::invite(std::string_view name, NodeId id,
                                                      bool only_reads) {
    const auto config = read_config(folder() / name / "config.toml");
    if (!config) return fail(errc::private_unknown, fmt::format("\"{}\" is not joined", name));
    const auto genesis = TRY(read_genesis(config->path(config->genesis)));
    const auto on_card = TRY(member_on_card(id));
    const auto offers = TRY(cards())->offers(id, on_card.transport_key);
    chain::Member member = on_card;
    if (only_reads) member.weight = 0;
    const auto operator_key = TRY(keys_.operator_key());
    RpcClient node(config->listen.api);
    node.read_as(operator_key);
    std::optional<crypto::NodePublicKey> picked;
    // Operators of an older ledger may have a program that knows no offers.
    if (!genesis.rules.has_own_sealing_keys()) picked = on_card.transport_key;
    // All operators try the same ids in the same order, so they approve the same proposal.
    for (uint64_t returns = 0;; ++returns, member.id.value += return_id_step) {
        const auto open = TRY(open_admissions(node, member, offers));
        // A vote cannot be given or taken later, because no id is used twice.
        if (open.has_other) return Approval{.differs = true, .id = member.id};
        if (open.keys.empty() && !picked) picked = TRY(pick_key(on_card));
        auto done = approve_admissions(node, operator_key, member,
                                       open.keys.empty() ? *picked : open.keys.front(), offers);
        if (done || done.error().detail != ledger::id_used_before || returns == returns_max)
            return done;
        // The last approval may have arrived since the members were read.
        if (TRY(fetch_members(node)).find(member.id) != nullptr)
            return fail(errc::private_joined,
                        fmt::format("member {} is in \"{}\", with the id {}", id, name, member.id));
    }
}

}  // namespace holdfast::app
