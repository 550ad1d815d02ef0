// All that can happen to one ledger: calls with and without a statement, time, and a restart.
#pragma once

#include "ledger/queries/next_steps.h"
#include "sim/payments/setting.h"

namespace holdfast::sim::payments {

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

}  // namespace holdfast::sim::payments
