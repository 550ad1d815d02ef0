// No money leaves the staking contract here.
#include "ledger/contracts/staking/operator_stake.h"

#include <map>

#include "ledger/contracts/events.h"
#include "ledger/contracts/staking/staking.h"

namespace holdfast::ledger {
namespace {

/// The pools after all of an owner's shares have left the candidate.
struct Unbonding {
    Pool pool, leaving;
    U256 amount, leaving_shares;
};

std::optional<Unbonding> unbonding_of(StakingStore& store, NodeId id, const Address& owner,
                                      uint64_t epoch) {
    Unbonding it;
    it.pool = store.pool(id);
    it.leaving = store.leaving(id, epoch);
    const U256 held = store.holding(id, owner, it.pool.era);
    if (!held.is_zero()) it.amount = leave(it.pool, held).value_or(U256{});
    if (it.amount.is_zero()) return it;
    const auto shares = join(it.leaving, it.amount);
    if (!shares) return std::nullopt;
    it.leaving_shares = *shares;
    return it;
}

}  // namespace

Reason hand_over_stake(StakingStore& store, NodeId id, const Address& from, const Address& to) {
    std::map<uint64_t, U256> by_epoch;
    for (const Address& owner : {from, to})
        for (const Withdrawal& one : store.withdrawals(id, owner))
            by_epoch[one.epoch] += one.shares;
    if (by_epoch.size() > withdrawals_max) return "too many withdrawals are open";
    std::vector<Withdrawal> joined;
    joined.reserve(by_epoch.size());
    for (const auto& [epoch, shares] : by_epoch) joined.push_back({epoch, shares});
    store.set_withdrawals(id, to, joined);
    store.set_withdrawals(id, from, {});

    const uint64_t era = store.pool(id).era;
    const U256 shares = store.holding(id, from, era);
    store.set_holding(id, to, era, store.holding(id, to, era) + shares);
    store.set_holding(id, from, era, {});
    return std::nullopt;
}

Reason refuse_to_unbond_all(StakingStore& store, const Rules& rules, NodeId id,
                            const Address& owner) {
    const uint64_t epoch = rules.epoch_of(store.storage().host().block().number);
    return unbonding_of(store, id, owner, epoch) ? Reason() : stake_cannot_leave;
}

// It may exceed `withdrawals_max`. Otherwise the old key could prevent its replacement.
void unbond_all(StakingStore& store, const Rules& rules, NodeId id, const Address& owner) {
    const uint64_t epoch = rules.epoch_of(store.storage().host().block().number);
    const auto after = unbonding_of(store, id, owner, epoch);
    if (!after) return;  // gas has run out
    store.set_pool(id, after->pool);
    store.set_holding(id, owner, after->pool.era, {});
    if (after->amount.is_zero()) return;
    store.set_leaving(id, epoch, after->leaving);
    auto open = store.withdrawals(id, owner);
    if (open.empty() || open.back().epoch != epoch) open.push_back({.epoch = epoch, .shares = {}});
    open.back().shares += after->leaving_shares;
    store.set_withdrawals(id, owner, open);
    store.storage().emit(
        unstaked_event, abi::word_of(id.value), abi::word_of(owner),
        abi::Encoder().word(after->amount).word(epoch + rules.bft.unbonding_epochs).take());
}

}  // namespace holdfast::ledger
