// Of all images with one identity, the first one is kept, and later steps continue from it.
#include "sim/payments/ledger_graph.h"

#include <fmt/format.h>

#include "base/check.h"
#include "ledger/contracts/links/links.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim::payments {
namespace {

constexpr StateId not_executed = UINT32_MAX;

}  // namespace

LedgerGraph::LedgerGraph(const ScenarioSetup& setting, size_t ledger, Proofs& proofs)
    : setting_(setting),
      ledger_(ledger),
      proofs_(proofs),
      inputs_(inputs_of(setting, ledger)),
      times_(setting.times(ledger)) {
    add(setting.starts[ledger]);
}

LedgerState::Bundle LedgerGraph::look_at(const LedgerImage& image, size_t bundle) {
    const Hash32& name = setting_.names[bundle];
    LedgerState::Bundle seen{.part = {.record = image.record(name), .time = image.time_s()}};
    ledger::StatusRecord& record = seen.part.record;
    record.place = 0;
    record.since = {};
    CHECK(static_cast<size_t>(record.status) < statuses, "a slot has a known fate");
    seen.statement =
        statement_of(setting_, ledger_, bundle, record.status, image.time_s()).number();
    if (auto& proof = proofs_[ledger_][seen.statement]; !proof) proof = image.statement(name);
    const auto view = static_cast<uint32_t>(views_.size());
    seen.view =
        views_.try_emplace({ledger::encode_status(record), image.time_s()}, view).first->second;
    for (const chain::Move& move : setting_.bundles[bundle].moves)
        seen.received.push_back(
            setting_.holding(image, ledger_, setting_.number_of(move.asset), move.to));
    return seen;
}

StateId LedgerGraph::add(const LedgerImage& image) {
    const auto [known, is_new] =
        by_identity_.try_emplace(image.identity(setting_.names), static_cast<StateId>(size()));
    if (!is_new) return known->second;
    LedgerState state{.image = image,
                      .sum_of_balances = image.sum_of_balances(),
                      .is_first_time = image.time_s() == times_.front(),
                      .is_last_time = image.time_s() == times_.back()};
    for (size_t bundle = 0; bundle < setting_.bundles.size(); ++bundle)
        state.bundles.push_back(look_at(image, bundle));
    for (const Funds& funds : setting_.scenario.funds)
        state.funds.push_back(funds.ledger == ledger_
                                  ? setting_.holding(image, ledger_, funds.money, account(payer))
                                  : U256{});
    states_.push_back(std::move(state));
    edges_.push_back({.by_input = std::vector<StateId>(inputs_.size(), not_executed)});
    return known->second;
}

std::optional<LedgerImage> LedgerGraph::execute(const LedgerImage& image,
                                                const Input& input) const {
    if (input.kind == Input::Kind::tick) {
        const auto later = std::ranges::upper_bound(times_, image.time_s());
        return later == times_.end() ? std::nullopt : std::optional(image.at_time(*later));
    }
    const chain::StorageProof none;
    const chain::StorageProof& proof =
        input.source ? *proofs_[*input.source][input.statement] : none;
    return image.after_call(input.kind == Input::Kind::step ? relayer : payer,
                            call_data(setting_, input, proof));
}

StateId LedgerGraph::next(StateId from, size_t input) {
    Edges& edges = edges_[from];
    StateId& to = edges.by_input[input];
    if (to != not_executed) return to;
    ++executed_;
    const auto image = execute(states_[from].image, inputs_[input]);
    to = image ? add(*image) : from;
    if (to == from || edges.targets.contains(to)) return to;
    if (leads_to(to, from)) circles_.emplace(from, to);
    edges.targets.insert(to);
    return to;
}

StateId LedgerGraph::restored(StateId backup, StateId now) {
    const uint64_t time_s = states_[now].image.time_s();
    const auto [known, is_new] = restored_.try_emplace({backup, time_s});
    if (is_new) known->second = add(states_[backup].image.at_time(time_s));
    return known->second;
}

bool LedgerGraph::leads_to(StateId from, StateId to) const {
    std::set<StateId> seen{from};
    std::vector<StateId> open{from};
    while (!open.empty()) {
        const StateId at = open.back();
        open.pop_back();
        if (states_[at].image.time_s() > states_[to].image.time_s()) continue;
        for (const StateId target : edges_[at].targets)
            if (seen.insert(target).second) open.push_back(target);
    }
    return seen.contains(to);
}

// The list does not depend on the state: the contract decides what is too early or too late.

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
