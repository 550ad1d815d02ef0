// The effects are read from the scratch state, before and after the contracts' own code has run.
#include "ledger/queries/trial.h"

#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/policy/policy.h"
#include "ledger/contracts/proposals/change_executor.h"
#include "ledger/queries/state_at_head.h"
#include "ledger/rules/rules_at.h"

namespace holdfast::ledger {
namespace {

chain::ChainParams scratch_terms(StateAtHead& scratch, const Rules& rules, Height height) {
    const auto read = [&](const Hash32& key) {
        return scratch.state.storage(parameters_address(), key);
    };
    return terms_at(rules.first, read_decisions(read), height, rules.engine);
}

/// After the end of the epoch.
chain::MemberSet seated_members(StateAtHead& scratch, const Rules& rules) {
    return next_members(scratch.state, scratch.meter, load_members(scratch.state), rules);
}

/// Once all expected members have arrived.
chain::LedgerEffects scratch_effects(StateAtHead& scratch, const Rules& rules, Height height) {
    chain::MemberSet set = seated_members(scratch, rules);
    Storage validators(scratch.state, scratch.meter, validators_address());
    std::ranges::move(expected_members(validators), std::back_inserter(set.members));
    std::ranges::sort(set.members, {}, &chain::Member::id);
    return chain::effects_of(scratch_terms(scratch, rules, height), set, rules.engine);
}

chain::SetParameters reverse_of(chain::SetParameters change,
                                const std::vector<chain::NamedValue>& before) {
    for (chain::NamedValue& one : change.values)
        if (const auto old = std::ranges::find(before, one.name, &chain::NamedValue::name);
            old != before.end())
            one = *old;
    return change;
}

void warn_of_kind(const chain::ProposedChange& change, std::vector<std::string>& warnings) {
    if (std::holds_alternative<chain::AddObserver>(change))
        warnings.emplace_back("an observer stores the whole ledger, whatever roles are demanded");
    if (std::holds_alternative<chain::RemoveMember>(change))
        warnings.emplace_back("its id can never be used again");
    if (std::holds_alternative<chain::AdoptRules>(change))
        warnings.emplace_back(
            "rules cannot be taken back, and a node that does not know them stops");
    if (std::holds_alternative<chain::AppointAdministrator>(change))
        warnings.emplace_back(
            "an administrator can revoke every role, also of other administrators");
}

}  // namespace

Trial try_change(const LedgerView& reader, const chain::Genesis& genesis,
                 const chain::ProposedChange& change) {
    const Height next = reader.head().next();
    const auto* parameters = std::get_if<chain::SetParameters>(&change);
    const Height from = std::max(next.next(), parameters != nullptr ? parameters->from : next);
    const Rules rules = rules_at(reader, genesis, next);
    StateAtHead scratch(reader, next_block_context(reader));
    const chain::MemberSet members = load_members(scratch.state);
    const chain::ChainParams terms = scratch_terms(scratch, rules, from);
    ChangeExecutor executor(scratch.state, scratch.meter, rules, members);

    Trial trial;
    trial.after = trial.before = scratch_effects(scratch, rules, from);
    if (parameters != nullptr)
        for (const chain::NamedValue& present : chain::values_of(terms, rules.engine))
            for (const auto& [name, value] : parameters->values)
                if (name == present.name) trial.parameters.push_back({name, present.value, value});
    trial.refusal = executor.refuse(change).value_or("");
    const auto* adopted = std::get_if<chain::AdoptRules>(&change);
    if (trial.refusal.empty() && adopted != nullptr && adopted->rules > chain::newest_rules)
        trial.refusal = "this node does not know these rules, and would stop";
    if (!trial.refusal.empty()) return trial;

    executor.execute(change);
    trial.after = scratch_effects(scratch, rules, from);
    warn_of_kind(change, trial.warnings);
    if (trial.before.may_fail > 0 && trial.after.may_fail == 0)
        trial.warnings.emplace_back("afterwards, the failure of one member can stop the ledger");
    const uint64_t meanwhile =
        chain::effects_of(terms, seated_members(scratch, rules), rules.engine).may_fail;
    if (std::holds_alternative<chain::RemoveMember>(change) && meanwhile < trial.after.may_fail)
        trial.warnings.push_back(
            fmt::format("until the expected members arrive, {} may fail", meanwhile));
    if (parameters == nullptr) return trial;
    if (const Reason why =
            executor.refuse(reverse_of(*parameters, chain::values_of(terms, rules.engine))))
        trial.warnings.push_back(fmt::format("a vote to take it back would be refused: {}", *why));
    return trial;
}

}  // namespace holdfast::ledger
