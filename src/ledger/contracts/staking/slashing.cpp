// Slashing, jail and exclusion.
#include "ledger/contracts/staking/slashing.h"

#include <algorithm>

namespace holdfast::ledger {
namespace {

constexpr std::string_view slashed_event = "Slashed(uint64,address,uint256,uint256)";
constexpr std::string_view jailed_event = "Jailed(uint64,address,uint64,uint64)";

// Stake that left in an epoch answers for the offences up to that epoch. So the walk goes from the
// pool back in time, and counts only these.
U256 cut_everything(StakingStore& store, NodeId id, uint64_t from_epoch, uint64_t upto_epoch,
                    uint64_t offences, const Rules& rules) {
    const bool is_limited = rules.set.limits_stake_cuts();
    const auto per_mille = [&] {
        return is_limited && offences > rules.bft.offences_max ? 0 : rules.bft.slash_per_mille;
    };
    if (is_limited) store.count_offence(id, from_epoch);
    Pool pool = store.pool(id);
    U256 lost = cut(pool, per_mille());
    if (rules.set.restarts_empty_pools()) restart_if_empty(pool);
    store.set_pool(id, pool);
    for (uint64_t epoch = upto_epoch + 1; epoch-- > from_epoch;) {
        Pool leaving = store.leaving(id, epoch);
        lost += cut(leaving, per_mille());
        store.set_leaving(id, epoch, leaving);
        if (is_limited) offences -= store.offences_in(id, epoch);
    }
    return lost;
}

}  // namespace

void jail(StakingStore& store, const Rules& rules, NodeId id, uint64_t epoch) {
    CandidateState standing = store.standing(id);
    standing.jailed = true;
    standing.jailed_until = std::max(standing.jailed_until, epoch + rules.bft.jail_epochs);
    store.set_candidate_state(id, standing);
}

void punish_candidate(StakingStore& store, const Rules& rules, NodeId id, uint64_t offence_epoch,
                      uint64_t offences, const Address& accuser) {
    Storage& storage = store.storage();
    Host& host = storage.host();
    const uint64_t epoch = rules.epoch_of(host.block().number);
    const U256 lost = cut_everything(store, id, offence_epoch, epoch, offences, rules);
    const U256 paid = lost * U256(rules.bft.accuser_per_mille) / U256(1000);
    store.set_slashed(store.slashed() + (lost - paid));
    // Without gas, the sums are wrong, and the call fails anyway.
    if (storage.out_of_gas()) return;
    host.take_balance(staking_address(), lost);
    host.add_balance(accuser, paid);

    jail(store, rules, id, epoch);
    CandidateState standing = store.standing(id);
    standing.tombstoned |= offences >= rules.bft.offences_max;
    store.set_candidate_state(id, standing);
    storage.emit(slashed_event, abi::word_of(id.value), abi::word_of(accuser),
                 abi::Encoder().word(lost - paid).word(paid).take());
    storage.emit(
        jailed_event, abi::word_of(id.value), abi::word_of(store.member(id).operator_account),
        abi::Encoder().word(standing.jailed_until).word(standing.tombstoned ? 1 : 0).take());
}

}  // namespace holdfast::ledger
