// Names are forgiving about case, as in a genesis file's error messages, and values about their
// form.
#include "app/client/parameters_client.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/client/sender.h"
#include "chain/block.h"
#include "chain/genesis/terms.h"
#include "chain/proposals/proposal.h"
#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

/// With `evm`, which is listed only while it can rise.
std::vector<chain::NamedValue> all_parameters(chain::EngineKind engine) {
    chain::ChainParams terms;
    terms.parameters.evm = chain::oldest_ledger_revision;
    return chain::values_of(terms, engine);
}

std::string range_text(const chain::ValueRange& range) {
    if (range.kind == chain::ValueKind::fork)
        return fmt::format(
            "one of {}",
            fmt::join(std::span(chain::revision_names).subspan(range.least.low64()), ", "));
    return range.kind == chain::ValueKind::flag
               ? "true or false"
               : fmt::format("{} to {}", range.least.to_decimal(), range.most.to_decimal());
}

Result<chain::NamedValue> typed_parameter(const std::string& typed, chain::EngineKind engine) {
    const size_t equals = typed.find('=');
    if (equals == std::string::npos)
        return fail(errc::parameters_invalid,
                    fmt::format("\"{}\" is not NAME=VALUE, such as gasLimit=60000000", typed));
    const std::string name = typed.substr(0, equals), value = typed.substr(equals + 1);
    std::vector<std::string> names;
    for (const auto& [known, unused] : all_parameters(engine)) names.push_back(known);
    const auto known = std::ranges::find(names, sockets::lower_case(name), sockets::lower_case);
    if (known == names.end())
        return fail(errc::parameters_invalid,
                    fmt::format("no vote can change \"{}\" on this ledger, but {}", name,
                                fmt::join(names, ", ")));
    const chain::ValueRange range = *chain::range_of(*known, engine);
    std::optional<U256> number = U256::parse(value);
    if (range.kind == chain::ValueKind::flag && (value == "true" || value == "false"))
        number = value == "true" ? 1 : 0;
    if (range.kind == chain::ValueKind::fork) number = fork_number(sockets::lower_case(value));
    if (!number || *number < range.least || *number > range.most)
        return fail(errc::parameters_invalid,
                    fmt::format("{} cannot be \"{}\": use {}", *known, value, range_text(range)));
    return chain::NamedValue{*known, *number};
}

}  // namespace

std::string parameters_text(const ParametersResponse& response, bool is_all) {
    using Value = ParametersResponse::Values::Value;
    std::string text;
    for (const Value& now : response.now.all) {
        const auto first = std::ranges::find(response.first.all, now.name, &Value::name);
        const bool is_changed = first != response.first.all.end() && first->text != now.text;
        if (!is_all && !is_changed) continue;
        text += fmt::format("{:<18} {}{}\n", now.name, now.text,
                            is_changed ? fmt::format("  (at the start {})", first->text) : "");
    }
    for (const ParametersResponse::Later& later : response.later)
        for (const Value& one : later.changes.all)
            text += fmt::format("{:<18} {}  from block {} on\n", one.name, one.text, later.from);
    return text;
}

// In the order of the ledger's list, so that all operators sign the same text.
Result<std::vector<chain::NamedValue>> typed_parameters(const std::vector<std::string>& typed,
                                                        chain::EngineKind engine) {
    std::vector<chain::NamedValue> given;
    for (const std::string& one : typed) {
        given.push_back(TRY(typed_parameter(one, engine)));
        if (std::ranges::count(given, given.back().name, &chain::NamedValue::name) > 1)
            return fail(errc::parameters_invalid, given.back().name + " is given twice");
    }
    std::vector<chain::NamedValue> sorted;
    for (const auto& [name, unused] : all_parameters(engine)) {
        const auto found = std::ranges::find(given, name, &chain::NamedValue::name);
        if (found != given.end()) sorted.push_back(*found);
    }
    return sorted;
}

// The effects are computed from the values alone: nothing is measured.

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
    if (now.size() < chain::values_of({}, engine).size())
        return fail(errc::rpc_malformed, "the node does not report all parameters of its engine");
    for (const chain::NamedValue& value : now) chain::set_value(terms.now, value, engine);
    for (const ParametersResponse::Later& one : response.later) {
        auto changes = TRY(known_values(one.changes, engine));
        terms.later.push_back({.from = one.from, .changes = std::move(changes)});
    }
    return terms;
}

Status check_evm(const ParametersResponse& response, chain::Revision needed,
                 std::string_view what) {
    using Value = ParametersResponse::Values::Value;
    const auto evm = std::ranges::find(response.now.all, "evm", &Value::name);
    if (evm == response.now.all.end() || evm->number >= U256(static_cast<uint64_t>(needed)))
        return {};
    return fail(
        errc::parameters_invalid,
        fmt::format("{0} need the EVM of {1}, and this ledger has that of {2}. Its operators "
                    "can raise it: holdfast proposals new parameters evm={1}",
                    what, to_string(needed), evm->text));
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
