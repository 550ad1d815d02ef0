// The effects are computed from the values alone: nothing is measured.
#include "app/client/parameter_effects.h"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/json_at.h"
#include "app/client/sender.h"
#include "chain/block_gas.h"
#include "chain/genesis/term_limits.h"
#include "chain/proposals/proposal.h"

namespace holdfast::app {
namespace {

std::optional<U256> parameter_number(const boost::json::value& value) {
    if (value.is_bool()) return U256(value.get_bool() ? 1U : 0U);
    return U256::parse(value.is_string() ? std::string(value.get_string())
                                         : boost::json::serialize(value));
}

Error malformed_parameters() {
    return {.code = errc::rpc_malformed, .detail = "the answer to holdfast_parameters"};
}

Result<std::vector<chain::NamedValue>> parameter_values(const boost::json::value* object,
                                                        chain::EngineKind engine) {
    if (object == nullptr || !object->is_object()) return std::unexpected(malformed_parameters());
    std::vector<chain::NamedValue> values;
    for (const auto& [name, value] : object->get_object()) {
        if (!chain::range_of(name, engine)) continue;
        const auto number = parameter_number(value);
        if (!number) return std::unexpected(malformed_parameters());
        values.push_back({std::string(name), *number});
    }
    return values;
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

Result<LedgerTerms> read_ledger_terms(const boost::json::value& response,
                                      chain::EngineKind engine) {
    LedgerTerms terms;
    const auto now = TRY(parameter_values(field_at(response, "/now"), engine));
    for (const chain::NamedValue& value : now) chain::set_value(terms.now, value, engine);
    const boost::json::value* later = field_at(response, "/later");
    if (later == nullptr || !later->is_array()) return std::unexpected(malformed_parameters());
    for (const boost::json::value& one : later->get_array()) {
        const boost::json::value* block = field_at(one, "/fromBlock");
        const auto from = block == nullptr ? std::nullopt : parameter_number(*block);
        if (!from) return std::unexpected(malformed_parameters());
        auto changes = TRY(parameter_values(field_at(one, "/parameters"), engine));
        terms.later.push_back({.from = Height(from->low64()), .changes = std::move(changes)});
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
