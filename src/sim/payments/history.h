// One ledger's share of a state of the whole system: its own state, and what matters of its past.
// Other ledgers can get each of its earlier statements, and rules are about what it once did.
#pragma once

#include "sim/payments/ledger_graph.h"

namespace holdfast::sim::payments {

inline constexpr size_t funds_max = 4;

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
