// No schedule has circles (histories.cpp), and clocks advance. So honest relayers end each bundle
// from every state, in whatever order they act, if all is over wherever they have nothing to do.
#include "sim/payments/search.h"

#include <fmt/format.h>

#include "base/check.h"

namespace holdfast::sim::payments {
namespace {

constexpr unsigned history_bits = 64 / ledgers_max;
constexpr uint64_t history_mask = (uint64_t{1} << history_bits) - 1;
/// The rest is room for those that one more state adds.
constexpr size_t histories_max = history_mask / 2;

uint64_t pack(const std::array<HistoryId, ledgers_max>& state) {
    uint64_t packed = 0;
    for (size_t at = 0; at < ledgers_max; ++at)
        packed |= uint64_t{state[at]} << (at * history_bits);
    return packed;
}

std::array<HistoryId, ledgers_max> unpack(uint64_t packed) {
    std::array<HistoryId, ledgers_max> state{};
    for (size_t at = 0; at < ledgers_max; ++at)
        state[at] = static_cast<HistoryId>(packed >> (at * history_bits) & history_mask);
    return state;
}

std::string describe_time(const ScenarioSetup& setting, uint64_t time_s) {
    std::string text;
    for (size_t bundle = 0; bundle < setting.bundles.size(); ++bundle) {
        const uint64_t deadline = setting.bundles[bundle].deadline;
        if (time_s == deadline || time_s == deadline + ledger::loss_is_certain_after)
            text += fmt::format("{}the deadline of bundle {}{}", text.empty() ? " until " : " and ",
                                bundle + 1, time_s == deadline ? "" : " plus a day");
    }
    return text;
}

}  // namespace

Search::Search(const ScenarioSetup& setting)
    : setting_(setting), count_(setting.ledgers.size()), rules_(setting) {
    for (size_t at = 0; at < count_; ++at)
        ledgers_.push_back(std::make_unique<Histories>(setting, rules_, at, proofs_));
    known_.insert(0);
    states_.push_back(0);
    parents_.push_back(0);
}

Search::ObservedLedgers Search::look_at(const State& state) const {
    ObservedLedgers seen;
    for (size_t at = 0; at < count_; ++at) seen[at] = (*ledgers_[at])[state[at]];
    return seen;
}

AllStatements Search::statements_in(const ObservedLedgers& seen) const {
    AllStatements published{};
    for (size_t at = 0; at < count_; ++at) published[at] = seen[at].history->published;
    return published;
}

const std::vector<Search::Step>& Search::honest_steps(const ObservedLedgers& seen, size_t bundle) {
    std::array<uint32_t, ledgers_max> views{};
    for (size_t at = 0; at < count_; ++at) views[at] = seen[at].state->bundles[bundle].view;
    const auto [known, is_new] = honest_.try_emplace({bundle, views});
    if (!is_new) return known->second;
    std::map<Hash32, ledger::BundlePart> parts;
    for (size_t at = 0; at < count_; ++at)
        if (setting_.takes_part(at, bundle))
            parts.emplace(setting_.ledgers[at], seen[at].state->bundles[bundle].part);
    for (const ledger::LinkStep& step : ledger::next_steps(setting_.bundles[bundle], parts)) {
        CHECK(parts.contains(step.at) &&
                  (step.proof_from.is_zero() || parts.contains(step.proof_from)),
              "a step names only ledgers of its bundle");
        const size_t at = setting_.number_of(step.at);
        const size_t source = step.proof_from.is_zero() ? at : setting_.number_of(step.proof_from);
        const size_t statement = seen[source].state->bundles[bundle].statement;
        const std::vector<Input>& inputs = ledgers_[at]->graph().inputs();
        const auto input = std::ranges::find(inputs, input_for(setting_, bundle, step, statement));
        CHECK(input != inputs.end(), "a step of an honest relayer is one that is explored");
        known->second.push_back({at, static_cast<size_t>(input - inputs.begin())});
    }
    return known->second;
}

Finding Search::check_relayers(const ObservedLedgers& seen) {
    const auto all = std::span(seen).first(count_);
    if (std::ranges::all_of(all,
                            [](const ObservedLedger& one) { return one.state->is_first_time; }))
        for (size_t bundle = 0; bundle < setting_.bundles.size(); ++bundle)
            if (honest_steps(seen, bundle).empty())
                if (Finding finding = rules_.check_idle(all, bundle)) return finding;
    if (!std::ranges::all_of(all,
                             [](const ObservedLedger& one) { return one.state->is_last_time; }))
        return std::nullopt;
    std::array<StateId, ledgers_max> states{};
    for (size_t at = 0; at < count_; ++at) states[at] = seen[at].history->now.state;
    for (size_t bundle = 0; bundle < setting_.bundles.size(); ++bundle)
        for (const auto& [at, input] : honest_steps(seen, bundle))
            if (ledgers_[at]->graph().next(states[at], input) != states[at]) return std::nullopt;
    if (Finding finding = rules_.check_end(all)) return finding;
    const bool is_new =
        even_.emplace(states, rules_.may_lack_money(all), rules_.may_have_made_money(all)).second;
    return is_new ? rules_.check_books(all) : std::nullopt;
}

Finding Search::visit(const State& state) {
    const ObservedLedgers seen = look_at(state);
    if (Finding finding = rules_.check_state(std::span(seen).first(count_))) return finding;
    const AllStatements published = statements_in(seen);
    for (size_t at = 0; at < count_; ++at) {
        committed_ |= seen[at].summary->ever_committed;
        State next = state;
        for (const Histories::Edge& edge : ledgers_[at]->edges(state[at], published)) {
            if (!edge.is_open(published)) continue;
            if (edge.finding != nullptr) {
                Finding finding = *edge.finding;
                finding->schedule = {describe(at, state[at], edge)};
                return finding;
            }
            if (edge.to == next[at]) continue;
            next[at] = edge.to;
            if (!known_.insert(pack(next)).second) continue;
            states_.push_back(pack(next));
            parents_.push_back(visiting_);
        }
    }
    return check_relayers(seen);
}

std::string Search::describe(size_t ledger, HistoryId from, const Histories::Edge& edge) {
    Histories& histories = *ledgers_[ledger];
    const LedgerState &before = *histories[from].state, &after = *histories[edge.to].state;
    const Input& input = histories.graph().inputs()[edge.input];
    std::string text = fmt::format("{}: {}", letter_of(ledger), description_of(setting_, input));
    if (input.kind == Input::Kind::tick)
        return text + describe_time(setting_, after.image.time_s());
    const LedgerState::Bundle &was = before.bundles[input.bundle],
                              &is = after.bundles[input.bundle];
    if (is.part.record.status != was.part.record.status)
        text += fmt::format(" -> {}", to_string(is.part.record.status));
    if (is.received > was.received) text += ", and money arrives";
    return text;
}

std::vector<std::string> Search::schedule() {
    std::vector<std::string> lines;
    for (uint32_t place = visiting_; place != 0; place = parents_[place]) {
        const State before = unpack(states_[parents_[place]]), after = unpack(states_[place]);
        const auto at =
            static_cast<size_t>(std::ranges::mismatch(before, after).in1 - before.begin());
        const AllStatements published = statements_in(look_at(before));
        const auto edge = std::ranges::find_if(
            ledgers_[at]->edges(before[at], published), [&](const Histories::Edge& one) {
                return one.to == after[at] && one.is_open(published);
            });
        lines.push_back(describe(at, before[at], *edge));
    }
    for (size_t bundle = setting_.bundles.size(); bundle-- > 0;)
        lines.push_back("given: " + description_of(setting_, bundle));
    std::ranges::reverse(lines);
    return lines;
}

Exploration Search::result(Finding finding) {
    Exploration made{.states = states_.size()};
    for (const auto& ledger : ledgers_) {
        made.part_states += ledger->graph().size();
        made.steps += ledger->graph().executed();
    }
    if (!finding) return made;
    const std::vector<std::string> first = schedule();
    finding->schedule.insert(finding->schedule.begin(), first.begin(), first.end());
    made.violation = std::move(finding);
    return made;
}

Exploration Search::run(uint64_t states_max) {
    states_max = std::min<uint64_t>(states_max, UINT32_MAX / 2);
    const auto is_full = [](const auto& ledger) { return ledger->size() > histories_max; };
    for (; visiting_ < states_.size(); ++visiting_) {
        if (states_.size() > states_max || std::ranges::any_of(ledgers_, is_full)) {
            Exploration stopped = result(std::nullopt);
            stopped.incomplete =
                fmt::format("\"{}\" has more states than the limit allows", setting_.scenario.name);
            return stopped;
        }
        if (Finding finding = visit(unpack(states_[visiting_]))) return result(std::move(finding));
    }
    visiting_ = 0;
    return result(rules_.check_outcomes(committed_));
}

Exploration Search::failed_check(std::string_view message) {
    Counterexample failed{
        .kind = Counterexample::Kind::check, .rule = "CHECK", .what = std::string(message)};
    for (size_t at = 0; at < count_; ++at)
        if (const auto input = ledgers_[at]->running())
            failed.schedule = {
                fmt::format("{}: {}", letter_of(at),
                            description_of(setting_, ledgers_[at]->graph().inputs()[*input]))};
    return result(std::move(failed));
}

}  // namespace holdfast::sim::payments
