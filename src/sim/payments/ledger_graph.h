// The states of one ledger, and which input leads from which to which. Each input is executed once
// in each state, when a schedule first needs it.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "sim/payments/inputs.h"

namespace holdfast::sim::payments {

using StateId = uint32_t;
/// For each ledger and statement, the first proof of it that was made.
using Proofs =
    std::array<std::array<std::optional<chain::StorageProof>, statements_max>, ledgers_max>;

/// What the rules and the relayers see of a ledger's state.
struct LedgerState {
    struct Bundle {
        ledger::BundlePart part;  ///< without its place and its height
        size_t statement = 0;
        uint32_t view = 0;           ///< equal for states of this ledger with an equal `part`
        std::vector<U256> received;  ///< by the receiver of each move; zero if it is elsewhere
    };
    LedgerImage image;
    std::vector<Bundle> bundles;
    std::vector<U256> funds;  ///< what the payer has of each; zero if it is elsewhere
    U256 sum_of_balances;
    bool is_first_time = false, is_last_time = false;
};

class LedgerGraph {
  public:
    /// The state 0 is the start.
    LedgerGraph(const ScenarioSetup& setting, size_t ledger, Proofs& proofs);

    [[nodiscard]] const std::vector<Input>& inputs() const { return inputs_; }
    [[nodiscard]] const LedgerState& operator[](StateId id) const { return states_[id]; }
    [[nodiscard]] size_t size() const { return states_.size(); }
    [[nodiscard]] uint64_t executed() const { return executed_; }

    /// After a call or a tick, by its place in `inputs`. `from` if it has no effect.
    StateId next(StateId from, size_t input);
    /// The state of the backup, at the time of `now`.
    StateId restored(StateId backup, StateId now);
    /// Whether this step was the last one found of a circle of steps.
    [[nodiscard]] bool closes_circle(StateId from, StateId to) const {
        return circles_.contains({from, to});
    }

  private:
    struct Edges {
        std::vector<StateId> by_input;
        std::set<StateId> targets;  ///< other states
    };
    StateId add(const LedgerImage& image);
    LedgerState::Bundle look_at(const LedgerImage& image, size_t bundle);
    [[nodiscard]] std::optional<LedgerImage> execute(const LedgerImage& image,
                                                     const Input& input) const;
    [[nodiscard]] bool leads_to(StateId from, StateId to) const;

    const ScenarioSetup& setting_;
    size_t ledger_;
    Proofs& proofs_;
    std::vector<Input> inputs_;
    std::vector<uint64_t> times_;
    std::deque<LedgerState> states_;
    std::deque<Edges> edges_;
    std::map<Hash32, StateId> by_identity_;
    std::map<std::pair<U256, uint64_t>, uint32_t> views_;
    std::map<std::pair<StateId, uint64_t>, StateId> restored_;
    std::set<std::pair<StateId, StateId>> circles_;
    uint64_t executed_ = 0;
};

}  // namespace holdfast::sim::payments
