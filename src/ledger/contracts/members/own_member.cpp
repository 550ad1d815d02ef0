// All members can change in one block: the number of changes has no limit here.
#include "ledger/contracts/members/own_member.h"

#include <algorithm>
#include <array>

#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/members/observers.h"
#include "ledger/contracts/members/operators.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/staking/staking_store.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view moved_event = "MemberMoved(uint64,address,uint64)";
constexpr std::string_view rekeyed_event = "MemberKeysChanged(uint64,address,uint64)";

Reason put_own(ValidatorsStore& store, const Rules& rules, const PendingChange& change) {
    const chain::Member& member = change.member;
    const Height now = store.host().block().number;
    uint64_t from = 0;
    if (rules.has_stakes()) {
        StakingStore staking(store.host(), store.storage().meter());
        staking.put_candidate(member);
        store.retire_replaced_key(rules, member.id);
        // A member with a seat keeps it, because all members may change their keys in one epoch.
        if (expects_candidates(rules) && change.action == Action::change_keys &&
            !store.is_member(member.id))
            expect_arrival(staking, rules, member.id);
        from = rules.boundary_of(now).value;
    } else if (rules.has_epochs()) {
        auto pending = store.pending();
        const auto earlier = std::ranges::find_if(pending, [&](const PendingChange& one) {
            return one.action == change.action && one.member.id == member.id;
        });
        // Otherwise one operator could fill the list in each epoch, and never be removed.
        if (rules.set.has_proposals() && earlier != pending.end())
            *earlier = change;
        else if (pending.size() < pending_changes_max)
            pending.push_back(change);
        else
            return too_many_pending;
        store.set_pending(pending);
        from = rules.boundary_of(now).value;
    } else {
        const chain::MemberSet before = store.members();
        chain::MemberSet next = before;
        from = ++next.epoch;
        const auto place = std::ranges::find(next.members, member.id, &chain::Member::id);
        if (place != next.members.end()) *place = member;  // otherwise gas has run out
        store.replace_members(before, next);
    }
    store.storage().emit(change.action == Action::move ? moved_event : rekeyed_event,
                         abi::word_of(member.id.value), abi::word_of(member.operator_account),
                         to_bytes(abi::word_of(from).view()));
    return std::nullopt;
}

/// Whether a present, future or expected member uses one of the keys.
bool are_keys_taken(ValidatorsStore& store, const Rules& rules, const chain::KeyChange& change) {
    const std::array keys{change.voting_key, change.transport_key};
    if (rules.has_stakes()) {
        StakingStore staking(store.host(), store.storage().meter());
        return std::ranges::any_of(keys,
                                   [&](const auto& key) { return staking.key_was_used(key); });
    }
    std::vector<chain::Member> all = store.members().members;
    std::ranges::move(expected_members(store.storage()), std::back_inserter(all));
    if (rules.has_epochs())
        for (PendingChange& one : store.pending()) all.push_back(std::move(one.member));
    return std::ranges::any_of(all, [&](const chain::Member& member) {
        return std::ranges::any_of(keys, [&](const auto& key) {
            return member.voting_key == key || member.transport_key == key;
        });
    });
}

}  // namespace

Bytes encode_move_member(NodeId id, std::string_view endpoint) {
    return abi::call_to(move_signature)
        .word(id.value)
        .word(2 * abi::word_bytes)
        .bytes(view_of(endpoint))
        .take();
}

Bytes encode_change_keys(const chain::KeyChange& change, const chain::KeyProof& proof) {
    return abi::call_to(change_keys_signature)
        .word(change.id.value)
        .raw(change.voting_key.view())
        .raw(change.transport_key.view())
        .word(4 * abi::word_bytes)
        .bytes(proof.view())
        .take();
}

std::expected<chain::Member, std::string_view> own_member(ValidatorsStore& store,
                                                          const Rules& rules, const Address& caller,
                                                          NodeId id) {
    std::optional<chain::Member> found;
    if (rules.has_stakes()) {
        StakingStore staking(store.host(), store.storage().meter());
        if (staking.exists(id)) found = staking.member(id);
    } else if (const chain::MemberSet now = with_present_operators(store.host(), store.members());
               now.find(id) != nullptr) {
        found = *now.find(id);
    }
    if (!found) return std::unexpected("no such member");
    if (found->operator_account != caller)
        return std::unexpected("the caller does not operate this member");
    return *std::move(found);
}

Reason move_own(ValidatorsStore& store, const Rules& rules, chain::Member member,
                std::string_view endpoint) {
    member.endpoint = endpoint;
    if (const Reason why = refuse_member(member, rules)) return why;
    return put_own(store, rules, {Action::move, std::move(member)});
}

Reason change_own_keys(ValidatorsStore& store, const Rules& rules, chain::Member member,
                       const chain::KeyChange& change, ByteView proof) {
    member.voting_key = change.voting_key;
    member.transport_key = change.transport_key;
    if (const Reason why = refuse_member(member, rules)) return why;
    ObserverList observers(store.host(), store.storage().meter(), rules.set);
    if (are_keys_taken(store, rules, change) || observers.has_key_of(member))
        return "key already in use";
    store.storage().meter().charge(2 * contract_gas::signature);
    if (store.storage().out_of_gas()) return std::nullopt;  // no expensive check without gas
    const auto both = chain::KeyProof::from(proof);
    if (!both || !chain::verify(change, *both)) return "not signed by both new keys";
    if (const Reason why = count_private_key_change(store.storage(), rules, member.id)) return why;
    return put_own(store, rules, {Action::change_keys, std::move(member)});
}

}  // namespace holdfast::ledger
