// Uses the same function that gives seats at the end of an epoch.
#include "app/commands/governance/stake_forecast.h"

#include <algorithm>
#include <numeric>

#include <fmt/ranges.h>

#include "app/client/fetch_status.h"
#include "app/client/member_changes.h"
#include "app/commands/governance/can_stop.h"
#include "app/commands/governance/stake_holdings.h"
#include "app/config/genesis_file.h"
#include "app/config/print.h"
#include "app/proposals/member_checks.h"
#include "app/proposals/rules_checks.h"
#include "chain/members/tolerance.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/policy/policy_committee.h"
#include "ledger/contracts/staking/staking.h"

namespace holdfast::app {
namespace {

std::set<NodeId> ids_of(const chain::MemberSet& set) {
    std::set<NodeId> ids;
    for (const chain::Member& member : set.members) ids.insert(member.id);
    return ids;
}

}  // namespace

Result<std::optional<std::set<NodeId>>> fetch_expected(RpcClient& client) {
    const auto rules = client.fetch<RulesResponse>("holdfast_rules");
    if (!rules && rules.error().is(RpcFailure::unknown_method)) return std::nullopt;
    if (!TRY(rules).in_force.seats_only_arrived()) return std::nullopt;
    const auto response =
        TRY(query_contract(client, ledger::validators_address(), ledger::encode_expected_call()));
    const auto expected = ledger::read_members(response);
    if (!expected) return fail(errc::rpc_malformed, client.url());
    return ids_of(*expected);
}

chain::MemberSet seats_by_stake(const ledger::Candidates& candidates,
                                const chain::BftParameters& rules,
                                const std::set<NodeId>& expected) {
    std::vector<ledger::Applicant> applicants;
    applicants.reserve(candidates.all.size());
    for (const ledger::Candidate& one : candidates.all)
        applicants.push_back(
            {.id = one.member.id,
             .stake = one.stake,
             .barred = one.is_jailed || one.never_returns || expected.contains(one.member.id)});
    chain::MemberSet set;
    for (const ledger::Seat& seat : ledger::committee(std::move(applicants), rules))
        set.members.push_back({.id = seat.id, .weight = seat.weight});
    return set;
}

std::string absent_text(const chain::MemberSet& then, const std::set<NodeId>& absent) {
    if (absent.empty()) return {};
    std::vector<uint64_t> present;
    for (const chain::Member& member : then.members)
        if (!absent.contains(member.id)) present.push_back(member.weight);
    std::ranges::sort(present);
    const uint64_t total = then.total_weight();
    uint64_t weight = std::accumulate(present.begin(), present.end(), uint64_t{0});
    const auto is_enough = [&] {
        return chain::is_quorum(weight, total, chain::quorum_rule_of(chain::EngineKind::bft));
    };
    const std::string until =
        fmt::format("until all new nodes ({}) have caught up, ", fmt::join(absent, ", "));
    if (!is_enough()) return until + "the ledger has no quorum and stops: start them first";
    size_t may_fail = 0;
    for (; !present.empty(); ++may_fail) {
        weight -= present.back();
        present.pop_back();
        if (!is_enough()) break;
    }
    return until + fmt::format("the ledger can lose {} of the others",
                               may_fail == 0 ? "none" : fmt::format("any {}", may_fail));
}

ledger::Candidates moved(ledger::Candidates candidates, const StakeMove& move) {
    const auto find = [&](NodeId id) {
        return std::ranges::find(candidates.all, id,
                                 [](const ledger::Candidate& one) { return one.member.id; });
    };
    U256 value = move.value;
    if (move.from) {
        const auto from = find(*move.from);
        if (from == candidates.all.end()) return candidates;
        value = std::min(value, from->stake);
        from->stake = from->stake - value;
    }
    if (move.to) {
        const auto to = find(*move.to);
        if (to != candidates.all.end())
            to->stake = to->stake + value;
        else
            candidates.all.push_back({.member = {.id = *move.to}, .stake = value});
    }
    return candidates;
}

Result<std::optional<chain::MemberSet>> fetch_seats_by_stake(RpcClient& client) {
    const auto genesis = TRY(fetch_genesis_of(client));
    if (!genesis.has_stakes()) return std::nullopt;
    const auto candidates = TRY(fetch_candidates(client));
    const auto expected = TRY(fetch_expected(client));
    return seats_by_stake(candidates, genesis.bft, expected.value_or(std::set<NodeId>{}));
}

Result<StakeForecast> fetch_forecast(RpcClient& client, const Address& account, StakeMove move) {
    auto candidates = TRY(fetch_candidates(client));
    if (move.from) {  // an account can move only its own stake
        const auto held = TRY(query_contract(client, ledger::staking_address(),
                                             ledger::encode_holding_call(*move.from, account)));
        const auto worth = ledger::read_holding(held);
        if (!worth) return fail(errc::rpc_malformed, client.url());
        move.value = std::min(move.value, *worth);
    }
    const auto genesis = TRY(fetch_genesis_of(client));
    const auto expected = TRY(fetch_expected(client));
    std::set<NodeId> waiting = expected.value_or(std::set<NodeId>{});
    const chain::MemberSet now = seats_by_stake(candidates, genesis.bft, waiting);
    const bool is_new = move.to && std::ranges::none_of(candidates.all, [&](const auto& one) {
                            return one.member.id == *move.to;
                        });
    if (expected && is_new) waiting.insert(*move.to);
    const chain::MemberSet then =
        seats_by_stake(moved(std::move(candidates), move), genesis.bft, waiting);
    const auto zones = TRY(fetch_zones(client));
    StakeForecast forecast{.before = now,
                           .after = then,
                           .text = losses_text(now, then, chain::EngineKind::bft, zones)};
    if (expected || forecast.text.empty()) return forecast;
    const auto members = TRY(fetch_members(client));
    std::set<NodeId> absent = ids_of(then);
    for (const chain::Member& member : members.members) absent.erase(member.id);
    if (const std::string until = absent_text(then, absent); !until.empty())
        forecast.text += "; " + until;
    return forecast;
}

Status check_quorum_after(RpcClient& client, const StakeForecast& forecast) {
    if (forecast.after.members.empty()) return {};  // then the present members stay
    const auto status = TRY(fetch_whole_status(client));
    if (!status.contact)
        print_err(
            "holdfast: this node does not report which members are missing, so it is unknown "
            "whether the ledger keeps its quorum\n");
    const Absences absences = TRY(fetch_absences(client, status));
    const std::set<NodeId> gone = absent_ids(absences);
    const auto is_live = [&gone](const chain::MemberSet& members) {
        return chain::is_live_without(gone, members, chain::EngineKind::bft);
    };
    if (is_live(forecast.after) || !is_live(forecast.before)) return {};
    return fail(
        errc::quorum_at_risk,
        "after this move of stake, the ledger has no quorum, because " + absences_text(absences));
}

Status check_stake_move(RpcClient& client, const Address& account, const StakeMove& move,
                        bool is_forced) {
    const auto forecast = TRY(fetch_forecast(client, account, move));
    if (!forecast.text.empty()) print_err("holdfast: {}\n", forecast.text);
    return is_forced ? Status{} : check_quorum_after(client, forecast);
}

}  // namespace holdfast::app
