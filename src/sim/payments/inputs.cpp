// The list does not depend on the state: the contract decides what is too early or too late.
#include "sim/payments/inputs.h"

#include <fmt/format.h>

#include "ledger/contracts/links/links.h"

namespace holdfast::sim::payments {
namespace {

using ledger::RelayAction;

bool names_a_ledger(RelayAction act) {
    return act == RelayAction::vote || act == RelayAction::acknowledge;
}

/// Whether a call that names this ledger is one that the protocol has at `here`.
bool is_meant(const ScenarioSetup& setting, size_t here, const Input& call) {
    const size_t decides = setting.coordinator(call.bundle);
    if (call.source == here || !setting.takes_part(*call.source, call.bundle)) return false;
    if (!names_a_ledger(call.act)) return call.source == decides;
    if (call.named != call.source || call.named == decides) return false;
    return call.act == RelayAction::acknowledge || here == decides;
}

void add_proven_calls(const ScenarioSetup& setting, size_t here, Input call,
                      std::vector<Input>& all) {
    const size_t count = setting.ledgers.size();
    for (size_t source = 0; source < count; ++source)
        for (call.named = 0; call.named < (names_a_ledger(call.act) ? count : 1); ++call.named) {
            call.source = source;
            if (!setting.scenario.is_thorough() && !is_meant(setting, here, call)) continue;
            for (call.statement = 0; call.statement < statements_max; ++call.statement)
                if (Statement::with_number(call.statement).bundle == call.bundle)
                    all.push_back(call);
        }
}

std::string describe_step(const ScenarioSetup& setting, const Input& input) {
    std::string text = fmt::format("a relayer calls {}", to_string(input.act));
    if (names_a_ledger(input.act)) text += fmt::format(" for {}", letter_of(input.named));
    if (!input.source) return text;
    const Statement published = Statement::with_number(input.statement);
    text += fmt::format(" with the statement \"{}\" of {}", to_string(published.status),
                        letter_of(*input.source));
    if (published.status != chain::BundleStatus::unknown && !setting.scenario.is_thorough())
        return text;
    constexpr std::array<std::string_view, periods> when{
        ", made before the deadline", ", made at the deadline or later", ", made a day later"};
    return text.append(when.at(static_cast<size_t>(published.period)));
}

}  // namespace

size_t Statement::number() const {
    return (bundle * statuses + static_cast<size_t>(status)) * periods +
           static_cast<size_t>(period);
}

Statement Statement::with_number(size_t number) {
    return {.bundle = number / periods / statuses,
            .status = static_cast<chain::BundleStatus>(number / periods % statuses),
            .period = static_cast<Period>(number % periods)};
}

Statement statement_of(const ScenarioSetup& setting, size_t ledger, size_t bundle,
                       chain::BundleStatus status, uint64_t time_s) {
    Statement made{.bundle = bundle, .status = status};
    const bool is_thorough = setting.scenario.is_thorough();
    const uint64_t deadline = setting.bundles[bundle].deadline;
    if (time_s < deadline || (status != chain::BundleStatus::unknown && !is_thorough)) return made;
    const bool is_day_later = time_s >= deadline + ledger::loss_is_certain_after &&
                              (is_thorough || ledger == setting.coordinator(bundle));
    made.period = is_day_later ? Statement::Period::day_later : Statement::Period::from_deadline;
    return made;
}

std::vector<Input> inputs_of(const ScenarioSetup& setting, size_t ledger) {
    using Kind = Input::Kind;
    std::vector<Input> all{{.kind = Kind::tick}};
    if (setting.scenario.restarts == ledger)
        all.insert(all.end(), {{.kind = Kind::backup}, {.kind = Kind::restart}});
    for (size_t bundle = 0; bundle < setting.bundles.size(); ++bundle) {
        if (!setting.takes_part(ledger, bundle)) continue;
        for (const Kind kind : {Kind::begin, Kind::refuse, Kind::cancel})
            all.push_back({.kind = kind, .bundle = bundle});
        if (setting.scenario.is_thorough() && setting.takes_from(ledger, bundle))
            all.push_back({.kind = Kind::agree, .bundle = bundle});
        for (const RelayAction act : {RelayAction::cancel, RelayAction::forget})
            all.push_back({.bundle = bundle, .act = act});
        for (const RelayAction act : {RelayAction::prepare, RelayAction::vote, RelayAction::finish,
                                      RelayAction::acknowledge})
            add_proven_calls(setting, ledger, {.bundle = bundle, .act = act}, all);
    }
    return all;
}

Input input_for(const ScenarioSetup& setting, size_t bundle, const ledger::LinkStep& step,
                size_t statement) {
    if (step.proof_from.is_zero()) return {.bundle = bundle, .act = step.act};
    const size_t source = setting.number_of(step.proof_from);
    return {.bundle = bundle,
            .act = step.act,
            .named = names_a_ledger(step.act) ? source : 0,
            .source = source,
            .statement = statement};
}

Bytes call_data(const ScenarioSetup& setting, const Input& input,
                const chain::StorageProof& proof) {
    const chain::Bundle& bundle = setting.bundles[input.bundle];
    if (input.kind == Input::Kind::begin) return ledger::encode_begin(bundle);
    if (input.kind == Input::Kind::agree) return ledger::encode_agree(bundle.name());
    if (input.kind == Input::Kind::refuse) return ledger::encode_refuse(bundle);
    if (input.kind == Input::Kind::cancel) return ledger::encode_cancel(bundle);
    return ledger::encode_step({.act = input.act, .proof_from = setting.ledgers[input.named]},
                               bundle, proof);
}

std::string description_of(const ScenarioSetup& setting, size_t bundle) {
    std::string text =
        fmt::format("bundle {}, decided by {}", bundle + 1, letter_of(setting.coordinator(bundle)));
    for (const Payment& payment : setting.scenario.deals[bundle].payments) {
        const Funds& funds = setting.scenario.funds[payment.funds];
        text += payment.amount == 0
                    ? fmt::format("; the payer on {} consents", letter_of(funds.ledger))
                    : fmt::format("; {} of {}'s money from {} (which has {}) to {}", payment.amount,
                                  letter_of(funds.money), letter_of(funds.ledger), funds.amount,
                                  letter_of(payment.to));
    }
    return text;
}

std::string description_of(const ScenarioSetup& setting, const Input& input) {
    const auto call_of = [&](std::string_view function) {
        return fmt::format("bundle {}: the payer calls {}", input.bundle + 1, function);
    };
    switch (input.kind) {
        case Input::Kind::step:
            return fmt::format("bundle {}: {}", input.bundle + 1, describe_step(setting, input));
        case Input::Kind::begin:
            return call_of("begin");
        case Input::Kind::agree:
            return call_of("agree");
        case Input::Kind::refuse:
            return call_of("refuse");
        case Input::Kind::cancel:
            return call_of("cancel");
        case Input::Kind::tick:
            return "time passes";
        case Input::Kind::backup:
            return "a backup is taken";
        case Input::Kind::restart:
            return "the ledger restarts from its backup";
    }
    return "";
}

}  // namespace holdfast::sim::payments
