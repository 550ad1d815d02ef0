// The end of blocks and epochs, for each policy.
#include "ledger/contracts/policy/policy.h"

#include "chain/members/approval.h"
#include "ledger/contracts/faults/duty.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/operators.h"
#include "ledger/contracts/policy/policy_committee.h"
#include "ledger/contracts/policy/policy_poa.h"
#include "ledger/contracts/staking/rewards.h"
#include "ledger/contracts/staking/slashing.h"

namespace holdfast::ledger {
namespace {

/// The next set: with the present operators, and with a new number if it differs.
chain::MemberSet following(Host& host, const chain::MemberSet& now,
                           std::vector<chain::Member> members) {
    chain::MemberSet next =
        with_present_operators(host, {.epoch = now.epoch, .members = std::move(members)});
    if (next != now) ++next.epoch;
    return next;
}

/// Blocks were made, so members with more than two thirds of the weight voted in time. If those
/// whose proposals came too late have a third or more, the network is slow.
bool is_network_slow(StakingStore& store, const Rules& rules, const chain::MemberSet& now,
                     uint64_t epoch) {
    uint64_t late = 0;
    for (const chain::Member& member : now.members)
        if (missed_too_many(store.duty(member.id, epoch), rules)) late += member.weight;
    return 3 * late >= now.total_weight();
}

std::vector<Applicant> applicants_of(StakingStore& store, const Rules& rules,
                                     const chain::MemberSet& now, uint64_t epoch) {
    const bool is_excused =
        rules.set.absence_takes_time() && is_network_slow(store, rules, now, epoch);
    std::vector<Applicant> applicants;
    for (const NodeId id : store.listed()) {
        const CandidateState standing = store.standing(id);
        applicants.push_back({.id = id,
                              .stake = store.pool(id).stake,
                              .barred = standing.is_barred() || standing.expected,
                              .absent = !is_excused && is_absent(store.duty(id, epoch), rules)});
    }
    return applicants;
}

/// If no candidate qualifies, the members stay, so that the ledger keeps working.
chain::MemberSet seated(StakingStore& store, const chain::MemberSet& now,
                        const std::vector<Seat>& seats) {
    if (seats.empty()) return following(store.storage().host(), now, now.members);
    std::vector<chain::Member> members;
    for (const Seat& seat : seats) {
        members.push_back(store.member(seat.id));
        members.back().weight = seat.weight;
    }
    return following(store.storage().host(), now, std::move(members));
}

void close_epoch_by_authority(Host& host, Meter& meter, const chain::MemberSet& now,
                              const Rules& rules) {
    ValidatorsStore store(host, meter);
    const auto pending = store.pending();
    if (pending.empty() && !rules.set.replaces_operators()) return;
    AuthorityOutcome outcome = next_by_authority(now, pending);
    const chain::MemberSet next = following(host, now, std::move(outcome.members.members));
    store.set_pending(outcome.stays);
    if (next.epoch == now.epoch) return;
    store.replace_members(now, next);
    auto proposals = store.proposals();
    drop_expired_approvals(proposals, chain::operators_of(next), host.block().number,
                           rules.parameters.approval_blocks_max);
    store.set_proposals(proposals);
}

/// With dpos, a silent member gets no seat until its node is back. With pos, its operator must
/// unjail it.
void take_seat_of_absent(StakingStore& staking, const Rules& rules, const chain::MemberSet& next,
                         NodeId id, uint64_t epoch) {
    if (rules.bft.policy == chain::Policy::pos)
        jail(staking, rules, id, epoch);
    else if (next.find(id) == nullptr)
        expect_arrival(staking, rules, id);
}

void close_epoch_by_stake(Host& host, Meter& meter, const chain::MemberSet& now,
                          const Rules& rules) {
    StakingStore staking(host, meter);
    const uint64_t epoch = rules.epoch_of(host.block().number);
    const auto applicants = applicants_of(staking, rules, now, epoch);
    const auto seats = committee(applicants, rules.bft);
    const chain::MemberSet next = seated(staking, now, seats);
    if (next.epoch != now.epoch) {
        ValidatorsStore validators(host, meter);
        validators.replace_members(now, next);
        for (const chain::Member& one : now.members) validators.retire_replaced_key(rules, one.id);
    }
    for (const Applicant& applicant : applicants) {
        if (applicant.absent && !applicant.barred && !seats.empty())
            take_seat_of_absent(staking, rules, next, applicant.id, epoch);
        if (applicant.stake < rules.bft.stake_min || staking.standing(applicant.id).tombstoned)
            staking.take_off_list(applicant.id);
    }
    for (const chain::Member& member : now.members)
        end_epoch_of_duty(staking, rules, member.id, epoch, next.find(member.id) == nullptr);
}

}  // namespace

chain::MemberSet next_members(Host& host, Meter& meter, const chain::MemberSet& now,
                              const Rules& rules) {
    if (!rules.has_epochs()) return now;
    if (!rules.has_stakes()) {
        auto outcome = next_by_authority(now, ValidatorsStore(host, meter).pending());
        return following(host, now, std::move(outcome.members.members));
    }
    StakingStore store(host, meter);
    const uint64_t epoch = rules.epoch_of(host.block().number);
    return seated(store, now, committee(applicants_of(store, rules, now, epoch), rules.bft));
}

void close_block(Host& host, const Rules& rules, const chain::MemberSet& members,
                 const chain::Origin& origin, const chain::Origin& parent) {
    if (!rules.has_epochs()) return;
    Meter meter(unlimited_gas);
    const Height height = host.block().number;
    if (rules.has_stakes()) {
        StakingStore staking(host, meter);
        count_turns(staking, rules, height, members, origin, parent);
        pay_block_reward(staking, origin.proposer, rules.bft.block_reward);
    }
    if (!chain::is_boundary(height, rules.bft.epoch_blocks)) return;
    if (rules.has_stakes())
        close_epoch_by_stake(host, meter, members, rules);
    else
        close_epoch_by_authority(host, meter, members, rules);
}

}  // namespace holdfast::ledger
