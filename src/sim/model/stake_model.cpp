// The model of members by stake: candidates with their stake in shares, stake that is being taken
// back, turns, jail, and the committee at the end of an epoch.
#include <algorithm>

#include "ledger/contracts/contract.h"
#include "sim/model/member_model.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

constexpr size_t open_withdrawals_max = 64;
constexpr uint64_t turns_counted_max = 1024;
/// From these rules on, a candidate has to arrive, and only a long silence is an absence.
constexpr uint64_t rules_with_arrivals = 6;
constexpr uint64_t rules_with_limited_cuts = 8;
constexpr uint64_t arrival_blocks_max = 256;
constexpr uint64_t two_minutes = 120, one_turn_max = 20;

/// A pool of stake that many own in shares. Rewards and slashes change the value of a share.
struct SharePool {
    U256 coins, shares;

    /// Returns the shares, rounded down. Null if they have no price, or are so few that rounding
    /// matters.
    std::optional<U256> buy(const U256& amount) {
        if (amount.is_zero() || (coins.is_zero() && !shares.is_zero())) return std::nullopt;
        U256 bought = amount;
        if (!shares.is_zero()) {
            bought = amount * shares / coins;
            const bool is_exact = bought * coins == amount * shares;
            if (bought.is_zero() || (bought < U256(1000) && !is_exact)) return std::nullopt;
        }
        coins += amount;
        shares += bought;
        return bought;
    }
    /// Returns what the shares are worth, rounded down. The last ones get all that is left.
    U256 sell(const U256& sold) {
        const U256 worth = sold == shares ? coins : sold * coins / shares;
        coins -= worth;
        shares -= sold;
        return worth;
    }
    /// The fewest shares that are worth this amount.
    [[nodiscard]] std::optional<U256> price_of(const U256& amount) const {
        if (coins.is_zero() || amount > coins) return std::nullopt;
        const U256 fewer = amount * shares / coins;
        return fewer * coins == amount * shares ? fewer : fewer + U256(1);
    }
    U256 lose(uint64_t per_mille) {
        const U256 lost = coins * U256(per_mille) / U256(1000);
        coins -= lost;
        return lost;
    }
};

struct Candidate {
    Address operator_account;
    SharePool share_pool;
    std::map<Address, U256> held;
    std::map<uint64_t, SharePool> leaving;                    ///< by the epoch of taking back
    std::map<Address, std::map<uint64_t, U256>> withdrawals;  ///< shares of it, by owner
    bool listed = false, jailed = false, is_excluded = false;
    uint64_t jailed_until = 0;
    std::vector<uint64_t> lied_in;  ///< epochs; 0 for a lie that older rules punished
    bool has_to_arrive = false;
    Height expected_since;
    uint64_t duty_epoch = 0, proposed = 0, missed = 0;
    uint64_t turn_at = 0, silence = 0;  ///< seconds
    Height silent_from;
    [[nodiscard]] bool matches_seat() const {
        return listed && !jailed && !is_excluded && !has_to_arrive;
    }
    void await(uint64_t rules, Height height) {
        if (rules < rules_with_arrivals) return;
        has_to_arrive = true;
        expected_since = height;
    }
};

class StakeModel final : public MemberModel {
  public:
    explicit StakeModel(const chain::Genesis& genesis);
    U256 close(const BlockEnd& block) override;
    [[nodiscard]] U256 held() const override;

  private:
    Effect call_members(const Call& call) override;
    Effect punish(NodeId offender, uint64_t offence_epoch, const Call& call) override;
    [[nodiscard]] bool may_change(NodeId id, const Address& who) const override {
        return operates(who, id);
    }

    bool bond(const Call& call);
    bool put_in(NodeId id, const Address& who, const U256& amount);
    std::optional<U256> take_out(NodeId id, const Address& who, const U256& amount);
    bool unbond(const Call& call);
    bool redelegate(const Call& call);
    bool unjail(const Call& call);
    bool arrive(const Call& call);
    void on_new_keys(NodeId id, const Call& call) override;
    std::optional<U256> withdraw(const Call& call);
    void send_to_jail(Candidate& candidate, uint64_t epoch);
    void turn(NodeId id, const BlockEnd& block, bool missed);
    [[nodiscard]] NodeId leader(uint64_t epoch, uint64_t view) const;
    [[nodiscard]] bool missed_too_many(const Candidate& it, uint64_t epoch) const;
    [[nodiscard]] bool is_absent(const Candidate& it, const BlockEnd& block) const;
    void end_epoch(const BlockEnd& block);
    void consequences_of_absence(const BlockEnd& block, const Weights& next);

    [[nodiscard]] const chain::BftParameters& rules() const { return genesis().bft; }
    [[nodiscard]] bool is_delegated() const { return rules().policy == chain::Policy::dpos; }
    [[nodiscard]] bool operates(const Address& who, NodeId id) const {
        const auto at = candidates_.find(id);
        return at != candidates_.end() && at->second.operator_account == who;
    }

    std::map<NodeId, Candidate> candidates_;
};

StakeModel::StakeModel(const chain::Genesis& genesis) : MemberModel(genesis) {
    for (const chain::Member& founder : genesis.members.members) {
        const U256 stake = U256(founder.weight) * genesis.bft.stake_per_weight;
        Candidate& candidate = candidates_[founder.id];
        candidate.operator_account = founder.operator_account;
        candidate.share_pool = {stake, stake};
        candidate.held[founder.operator_account] = stake;
        candidate.listed = true;
    }
}

U256 StakeModel::held() const {
    U256 sum;
    for (const auto& [id, candidate] : candidates_) {
        sum += candidate.share_pool.coins;
        for (const auto& [epoch, share_pool] : candidate.leaving) sum += share_pool.coins;
    }
    return sum;
}

// -------------------------------------------------------------------------------------- calls

// A call that fails changes nothing.
StakeModel::Effect StakeModel::call_members(const Call& call) {
    if (call.to == ledger::validators_address() &&
        is_call_of(call.data, "arrive(uint64,uint64,bytes)"))
        return {.success = arrive(call), .paid = {}};
    if (call.to != ledger::staking_address()) return {};
    const auto before = candidates_;
    const NodeId id(word_at(call.data, 0).low64());
    bool done = false;
    std::vector<StakePayout> paid;
    if (is_call_of(call.data, "bond(uint64,bytes32,bytes32,string)")) {
        done = bond(call);
    } else if (is_call_of(call.data, "bondMore(uint64)")) {
        done = operates(call.from, id) && put_in(id, call.from, call.value);
    } else if (is_call_of(call.data, "delegate(uint64)")) {
        done = is_delegated() && put_in(id, call.from, call.value);
    } else if (is_call_of(call.data, "unbond(uint64,uint256)") ||
               (is_delegated() && is_call_of(call.data, "undelegate(uint64,uint256)"))) {
        done = unbond(call);
    } else if (is_call_of(call.data, "redelegate(uint64,uint64,uint256)")) {
        done = is_delegated() && redelegate(call);
    } else if (is_call_of(call.data, "unjail(uint64)")) {
        done = unjail(call);
    } else if (is_call_of(call.data, "withdraw(uint64)")) {
        const auto sum = withdraw(call);
        done = sum.has_value();
        if (sum) paid.push_back({call.from, *sum});
    }
    if (!done) candidates_ = before;
    return {.success = done, .paid = std::move(paid)};
}

bool StakeModel::bond(const Call& call) {
    const NodeId id(word_at(call.data, 0).low64());
    if (candidates_.contains(id) || call.value < rules().stake_min) return false;
    candidates_[id].operator_account = call.from;
    candidates_[id].await(call.rules, call.height);
    return put_in(id, call.from, call.value);
}

bool StakeModel::put_in(NodeId id, const Address& who, const U256& amount) {
    const auto at = candidates_.find(id);
    if (at == candidates_.end() || at->second.is_excluded) return false;
    Candidate& candidate = at->second;
    const auto bought = candidate.share_pool.buy(amount);
    if (!bought) return false;
    candidate.held[who] += *bought;
    candidate.listed = candidate.listed || candidate.share_pool.coins >= rules().stake_min;
    return true;
}

std::optional<U256> StakeModel::take_out(NodeId id, const Address& who, const U256& amount) {
    static const U256 everything = U256{} - U256(1);
    const auto at = candidates_.find(id);
    if (at == candidates_.end()) return std::nullopt;
    Candidate& candidate = at->second;
    U256& held = candidate.held[who];
    const auto shares = amount == everything ? held : candidate.share_pool.price_of(amount);
    if (!shares || shares->is_zero() || *shares > held) return std::nullopt;
    held -= *shares;
    return candidate.share_pool.sell(*shares);
}

bool StakeModel::unbond(const Call& call) {
    const NodeId id(word_at(call.data, 0).low64());
    const auto taken = take_out(id, call.from, word_at(call.data, 1));
    if (!taken) return false;
    if (taken->is_zero()) return true;
    const uint64_t epoch = epoch_of(call.height);
    Candidate& candidate = candidates_.at(id);
    const auto bought = candidate.leaving[epoch].buy(*taken);
    auto& open = candidate.withdrawals[call.from];
    if (!bought || (!open.contains(epoch) && open.size() >= open_withdrawals_max)) return false;
    open[epoch] += *bought;
    return true;
}

bool StakeModel::redelegate(const Call& call) {
    const NodeId from(word_at(call.data, 0).low64()), to(word_at(call.data, 1).low64());
    if (from == to || operates(call.from, from)) return false;
    const auto taken = take_out(from, call.from, word_at(call.data, 2));
    return taken && put_in(to, call.from, *taken);
}

bool StakeModel::unjail(const Call& call) {
    const NodeId id(word_at(call.data, 0).low64());
    if (!operates(call.from, id)) return false;
    Candidate& candidate = candidates_.at(id);
    if (candidate.is_excluded || !candidate.jailed ||
        epoch_of(call.height) < candidate.jailed_until)
        return false;
    candidate.jailed = false;
    candidate.await(call.rules, call.height);
    return true;
}

// Any account may send it. The node has signed it, and no node here forges that.
bool StakeModel::arrive(const Call& call) {
    const auto at = candidates_.find(NodeId(word_at(call.data, 0).low64()));
    const uint64_t height = word_at(call.data, 1).low64();
    if (at == candidates_.end() || !at->second.has_to_arrive || at->second.jailed ||
        at->second.is_excluded || height >= call.height.value ||
        height < at->second.expected_since.value || call.height.value - height > arrival_blocks_max)
        return false;
    at->second.has_to_arrive = false;
    add_arrival(at->first);
    return true;
}

// A member with a seat keeps it, because all may change their keys at once.
void StakeModel::on_new_keys(NodeId id, const Call& call) {
    if (!weights().contains(id)) candidates_.at(id).await(call.rules, call.height);
}

std::optional<U256> StakeModel::withdraw(const Call& call) {
    const auto at = candidates_.find(NodeId(word_at(call.data, 0).low64()));
    if (at == candidates_.end()) return std::nullopt;
    Candidate& candidate = at->second;
    U256 sum;
    const uint64_t epoch = epoch_of(call.height);
    const size_t ripe = std::erase_if(candidate.withdrawals[call.from], [&](const auto& one) {
        if (one.first + rules().unbonding_epochs > epoch) return false;
        sum += candidate.leaving.at(one.first).sell(one.second);
        return true;
    });
    return ripe == 0 ? std::nullopt : std::optional(sum);
}

// --------------------------------------------------------------------------------- consequences

void StakeModel::send_to_jail(Candidate& candidate, uint64_t epoch) {
    candidate.jailed = true;
    candidate.jailed_until = std::max(candidate.jailed_until, epoch + rules().jail_epochs);
}

StakeModel::Effect StakeModel::punish(NodeId offender, uint64_t offence_epoch, const Call& call) {
    Candidate& candidate = candidates_.at(offender);
    const bool is_limited = call.rules >= rules_with_limited_cuts;
    candidate.lied_in.push_back(is_limited ? offence_epoch : 0);
    const auto slash = [&](SharePool& pool, uint64_t staked_until) {
        const auto lies = std::ranges::count_if(
            candidate.lied_in, [&](uint64_t epoch) { return epoch <= staked_until; });
        if (is_limited && std::cmp_greater(lies, rules().offences_max)) return U256{};
        return pool.lose(rules().slash_per_mille);
    };
    U256 lost = slash(candidate.share_pool, epoch_of(call.height));
    if (call.rules >= rules_with_arrivals && candidate.share_pool.coins.is_zero()) {
        candidate.share_pool = {};
        candidate.held.clear();
    }
    for (auto& [epoch, share_pool] : candidate.leaving)
        if (epoch >= offence_epoch) lost += slash(share_pool, epoch);
    const U256 reward = lost * U256(rules().accuser_per_mille) / U256(1000);
    send_to_jail(candidate, epoch_of(call.height));
    candidate.is_excluded =
        candidate.is_excluded || offences().at(offender) >= rules().offences_max;
    return {.success = true, .paid = {{std::nullopt, lost - reward}, {call.from, reward}}};
}

NodeId StakeModel::leader(uint64_t epoch, uint64_t view) const {
    constexpr uint64_t golden = 11'400'714'819'323'198'485U;  // 2^64 / 1.618...
    uint64_t whole = 0;
    for (const auto& [id, weight] : weights()) whole += weight;
    uint64_t place = ((U256((view + epoch) * golden) * U256(whole)) >> 64).low64();
    for (const auto& [id, weight] : weights()) {
        if (place < weight) return id;
        place -= weight;
    }
    return {};
}

void StakeModel::turn(NodeId id, const BlockEnd& block, bool missed) {
    const uint64_t epoch = epoch_of(block.height);
    Candidate& candidate = candidates_.at(id);
    if (candidate.duty_epoch != epoch) candidate.proposed = candidate.missed = 0;
    candidate.duty_epoch = epoch;
    ++(missed ? candidate.missed : candidate.proposed);
    if (block.rules < rules_with_arrivals) return;
    if (missed) {
        if (candidate.silence == 0) candidate.silent_from = block.height;
        candidate.silence += std::min(block.time_s - candidate.turn_at, one_turn_max);
    }
    candidate.turn_at = block.time_s;
}

bool StakeModel::missed_too_many(const Candidate& it, uint64_t epoch) const {
    return it.duty_epoch == epoch &&
           it.missed * 1000 > rules().missed_per_mille * (it.proposed + it.missed);
}

/// If members with a third of the weight missed their turns, they were late, not absent: blocks
/// were agreed on, which takes more than two thirds.
bool StakeModel::is_absent(const Candidate& it, const BlockEnd& block) const {
    const uint64_t epoch = epoch_of(block.height);
    if (!missed_too_many(it, epoch) || block.rules < rules_with_arrivals)
        return missed_too_many(it, epoch);
    uint64_t late = 0, whole = 0;
    for (const auto& [id, weight] : weights()) {
        whole += weight;
        if (missed_too_many(candidates_.at(id), epoch)) late += weight;
    }
    return it.silence >= two_minutes && (whole - late) * 3 > whole * 2;
}

U256 StakeModel::close(const BlockEnd& block) {
    const auto& [height, time, by, origin, parent] = block;
    const bool is_same_epoch = height.value > 1 && parent.epoch == origin.epoch;
    const uint64_t first = is_same_epoch ? parent.view + 1 : 1;
    const uint64_t upto = std::min(origin.view, first + turns_counted_max);
    for (uint64_t view = first; view < upto; ++view) turn(leader(origin.epoch, view), block, true);
    U256 issued;
    if (weights().contains(origin.proposer)) turn(origin.proposer, block, false);
    SharePool& share_pool = candidates_.at(origin.proposer).share_pool;
    if (!share_pool.coins.is_zero() && !share_pool.shares.is_zero()) issued = rules().block_reward;
    share_pool.coins += issued;
    if (height.value % rules().epoch_blocks == 0) end_epoch(block);
    return issued;
}

void StakeModel::end_epoch(const BlockEnd& block) {
    std::vector<std::pair<NodeId, const Candidate*>> order;
    for (const auto& [id, it] : candidates_)
        if (it.matches_seat() && it.share_pool.coins >= rules().stake_min)
            order.emplace_back(id, &it);
    // Absent candidates get no seat, or with delegated stake only one that is left over.
    if (!is_delegated())
        std::erase_if(order, [&](const auto& one) { return is_absent(*one.second, block); });
    std::ranges::sort(order, [&](const auto& a, const auto& b) {
        const bool a_last = is_absent(*a.second, block), b_last = is_absent(*b.second, block);
        if (a_last != b_last) return b_last;
        const U256 &more = a.second->share_pool.coins, &less = b.second->share_pool.coins;
        return more != less ? more > less : a.first < b.first;
    });
    Weights next;
    for (const auto& [id, it] : order) {
        if (next.size() == rules().committee_max) break;
        const uint64_t units = (it->share_pool.coins / rules().stake_per_weight).low64();
        next.emplace(id, is_delegated() ? 1 : std::max<uint64_t>(units, 1));
    }
    const bool has_members = !next.empty();
    if (!has_members) {
        next = weights();
        keep_keys(epoch_of(block.height));
    }
    if (has_members) consequences_of_absence(block, next);
    for (auto& [id, it] : candidates_) {
        if (it.share_pool.coins < rules().stake_min || it.is_excluded) it.listed = false;
        const bool had_turns = it.duty_epoch == epoch_of(block.height) && weights().contains(id);
        const bool was_there = had_turns && !missed_too_many(it, it.duty_epoch);
        if (was_there || !next.contains(id)) it.silence = 0;
    }
    set_weights(std::move(next));
}

void StakeModel::consequences_of_absence(const BlockEnd& block, const Weights& next) {
    for (auto& [id, it] : candidates_) {
        if (!it.matches_seat() || !is_absent(it, block)) continue;
        if (!is_delegated())
            send_to_jail(it, epoch_of(block.height));
        else if (!next.contains(id))
            it.await(block.rules, block.height);
        if (block.rules >= rules_with_arrivals && !next.contains(id))
            add_absence({.id = id, .since = it.silent_from, .judged = block.height});
    }
}

}  // namespace

std::unique_ptr<MemberModel> make_stake_model(const chain::Genesis& genesis) {
    return std::make_unique<StakeModel>(genesis);
}

}  // namespace holdfast::sim
