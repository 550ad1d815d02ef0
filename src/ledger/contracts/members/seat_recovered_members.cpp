// Changes members and candidates, and records the recovery.
#include "ledger/contracts/members/seat_recovered_members.h"

#include "chain/members/recovery.h"
#include "ledger/contracts/faults/duty.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/validators_store.h"
#include "ledger/contracts/staking/slashing.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t recovery_area = 6;

/// The next epoch takes its members from the candidates, so these need the new addresses too.
void keep_addresses(StakingStore& staking, const chain::MemberSet& before,
                    const chain::MemberSet& now) {
    for (const chain::Member& member : now.members) {
        const chain::Member* old = before.find(member.id);
        if (old == nullptr || old->endpoint == member.endpoint || !staking.exists(member.id))
            continue;
        chain::Member candidate = staking.member(member.id);
        candidate.endpoint = member.endpoint;
        staking.put_candidate(candidate);
    }
}

/// They may be lost too. If they got the free seats, the ledger could stop again.
void expect_standbys(StakingStore& staking, const Rules& rules, const chain::MemberSet& now) {
    for (const NodeId id : staking.listed())
        if (now.find(id) == nullptr && !staking.standing(id).is_barred())
            expect_arrival(staking, rules, id);
}

}  // namespace

Hash32 recovery_slot(Height height) {
    return slot_key(recovery_area, height.value, 0);
}

void seat_recovered_members(Host& host, const Rules& rules, const chain::Recovery& recovery) {
    Meter meter(unlimited_gas);
    ValidatorsStore validators(host, meter);
    const chain::MemberSet before = validators.members();
    const bool is_restart = chain::is_restart(recovery);
    validators.replace_members(before, recovery.members);
    if (!is_restart) validators.set_pending({});
    validators.set_proposals({});
    validators.storage().write(recovery_slot(recovery.height),
                               number_of_bytes(recovery.name().view()));
    if (!rules.has_stakes()) return;
    StakingStore staking(host, meter);
    if (is_restart) keep_addresses(staking, before, recovery.members);
    const uint64_t epoch = rules.epoch_of(host.block().number);
    for (const chain::Member& one : recovery.lost) {
        if (!staking.exists(one.id)) continue;
        validators.retire_replaced_key(rules, one.id);
        jail(staking, rules, one.id, epoch);
        end_epoch_of_duty(staking, rules, one.id, epoch, true);
    }
    if (rules.set.expects_standbys_again()) expect_standbys(staking, rules, recovery.members);
}

}  // namespace holdfast::ledger
