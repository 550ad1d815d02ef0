// Names are forgiving about case, as in a genesis file's error messages, and values about their
// form.
#include "app/client/parameters_client.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

std::string range_text(const chain::ValueRange& range) {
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
    for (const auto& [known, unused] : chain::values_of({}, engine)) names.push_back(known);
    const auto known = std::ranges::find(names, sockets::lower_case(name), sockets::lower_case);
    if (known == names.end())
        return fail(errc::parameters_invalid,
                    fmt::format("no vote can change \"{}\" on this ledger, but {}", name,
                                fmt::join(names, ", ")));
    const chain::ValueRange range = *chain::range_of(*known, engine);
    std::optional<U256> number = U256::parse(value);
    if (range.kind == chain::ValueKind::flag && (value == "true" || value == "false"))
        number = value == "true" ? 1 : 0;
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
    for (const auto& [name, unused] : chain::values_of({}, engine)) {
        const auto found = std::ranges::find(given, name, &chain::NamedValue::name);
        if (found != given.end()) sorted.push_back(*found);
    }
    return sorted;
}

}  // namespace holdfast::app
