// Proposals outside execution: their state, and a trial of what they would change.
#include "ledger/queries/proposals.h"

#include "chain/members/recovery.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/member_proposals.h"
#include "ledger/contracts/members/operator_replacement.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/policy/policy.h"
#include "ledger/contracts/proposals/change_executor.h"
#include "ledger/contracts/proposals/voting.h"
#include "ledger/queries/state_at_head.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/state/meta.h"

namespace holdfast::ledger {
namespace {

// Runs the contract's own code for reading, so the API and the contract's views agree.

/// The result of `read`, or an empty one on a development network that continues another ledger:
/// its state has that ledger's proposals.
template <class Read>
auto with_proposals(const LedgerView& reader, const chain::Genesis& genesis, const Read& read)
    -> std::invoke_result_t<Read, ProposalStore&> {
    if (is_forked(reader.view())) return {};
    Rules rules = rules_at(reader, genesis, reader.head().next());
    rules.parameters = terms_at(reader, genesis, reader.head().next()).parameters;
    StateAtHead at_head(reader, next_block_context(reader));
    ProposalStore store(at_head.state, at_head.meter, rules);
    return read(store);
}

OtherDecision other_decision(Height from, const chain::ProposedChange& change) {
    return {.from = from, .kind = chain::kind_name(change), .text = chain::change_summary(change)};
}

void add_member_changes(const LedgerView& reader, ProposalStore& store,
                        std::vector<OtherDecision>& all) {
    Height since = reader.members_since(reader.head());
    for (size_t sets = 0; sets < history_page_max && since.value > 0; ++sets) {
        const auto after = reader.members(since), before = reader.members(since.previous());
        if (!after || !before) return;
        const auto add = [&](const chain::ProposedChange& change) {
            if (!store.has_passed(change)) all.push_back(other_decision(since.next(), change));
        };
        for (const chain::Member& member : after->members)
            if (before->find(member.id) == nullptr &&
                !store.has_passed(chain::PromoteObserver{member.id, member.weight}))
                add(chain::AddMember{member});
        for (const chain::Member& member : before->members)
            if (after->find(member.id) == nullptr) add(chain::RemoveMember{member.id});
        since = reader.members_since(since.previous());
    }
}

}  // namespace

std::vector<ProposalRecord> open_proposals(const LedgerView& reader,
                                           const chain::Genesis& genesis) {
    return with_proposals(reader, genesis, [](ProposalStore& store) {
        std::vector<ProposalRecord> all = store.all_open();
        for (ProposalRecord& record : all) store.complete(record);
        return all;
    });
}

std::optional<ProposalRecord> find_proposal(const LedgerView& reader, const chain::Genesis& genesis,
                                            const Hash32& id) {
    return with_proposals(reader, genesis, [&](ProposalStore& store) {
        auto record = store.find(id);
        if (record) store.complete(*record);
        return record;
    });
}

std::vector<ProposalRecord> proposal_history(const LedgerView& reader,
                                             const chain::Genesis& genesis, uint64_t before,
                                             size_t count) {
    return with_proposals(reader, genesis, [&](ProposalStore& store) {
        std::vector<ProposalRecord> page;
        uint64_t number = std::min(before, store.count() + 1);
        while (number > 1 && page.size() < std::min(count, history_page_max)) {
            auto record = store.at(--number);
            if (!record) break;
            store.complete(*record);
            page.push_back(*std::move(record));
        }
        return page;
    });
}

std::vector<OlderVote> older_votes(const LedgerView& reader, const chain::Genesis& genesis) {
    return with_proposals(reader, genesis, [&](ProposalStore& store) {
        std::vector<OlderVote> all;
        for (const OpenProposal& one : older_member_proposals(store)) {
            std::set<Address> waiting = store.operators();
            for (const Address& account : one.approvals) waiting.erase(account);
            const chain::ProposedChange change = change_of(one.action, one.member);
            all.push_back(
                {.hash = one.hash,
                 .change = change,
                 .approvals = one.approvals,
                 .waiting = {waiting.begin(), waiting.end()},
                 .needed = chain::tally_of(change, {}, store.members(), genesis.engine).needed,
                 .expires = one.expires});
        }
        return all;
    });
}

std::vector<OtherDecision> other_decisions(const LedgerView& reader,
                                           const chain::Genesis& genesis) {
    return with_proposals(reader, genesis, [&](ProposalStore& store) {
        std::vector<OtherDecision> all;
        uint64_t number = 0;
        for (const Decision& one : decisions(reader))
            if (store.storage().read(proposed_decision_slot(++number)).is_zero())
                all.push_back(other_decision(one.from, chain::SetParameters{{}, one.changes}));
        for (const chain::Recovery& one : recoveries(reader.view()))
            all.push_back({.from = one.height.next(),
                           .kind = "recovery",
                           .text = chain::is_restart(one) ? "restart from a backup"
                                                          : "recover from a lost quorum"});
        if (!genesis.has_stakes()) add_member_changes(reader, store, all);
        std::ranges::stable_sort(all, std::greater(), &OtherDecision::from);
        all.resize(std::min(all.size(), history_page_max));
        return all;
    });
}

bool may_change_proposals(const std::vector<chain::Receipt>& receipts) {
    return std::ranges::any_of(receipts, [](const chain::Receipt& receipt) {
        return std::ranges::any_of(receipt.logs, [](const chain::Log& log) {
            return log.address == proposals_address() || log.address == validators_address();
        });
    });
}

// The effects are read from the scratch state, before and after the contracts' own code has run.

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

/// Call it before the replacement.
void warn_of_replacement(StateAtHead& scratch, const Rules& rules, NodeId id,
                         std::vector<std::string>& warnings) {
    for (const chain::Member& node :
         OperatorReplacer(scratch.state, scratch.meter, rules).nodes_with(id))
        warnings.push_back(fmt::format(
            "{} loses member {}: ask that organisation whether the new account is its own",
            to_hex0x(node.operator_account.view()), node.id));
    if (rules.has_stakes())
        warnings.emplace_back(
            "the old account's stake is unbonded, and only the old key can withdraw it. The member "
            "may lose its seat until the new account bonds");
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

    if (const auto* replaced = std::get_if<chain::ReplaceOperator>(&change))
        warn_of_replacement(scratch, rules, replaced->change.id, trial.warnings);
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
