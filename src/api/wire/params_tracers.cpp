// The parameter that chooses tracers, and what each of them shows.
#include "api/wire/params.h"
#include "api/wire/params_calls.h"
#include "api/wire/params_scalar.h"
#include "api/wire/trace_options.h"

namespace holdfast::api {

namespace json = boost::json;

namespace {

using scalar::field;

std::string read_call_tracer(const json::object& object, TracerChoice& choice) {
    std::string problem = read_flag(object, "onlyTopCall", choice.calls.only_top_call, true);
    if (problem.empty()) problem = read_flag(object, "withLog", choice.calls.with_log, true);
    return problem;
}

std::string read_flat_call_tracer(const json::object& object, TracerChoice& choice) {
    bool has_parity_errors = false;
    std::string problem = read_flag(object, "convertParityErrors", has_parity_errors, true);
    if (problem.empty())
        problem = read_flag(object, "includePrecompiles", choice.calls.with_precompiles, true);
    choice.calls.has_parity_errors = has_parity_errors;
    return problem;
}

std::string read_prestate_tracer(const json::object& object, TracerChoice& choice) {
    PrestateOptions& options = choice.prestate;
    std::string problem = read_flag(object, "diffMode", options.only_changes, true);
    if (problem.empty()) problem = read_flag(object, "disableCode", options.code, false);
    if (problem.empty()) problem = read_flag(object, "disableStorage", options.storage, false);
    if (problem.empty()) problem = read_flag(object, "includeEmpty", options.with_empty, true);
    if (problem.empty() && options.only_changes && options.with_empty)
        problem = "cannot use diffMode with includeEmpty";
    return problem;
}

std::string read_validation_tracer(const json::object& object, TracerChoice& choice) {
    const json::value* ignored = field(object, "ignoredOpcodes");
    if (ignored != nullptr) {
        if (!ignored->is_array()) return "ignoredOpcodes: expected an array";
        choice.validation.ignored.emplace();
        for (const json::value& item : ignored->get_array()) {
            const auto op = scalar::quantity(item);
            if (!op || *op > UINT8_MAX) return "ignoredOpcodes: expected numbers of opcodes";
            choice.validation.ignored->insert(static_cast<uint8_t>(*op));
        }
    }
    return read_flag(object, "withLog", choice.validation.with_log, true);
}

std::string read_nothing(const json::object& /*object*/, TracerChoice& /*choice*/) {
    return {};
}

struct NamedTracer {
    std::string_view name;
    TraceKind kind;
    CallForm form;
    std::string (*read)(const json::object& config, TracerChoice& choice);
};

constexpr auto named_tracers = std::to_array<NamedTracer>({
    {"callTracer", TraceKind::calls, CallForm::nested, &read_call_tracer},
    {"flatCallTracer", TraceKind::calls, CallForm::flat, &read_flat_call_tracer},
    {"prestateTracer", TraceKind::prestate, CallForm::nested, &read_prestate_tracer},
    {"4byteTracer", TraceKind::selectors, CallForm::nested, &read_nothing},
    {"erc7562Tracer", TraceKind::validation, CallForm::nested, &read_validation_tracer},
    {"noopTracer", TraceKind::nothing, CallForm::nested, &read_nothing},
});
constexpr std::string_view all_together = "muxTracer";

/// `config` may be null.
std::string read_choice(std::string_view name, const json::value* config, TracerChoice& choice) {
    const auto* const found = std::ranges::find(named_tracers, name, &NamedTracer::name);
    if (found == named_tracers.end()) {
        std::string known;
        for (const NamedTracer& one : named_tracers) known.append(one.name).append(", ");
        return fmt::format(
            "tracer: there are {}and {}, and every step without a name; tracers in "
            "JavaScript are not supported",
            known, all_together);
    }
    choice.name = name;
    choice.kind = found->kind;
    choice.calls.form = found->form;
    if (config == nullptr || config->is_null()) return {};
    if (!config->is_object()) return "tracerConfig: expected an object";
    return found->read(config->get_object(), choice);
}

/// The config has the config of each, by name.
std::string read_all_together(const json::value* config, TraceOptions& options) {
    options.is_named_each = true;
    options.tracers.clear();
    if (config == nullptr) return {};
    if (!config->is_object()) return "tracerConfig: expected an object";
    for (const auto& [name, own] : config->get_object()) {
        // No name is there twice, so there are only a few.
        const std::string problem =
            read_choice({name.data(), name.size()}, &own, options.tracers.emplace_back());
        if (!problem.empty()) return problem;
    }
    return {};
}

std::string read_step_tracer(const json::object& object, StepTracerOptions& steps) {
    std::string problem = read_flag(object, "enableMemory", steps.memory, true);
    const auto read = [&](std::string_view name, bool& into, bool means) {
        if (problem.empty()) problem = read_flag(object, name, into, means);
    };
    read("disableStack", steps.stack, false);
    read("disableStorage", steps.storage, false);
    read("enableReturnData", steps.return_data, true);
    read("disableMemory", steps.memory, false);  // Hardhat's name
    const json::value* limit = field(object, "limit");
    if (limit == nullptr || limit->is_uint64()) return problem;
    if (!limit->is_int64()) return "limit: expected an integer";
    steps.steps_max = static_cast<uint64_t>(std::max<int64_t>(0, limit->get_int64()));
    return problem;
}

std::string read_tracers(const json::object& object, TraceOptions& options) {
    std::string problem = read_step_tracer(object, options.tracers.front().steps);
    const json::value* tracer = field(object, "tracer");
    if (tracer == nullptr || !problem.empty()) return problem;
    if (!tracer->is_string()) return "tracer: expected a name";
    const std::string_view name = scalar::view_of(tracer->get_string());
    const json::value* config = field(object, "tracerConfig");
    if (name.empty()) return {};
    if (name == all_together) return read_all_together(config, options);
    return read_choice(name, config, options.tracers.front());
}

}  // namespace

std::expected<TraceOptions, RpcError> Params::trace_options(size_t index) const {
    TraceOptions options;
    const json::value* value = at(index);
    if (value == nullptr) return options;
    if (!value->is_object()) return bad_param(index, "expected an object of options");
    if (field(value->get_object(), "txIndex") != nullptr)
        return bad_param(index, "txIndex is not supported: a call runs after a whole block");
    const std::string problem = read_tracers(value->get_object(), options);
    if (!problem.empty()) return bad_param(index, problem);
    options.accounts = TRY(read_overrides(index, field(value->get_object(), "stateOverrides")));
    options.block = TRY(read_block_override(index, field(value->get_object(), "blockOverrides")));
    return options;
}

}  // namespace holdfast::api
