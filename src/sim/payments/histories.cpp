// Inputs are tried only once a schedule offers them, so no impossible state is ever executed.
#include "sim/payments/histories.h"

#include <fmt/format.h>

namespace holdfast::sim::payments {

Histories::Histories(const ScenarioSetup& setting, const PaymentRules& rules, size_t ledger,
                     Proofs& proofs)
    : rules_(rules), ledger_(ledger), graph_(setting, ledger, proofs) {
    add({});
}

HistoryId Histories::add(History history) {
    const LedgerState& state = graph_[history.now.state];
    for (size_t bundle = 0; bundle < state.bundles.size(); ++bundle) {
        history.published |= Statements{1} << state.bundles[bundle].statement;
        const chain::BundleStatus status = state.bundles[bundle].part.record.status;
        if (status != chain::BundleStatus::unknown) history.now.statuses[bundle] = status;
    }
    const auto [known, is_new] = ids_.try_emplace(history, static_cast<HistoryId>(size()));
    if (is_new)
        nodes_.push_back(
            std::make_unique<Node>(Node{.history = history,
                                        .state = &state,
                                        .summary = rules_.summarize(ledger_, state, history)}));
    return known->second;
}

History Histories::after(const History& before, size_t input) {
    History next = before;
    const Input::Kind kind = graph_.inputs()[input].kind;
    if (kind == Input::Kind::backup) {
        if (before.backup != History::Backup::none) return next;
        next.backup = History::Backup::taken;
        next.saved = before.now;
    } else if (kind == Input::Kind::restart) {
        if (before.backup != History::Backup::taken) return next;
        next.backup = History::Backup::used;
        next.now = std::exchange(next.saved, {});
        next.now.state = graph_.restored(next.now.state, before.now.state);
    } else {
        next.now.state = graph_.next(before.now.state, input);
    }
    return next;
}

void Histories::try_input(HistoryId from, size_t input) {
    Node& node = *nodes_[from];
    running_ = input;
    const History next = after(node.history, input);
    running_.reset();
    if (next == node.history) return;
    const Input& given = graph_.inputs()[input];
    Edge edge{.to = add(next),
              .input = static_cast<uint32_t>(input),
              .source = static_cast<uint32_t>(given.source.value_or(0)),
              .needs = given.source ? Statements{1} << given.statement : 0};
    if (next.backup == node.history.backup) {
        Finding finding = rules_.check_step(ledger_, (*this)[from], (*this)[edge.to]);
        // Without circles, each schedule has a last step with an effect.
        if (!finding && graph_.closes_circle(node.history.now.state, next.now.state))
            finding = {
                .kind = Counterexample::Kind::progress,
                .rule = "payments-end",
                .what = fmt::format("further steps lead {} back to its state before this one",
                                    letter_of(ledger_))};
        if (finding) edge.finding = &findings_.emplace_back(std::move(*finding));
    }
    node.edges.push_back(edge);
}

const std::vector<Histories::Edge>& Histories::edges(HistoryId from,
                                                     const AllStatements& published) {
    Node& node = *nodes_[from];
    AllStatements fresh{};
    for (size_t at = 0; at < ledgers_max; ++at) fresh[at] = published[at] & ~node.tried[at];
    if (fresh == AllStatements{}) return node.edges;
    const std::vector<Input>& inputs = graph_.inputs();
    for (size_t i = 0; i < inputs.size(); ++i) {
        const auto& source = inputs[i].source;
        if (source ? (fresh[*source] >> inputs[i].statement & 1) != 0 : !node.is_expanded)
            try_input(from, i);
    }
    node.is_expanded = true;
    for (size_t at = 0; at < ledgers_max; ++at) node.tried[at] |= fresh[at];
    return node.edges;
}

}  // namespace holdfast::sim::payments
