// The histories of one ledger, and the inputs that lead from one to another. Nearly all inputs have
// no effect, so a history lists only the others: then a state of the whole system costs little.
#pragma once

#include "sim/payments/rules.h"

namespace holdfast::sim::payments {

using HistoryId = uint32_t;
/// For each ledger, the statements that it has made.
using AllStatements = std::array<Statements, ledgers_max>;

class Histories {
  public:
    struct Edge {
        HistoryId to = 0;
        uint32_t input = 0;
        uint32_t source = 0;
        Statements needs = 0;  ///< of the ledger `source`
        const Counterexample* finding = nullptr;

        [[nodiscard]] bool is_open(const AllStatements& published) const {
            return (needs & ~published[source]) == 0;
        }
    };

    /// The history 0 is the start.
    Histories(const ScenarioSetup& setting, const PaymentRules& rules, size_t ledger,
              Proofs& proofs);

    [[nodiscard]] ObservedLedger operator[](HistoryId id) const {
        const Node& node = *nodes_[id];
        return {.state = node.state, .history = &node.history, .summary = &node.summary};
    }
    [[nodiscard]] size_t size() const { return nodes_.size(); }
    LedgerGraph& graph() { return graph_; }
    /// All inputs with an effect that these statements allow, and perhaps some that are not open.
    const std::vector<Edge>& edges(HistoryId from, const AllStatements& published);
    /// The input that is being executed, for the report of a failed CHECK.
    [[nodiscard]] std::optional<size_t> running() const { return running_; }

  private:
    struct Node {
        History history;
        const LedgerState* state = nullptr;
        Summary summary;
        bool is_expanded = false;
        AllStatements tried{};
        std::vector<Edge> edges;
    };
    HistoryId add(History history);
    History after(const History& before, size_t input);
    void try_input(HistoryId from, size_t input);

    const PaymentRules& rules_;
    size_t ledger_;
    LedgerGraph graph_;
    std::vector<std::unique_ptr<Node>> nodes_;
    std::map<History, HistoryId> ids_;
    std::deque<Counterexample> findings_;
    std::optional<size_t> running_;
};

}  // namespace holdfast::sim::payments
