// The trial also runs this under older rules, so each kind checks that the rules have it.
#include "ledger/contracts/proposals/change_executor.h"

#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/members/operator_replacement.h"
#include "ledger/contracts/proposals/proposal_store.h"
#include "ledger/contracts/staking/operator_stake.h"
#include "ledger/contracts/staking/staking_store.h"

namespace holdfast::ledger {
namespace {

chain::Member with_weight(chain::Member node, uint64_t weight) {
    node.weight = weight;
    return node;
}

}  // namespace

ChangeExecutor::ChangeExecutor(Host& host, Meter& meter, const Rules& rules,
                               const chain::MemberSet& members)
    : host_(host),
      meter_(meter),
      rules_(rules),
      members_(members),
      changer_(host, meter, rules),
      observers_(host, meter, rules.set),
      parameters_(host, meter, parameters_address()),
      proposals_(host, meter, proposals_address()) {}

Reason ChangeExecutor::refuse(const chain::ProposedChange& change) {
    if (!rules_.traits().has_operators) return "with proof of work there are no operators";
    return std::visit([this](const auto& one) { return check(one); }, change);
}

void ChangeExecutor::execute(const chain::ProposedChange& change) {
    // Without gas, the checks have read only zeros.
    if (!meter_.out_of_gas()) std::visit([this](const auto& one) { make(one); }, change);
}

Reason ChangeExecutor::check(const chain::AddMember& change) {
    if (rules_.has_stakes()) return chosen_by_stake;
    if (observers_.find(change.member.id)) return "that id is an observer's";
    if (observers_.has_key_of(change.member)) return "key already in use";
    if (const Reason why =
            OperatorReplacer(host_, meter_, rules_).refuse_seat(change.member.operator_account))
        return why;
    return changer_.refuse(Action::add, members_, change.member);
}

void ChangeExecutor::make(const chain::AddMember& change) {
    changer_.execute(Action::add, members_, change.member);
}

Reason ChangeExecutor::check(const chain::RemoveMember& change) {
    if (observers_.find(change.id)) return std::nullopt;
    if (rules_.has_stakes()) return chosen_by_stake;
    return changer_.refuse(Action::remove, members_, {.id = change.id, .weight = 0});
}

void ChangeExecutor::make(const chain::RemoveMember& change) {
    if (const auto observer = observers_.find(change.id))
        observers_.remove(*observer);
    else
        changer_.execute(Action::remove, members_, {.id = change.id, .weight = 0});
}

// It passes the checks of a member now, so that it can become one later.
Reason ChangeExecutor::check(const chain::AddObserver& change) {
    if (!rules_.set.has_proposals()) return "the ledger's rules are too old for that";
    if (rules_.traits().is_private) return "a private ledger has no observers";
    const chain::Member node = with_weight(change.member, 1);
    if (observers_.was_listed(node.id)) return id_used_before;
    if (observers_.has_key_of(node)) return "key already in use";
    if (observers_.count() >= observers_max) return "too many observers";
    if (!rules_.has_stakes()) return changer_.refuse(Action::add, members_, node);
    StakingStore staking(host_, meter_);
    if (staking.key_was_used(node.voting_key) || staking.key_was_used(node.transport_key))
        return "key was used before";
    return refuse_to_add(members_, {}, node, staking.exists(node.id), rules_);
}

void ChangeExecutor::make(const chain::AddObserver& change) {
    observers_.add(change.member);
}

Reason ChangeExecutor::check(const chain::PromoteObserver& change) {
    if (rules_.has_stakes()) return chosen_by_stake;
    const auto observer = observers_.find(change.id);
    if (!observer) return "no such observer";
    if (const Reason why =
            OperatorReplacer(host_, meter_, rules_).refuse_seat(observer->operator_account))
        return why;
    return changer_.refuse(Action::add, members_, with_weight(*observer, change.weight));
}

void ChangeExecutor::make(const chain::PromoteObserver& change) {
    const auto observer = observers_.find(change.id);
    if (!observer) return;  // gas has run out
    observers_.promote(*observer);
    changer_.execute(Action::add, members_, with_weight(*observer, change.weight));
}

Decision ChangeExecutor::decision_of(const chain::SetParameters& change) {
    return {.from = std::max(change.from, host_.block().number.next()), .changes = change.values};
}

Reason ChangeExecutor::check(const chain::SetParameters& change) {
    if (!rules_.set.changes_parameters()) return "the ledger's rules are too old for that";
    return refuse_decision(parameters_, rules_, decision_of(change));
}

void ChangeExecutor::make(const chain::SetParameters& change) {
    const uint64_t number = put_decision(parameters_, decision_of(change));
    proposals_.write(proposed_decision_slot(number), 1);
}

// Rules that this program does not know are possible: the result must not depend on the program.
Reason ChangeExecutor::check(const chain::AdoptRules& change) {
    const chain::RuleSet adopted{proposals_.read(adopted_rules_slot()).low64()};
    if (change.rules <= std::max(rules_.set, adopted)) return "these rules are not newer";
    return std::nullopt;
}

void ChangeExecutor::make(const chain::AdoptRules& change) {
    proposals_.write(adopted_rules_slot(), change.rules.number);
}

Reason ChangeExecutor::check(const chain::AppointAdministrator& change) {
    if (rules_.set < chain::first_rules_with_rights)
        return "the ledger's rules are too old for that";
    if (change.account.is_zero()) return "account is zero";
    return std::nullopt;
}

void ChangeExecutor::make(const chain::AppointAdministrator& change) {
    appoint_administrator(host_, meter_, rules_, change.account, proposals_address());
}

Reason ChangeExecutor::check(const chain::ReplaceOperator& change) {
    return OperatorReplacer(host_, meter_, rules_).refuse(change);
}

void ChangeExecutor::make(const chain::ReplaceOperator& change) {
    OperatorReplacer(host_, meter_, rules_).execute(change);
}

bool is_temporary(std::string_view reason) {
    return reason == too_many_pending || reason == still_signing || reason == no_money_for_vote ||
           reason == stake_cannot_leave;
}

}  // namespace holdfast::ledger
