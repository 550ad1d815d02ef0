// The effects are computed from the values alone: nothing is measured.
#include "app/client/parameter_effects.h"

#include <fmt/format.h>

#include "app/client/sender.h"
#include "chain/block.h"
#include "chain/genesis/terms.h"
#include "chain/proposals/proposal.h"

namespace holdfast::app {
namespace {

Result<std::vector<chain::NamedValue>> known_values(const ParametersResponse::Values& values,
                                                    chain::EngineKind engine) {
    std::vector<chain::NamedValue> known;
    for (const auto& [name, text, number] : values.all) {
        if (!chain::range_of(name, engine)) continue;
        if (!number) return fail(errc::rpc_malformed, "the node reports no number for " + name);
        known.push_back({name, *number});
    }
    return known;
}

std::string seconds_of_ms(uint64_t ms) {
    return fmt::format("{:g} s", static_cast<double>(ms) / 1000);
}

struct ParameterEffect {
    std::string_view what;
    std::string size;
};

std::vector<ParameterEffect> parameter_effects(const chain::ChainParams& terms,
                                               chain::EngineKind engine, chain::RuleSet rules) {
    constexpr uint64_t transfer_gas = 21'000;
    const chain::FeeRules& fees = terms.fees;
    const chain::Parameters& parameters = terms.parameters;
    const uint64_t rise_percent =
        fees.base_fee_fixed || fees.begins_free()
            ? 0
            : (fees.elasticity - 1) * 100 / std::max<uint64_t>(fees.change_denominator, 1);
    const uint64_t pause_ms =
        2 * (engine == chain::EngineKind::bft ? terms.delta_ms : parameters.election_timeout_ms);
    const uint64_t approval_s = rules.has_proposals() ? chain::proposal_days_usual * chain::day_s
                                                      : parameters.approval_blocks_max *
                                                            parameters.empty_interval_ms / 1000;
    return {
        {"a transfer burns at least", amount_text(chain::idle_base_fee(fees) * U256(transfer_gas))},
        {"a full block raises the fee by", fmt::format("{}%", rise_percent)},
        {"at 10 million gas a second, a full block takes",
         seconds_of_ms(worst_block_ms(terms.gas_limit))},
        {"a leader that fails is replaced after up to", seconds_of_ms(pause_ms)},
        {"an idle ledger adds a block every", seconds_of_ms(parameters.empty_interval_ms)},
        {"on an idle ledger, an approval of a member lasts", fmt::format("{} s", approval_s)}};
}

}  // namespace

Result<LedgerTerms> ledger_terms(const ParametersResponse& response, chain::EngineKind engine) {
    LedgerTerms terms;
    const auto now = TRY(known_values(response.now, engine));
    if (now.size() != chain::values_of({}, engine).size())
        return fail(errc::rpc_malformed, "the node does not report all parameters of its engine");
    for (const chain::NamedValue& value : now) chain::set_value(terms.now, value, engine);
    for (const ParametersResponse::Later& one : response.later) {
        auto changes = TRY(known_values(one.changes, engine));
        terms.later.push_back({.from = one.from, .changes = std::move(changes)});
    }
    return terms;
}

uint64_t worst_block_ms(uint64_t gas_limit) {
    constexpr uint64_t slow_gas_per_ms = 10'000;
    return chain::usable_gas(gas_limit) / slow_gas_per_ms;
}

std::string effects_text(const chain::ChainParams& before, const chain::ChainParams& after,
                         chain::EngineKind engine, chain::RuleSet rules) {
    const auto earlier = parameter_effects(before, engine, rules);
    const auto later = parameter_effects(after, engine, rules);
    std::string text;
    for (size_t i = 0; i < later.size(); ++i)
        if (later[i].size != earlier[i].size)
            text +=
                fmt::format("{} {} (before: {})\n", later[i].what, later[i].size, earlier[i].size);
    return text;
}

}  // namespace holdfast::app
