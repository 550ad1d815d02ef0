// All states of one scenario, breadth first: so the first schedule that breaks a rule is a shortest
// one. A state is one history of each ledger.
#pragma once

#include <set>

#include <boost/unordered/unordered_flat_set.hpp>

#include "sim/payments/histories.h"

namespace holdfast::sim::payments {

class Search {
  public:
    /// `setting` must outlive the search.
    explicit Search(const ScenarioSetup& setting);

    /// Ends at the first broken rule, or when it knows more than `states_max` states.
    Exploration run(uint64_t states_max);
    /// During `run`: the result if this CHECK has just failed.
    Exploration failed_check(std::string_view message);

  private:
    using State = std::array<HistoryId, ledgers_max>;
    using ObservedLedgers = std::array<ObservedLedger, ledgers_max>;
    /// A step of an honest relayer.
    struct Step {
        size_t ledger = 0;
        size_t input = 0;
    };

    [[nodiscard]] ObservedLedgers look_at(const State& state) const;
    [[nodiscard]] AllStatements statements_in(const ObservedLedgers& seen) const;
    Finding visit(const State& state);
    Finding check_relayers(const ObservedLedgers& seen);
    const std::vector<Step>& honest_steps(const ObservedLedgers& seen, size_t bundle);
    std::string describe(size_t ledger, HistoryId from, const Histories::Edge& edge);
    /// From the start to the state that is being visited.
    std::vector<std::string> schedule();
    Exploration result(Finding finding);

    const ScenarioSetup& setting_;
    size_t count_;  ///< of ledgers
    PaymentRules rules_;
    Proofs proofs_;
    std::vector<std::unique_ptr<Histories>> ledgers_;
    boost::unordered_flat_set<uint64_t> known_;
    std::deque<uint64_t> states_;  ///< packed, in the order in which they were found
    std::deque<uint32_t> parents_;
    uint32_t visiting_ = 0;
    /// By the bundle, and each ledger's view of it.
    std::map<std::pair<size_t, std::array<uint32_t, ledgers_max>>, std::vector<Step>> honest_;
    /// Ends whose books are checked, and what a restart excused there.
    std::set<std::tuple<std::array<StateId, ledgers_max>, bool, bool>> even_;
    unsigned committed_ = 0;
};

}  // namespace holdfast::sim::payments
