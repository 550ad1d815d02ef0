// The limits are computed here, because nodes of older releases do not know them.
#include "app/proposals/parameter_checks.h"

#include <fmt/format.h>

#include "app/client/parameters_client.h"
#include "ledger/contracts/governance/decision_risks.h"

namespace holdfast::app {
namespace {

Status check_fee_reserve(const LedgerClient& client, const U256& fee) {
    const U256 reserve = chain::vote_reserve(fee, client.members.members.size());
    for (const Address& account : chain::operators_of(client.members)) {
        const U256 balance = TRY(fetch_balance(*client.rpc, account));
        if (balance >= reserve) return {};
    }
    return fail(errc::parameters_invalid,
                fmt::format("with this fee, the next vote needs {}, and no operator has as much: "
                            "choose a lower fee, or first send money to an operator's account",
                            amount_text(reserve)));
}

/// A file can contain any value.
Status check_parameter_ranges(const chain::SetParameters& change, chain::EngineKind engine) {
    for (const auto& [name, value] : change.values) {
        const auto range = chain::range_of(name, engine);
        if (!range || value < range->least || value > range->most)
            return fail(errc::parameters_invalid,
                        fmt::format("no vote can set {} to {}", name, value.to_decimal()));
    }
    return {};
}

}  // namespace

Result<chain::SetParameters> typed_parameter_change(const LedgerClient& client,
                                                    const std::vector<std::string>& typed,
                                                    Height from) {
    if (!chain::traits_of(client.engine).has_operators)
        return fail(errc::parameters_fixed, "with proof of work, there are no operators who vote");
    if (!client.rules.changes_parameters())
        return fail(errc::parameters_fixed,
                    "this needs rules 7: holdfast rules approve, and holdfast rules adopt");
    chain::SetParameters change{.from = from};
    change.values = TRY(typed_parameters(typed, client.engine));
    if (from == Height{} && !client.rules.has_proposals()) {
        const auto now = TRY(client.rpc->fetch<ParametersResponse>("holdfast_parameters"));
        change.from = now.next_block + parameters_blocks_ahead;
    }
    return change;
}

Result<std::string> checked_effects(const LedgerClient& client,
                                    const chain::SetParameters& change) {
    const chain::EngineKind engine = client.engine;
    TRY(check_parameter_ranges(change, engine));
    const auto now = TRY(client.rpc->fetch<ParametersResponse>("holdfast_parameters"));
    const auto terms = TRY(ledger_terms(now, engine));
    const Height from = std::max(change.from, now.next_block.next());
    const ledger::Decision decision{.from = from, .changes = change.values};
    const ledger::DecisionRisks harm = ledger::harm_of(terms.now, terms.later, decision, engine);
    if (!harm.excesses.empty()) {
        const chain::LimitViolation& first = harm.excesses.front();
        return fail(errc::parameters_invalid,
                    fmt::format("{} {}; choose a value within the limit", first.name, first.why));
    }
    if (!harm.raised_fee.is_zero()) TRY(check_fee_reserve(client, harm.raised_fee));
    const chain::ChainParams before = ledger::terms_at(terms.now, terms.later, from, engine);
    return effects_text(before, ledger::terms_at(before, {decision}, from, engine), engine,
                        client.rules);
}

}  // namespace holdfast::app
