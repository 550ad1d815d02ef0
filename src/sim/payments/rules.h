// What must hold after each step, in each state, and when honest relayers have nothing left to do.
// Money is counted in the balances of its owners. The contract's books are only compared with them.
#pragma once

#include <span>

#include "sim/explore/explore.h"
#include "sim/payments/ledger_graph.h"

namespace holdfast::sim::payments {

/// A broken rule, still without its schedule.
using Finding = std::optional<Counterexample>;

/// One ledger, as the rules see it.
struct ObservedLedger {
    const LedgerState* state = nullptr;
    const History* history = nullptr;
    const Summary* summary = nullptr;
};

class PaymentRules {
  public:
    explicit PaymentRules(const ScenarioSetup& setting);

    [[nodiscard]] Summary summarize(size_t ledger, const LedgerState& state,
                                    const History& history) const;
    /// For a call or a tick of one ledger.
    [[nodiscard]] Finding check_step(size_t ledger, const ObservedLedger& before,
                                     const ObservedLedger& after) const;
    [[nodiscard]] Finding check_state(std::span<const ObservedLedger> all) const;
    /// No deadline has come, and relayers find no step for this bundle.
    [[nodiscard]] Finding check_idle(std::span<const ObservedLedger> all, size_t bundle) const;
    /// All times have passed, and no step of an honest relayer has an effect.
    [[nodiscard]] Finding check_end(std::span<const ObservedLedger> all) const;
    /// The same moment. It reads the ledgers, so it takes longer.
    [[nodiscard]] Finding check_books(std::span<const ObservedLedger> all) const;
    /// After all schedules. `committed`: the bundles that did so in any of them.
    [[nodiscard]] Finding check_outcomes(unsigned committed) const;

    /// A receiving ledger has restarted. It loses a payment that the others have forgotten.
    [[nodiscard]] bool may_lack_money(std::span<const ObservedLedger> all) const;
    /// A receiving coordinator has restarted, and has decided both ways. It pays out with its
    /// commit, while the payer may get the money back with its abort.
    [[nodiscard]] bool may_have_made_money(std::span<const ObservedLedger> all) const;

  private:
    [[nodiscard]] Finding check_balances(size_t ledger, const ObservedLedger& seen) const;
    [[nodiscard]] Finding check_statuses(std::span<const ObservedLedger> all) const;
    /// What payers and receivers have of this money on that ledger.
    [[nodiscard]] U256 holdings(const LedgerState& state, size_t ledger, size_t money) const;

    const ScenarioSetup& setting_;
    /// For each ledger, as bits: bundles that it has a part in, and those in which it pays.
    std::array<unsigned, ledgers_max> parts_{}, pays_{};
    bool is_receiver_excused_ = false;  ///< the ledger that restarts receives money
};

}  // namespace holdfast::sim::payments
