// Of all images with one identity, the first one is kept, and later steps continue from it.
#include "sim/payments/ledger_graph.h"

#include "base/check.h"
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

}  // namespace holdfast::sim::payments
