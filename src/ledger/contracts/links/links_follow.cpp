// The contract stores only the hash of the member set, so each call includes the set.
#include "ledger/contracts/links/links_follow.h"

#include "base/overload.h"
#include "chain/genesis/genesis_encoding.h"
#include "chain/members/recovery.h"
#include "crypto/hash.h"
#include "ledger/contracts/links/links_work.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view unknown_ledger = "this ledger is not known here";
constexpr std::string_view other_members = "other members than those that are known";

chain::MemberHistory history_of(const Link& link, chain::MemberSet members) {
    return {std::move(members), link.height, link.instance, chain::quorum_rule_of(link.engine)};
}

/// Hashing is paid for by the size of the call, but signatures cost more.
void charge_signatures(LinksStore& store, size_t signatures) {
    store.storage().meter().charge(signatures * contract_gas::signature);
}

Reason check_signers(LinksStore& store, const Link& link, const chain::StorageProof& proof) {
    if (proof.members.hash() != link.members) return other_members;
    charge_signatures(store, proof.block.signatures.size());
    if (store.storage().out_of_gas()) return std::nullopt;
    if (!history_of(link, proof.members).check(proof.block)) return "not certified";
    return std::nullopt;
}

/// Rules 5 do not know auditors, which are members with the weight 0.
bool is_known_form(const std::vector<chain::Member>& members, const Rules& rules) {
    return rules.set.follows_auditors() ||
           std::ranges::none_of(members, [](const auto& member) { return member.weight == 0; });
}

bool is_known_form(const chain::MemberStep& step, const Rules& rules) {
    if (!is_known_form(step.members.members, rules)) return false;
    if (const auto* change = std::get_if<chain::MemberChange>(&step.next))
        return is_known_form(change->members.members, rules);
    const auto& recovery = std::get<chain::Recovery>(step.next);
    return is_known_form(recovery.members.members, rules) && is_known_form(recovery.lost, rules);
}

}  // namespace

Reason admit_ledger(LinksStore& store, const Rules& rules, ByteView genesis, Hash32& ledger) {
    const auto founding = chain::decode_founding(genesis);
    if (!founding || !is_known_form(founding->members.members, rules)) return "malformed genesis";
    ledger = crypto::sha256(genesis);
    if (store.link(ledger)) return std::nullopt;
    store.put_link(ledger, {.engine = founding->engine,
                            .height = Height{},
                            .members = founding->members.hash(),
                            .instance = ledger,
                            .part = founding->part});
    return chain::traits_of(founding->engine).is_mined ? admit_work(store, ledger, *founding)
                                                       : std::nullopt;
}

// One member of a private ledger can lower `certified`, by denying a certificate.
Height last_followed_block(const chain::Recovery& recovery, chain::RuleSet rules) {
    return rules.follows_kept_members() ? recovery.height : recovery.certified;
}

Reason follow_ledger(LinksStore& store, const Rules& rules, const Hash32& ledger, ByteView step) {
    const auto link = store.link(ledger);
    if (!link) return unknown_ledger;
    if (chain::traits_of(link->engine).is_mined) return follow_work(store, rules.set, ledger, step);
    const auto decoded = chain::decode_member_step(step);
    if (!decoded || !is_known_form(*decoded, rules)) return "malformed step";
    if (decoded->members.hash() != link->members) return other_members;
    Link next = *link;
    const auto follow_change = [&](const chain::MemberChange& change) -> Reason {
        charge_signatures(store, change.block.signatures.size());
        if (store.storage().out_of_gas()) return std::nullopt;
        if (!history_of(*link, decoded->members).follow(change)) return "not certified";
        next.height = change.block.header.number;
        next.members = change.members.hash();
        return std::nullopt;
    };
    const auto follow_operators = [&](const chain::Recovery& recovery) -> Reason {
        charge_signatures(store, recovery.approvals.size());
        if (store.storage().out_of_gas()) return std::nullopt;
        if (last_followed_block(recovery, rules.set) < link->height)
            return "not above what is known";
        if (chain::is_restart(recovery) && !rules.set.follows_restarts()) return "not approved";
        if (!chain::check_recovery(recovery, link->instance, decoded->members,
                                   chain::quorum_rule_of(link->engine)))
            return "not approved";
        next.height = recovery.height;
        next.members = recovery.members.hash();
        next.instance = recovery.name();
        return std::nullopt;
    };
    const Reason why = std::visit(Overload{follow_change, follow_operators}, decoded->next);
    if (!why && !store.storage().out_of_gas()) store.put_link(ledger, next);
    return why;
}

// Another relayer may have brought the first steps meanwhile.
Reason follow_steps(LinksStore& store, const Rules& rules, const Hash32& ledger, ByteView steps) {
    ByteReader in(steps);
    Reason why = other_members;
    for (size_t left = in.count(steps.size()); left > 0; --left) {
        const bool has_begun = !why;
        why = follow_ledger(store, rules, ledger, in.bytes(steps.size()));
        if (why && (has_begun || *why != other_members)) return why;
    }
    return in.finish() ? why : "malformed step";
}

Reason read_status(LinksStore& store, const Rules& rules, const Hash32& ledger,
                   const Hash32& bundle, ByteView proof, ForeignStatus& found) {
    const auto link = store.link(ledger);
    if (!link) return unknown_ledger;
    auto decoded = chain::decode_storage_proof(proof);
    if (!decoded) return "malformed word";
    const Reason why = chain::traits_of(link->engine).is_mined
                           ? check_work(store, ledger, *decoded)
                           : check_signers(store, *link, *decoded);
    if (why || store.storage().out_of_gas()) return why;
    const auto slot = chain::check_slot(decoded->block.header,
                                        {.address = links_address(),
                                         .slot = status_slot(bundle),
                                         .account_proof = std::move(decoded->account_proof),
                                         .slot_proof = std::move(decoded->slot_proof)});
    if (!slot) return "does not lead to the block";
    const StatusRecord record = decode_status(slot->value);
    const auto extra = chain::extra_of(decoded->block.header);
    const bool keeps_totals = rules.set.counts_link_totals();
    found = {.status = record.status,
             .time = decoded->block.header.timestamp,
             .total_keepers = keeps_totals ? record.total_keepers : 0,
             .keeps_totals = keeps_totals && extra && extra->next_rules.counts_link_totals()};
    if (found.keeps_totals) store.put_known_total_keeper(ledger);
    return std::nullopt;
}

}  // namespace holdfast::ledger
