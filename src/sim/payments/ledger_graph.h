// The states of one ledger, and which input leads from which to which. Each input is executed once
// in each state, when a schedule first needs it.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "ledger/queries/next_steps.h"
#include "sim/payments/setting.h"

namespace holdfast::sim::payments {

// All that can happen to one ledger: calls with and without a statement, time, and a restart.

/// What a ledger can prove about a bundle. The contract reads no more than this from a proof.
struct Statement {
    enum class Period : uint8_t { before_deadline, from_deadline, day_later };
    size_t bundle = 0;
    chain::BundleStatus status = chain::BundleStatus::unknown;
    Period period = Period::before_deadline;

    /// Below `statements_max`: its bit in a set of statements.
    [[nodiscard]] size_t number() const;
    static Statement with_number(size_t number);
};
inline constexpr size_t statuses = 6, periods = 3,
                        statements_max = bundles_max * statuses * periods;
using Statements = uint64_t;
static_assert(statements_max <= 8 * sizeof(Statements));

/// The statement of a ledger with this status at this time.
Statement statement_of(const ScenarioSetup& setting, size_t ledger, size_t bundle,
                       chain::BundleStatus status, uint64_t time_s);

struct Input {
    enum class Kind : uint8_t { step, begin, agree, refuse, cancel, tick, backup, restart };
    Kind kind = Kind::step;  ///< a relayer calls `step`; the payer calls the next four
    size_t bundle = 0;
    ledger::RelayAction act = ledger::RelayAction::prepare;  ///< of a step
    size_t named = 0;  ///< the ledger that a vote or an acknowledgement claims to be from
    /// The ledger whose statement the call has. The input needs it to have made that statement.
    std::optional<size_t> source;
    size_t statement = 0;
    bool operator==(const Input&) const = default;
};

std::vector<Input> inputs_of(const ScenarioSetup& setting, size_t ledger);
/// The input for a step of ledger::next_steps. `statement`: the newest one of its source.
Input input_for(const ScenarioSetup& setting, size_t bundle, const ledger::LinkStep& step,
                size_t statement);
/// For an input that is a call. `proof`: of its statement, if it has one.
Bytes call_data(const ScenarioSetup& setting, const Input& input, const chain::StorageProof& proof);

std::string description_of(const ScenarioSetup& setting, size_t bundle);
std::string description_of(const ScenarioSetup& setting, const Input& input);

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

inline constexpr size_t funds_max = 4;

/// One ledger's share of a state of the whole system: its own state, and what matters of its past.
/// Other ledgers can get each of its earlier statements, and rules are about what it once did.
struct History {
    enum class Backup : uint8_t { none, taken, used };
    /// A state, and for each bundle the last status in it or before it, other than `unknown`.
    struct Point {
        StateId state = 0;
        std::array<chain::BundleStatus, bundles_max> statuses{};
        auto operator<=>(const Point&) const = default;
    };
    Point now;
    Statements published = 0;
    Backup backup = Backup::none;
    Point saved;  ///< while a backup is `taken`
    auto operator<=>(const History&) const = default;
};

/// What follows from a history, for rules about several ledgers. Sets of bundles are bits.
struct Summary {
    unsigned ever_held = 0;  ///< or prepared, or committed
    unsigned ever_committed = 0;
    unsigned ever_failed = 0;  ///< aborted or refused
    unsigned released = 0;     ///< an account that gave only its consent learns `committed` here
    /// For each of the funds: what the payer and the receivers here have, less what they had.
    std::array<int64_t, funds_max> gains{};
};

}  // namespace holdfast::sim::payments
