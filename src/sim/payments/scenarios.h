// The bundles whose schedules are explored, and the money that they start with. Plain values.
// Ledgers have the numbers 0, 1 and 2, and the names A, B and C.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/options/options.h"

namespace holdfast::sim::payments {

/// What the payer of a ledger starts with. Each ledger has one payer.
struct Funds {
    size_t ledger = 0;
    size_t money = 0;  ///< the ledger that this money began on
    uint64_t amount = 0;
};

/// A move. It has a receiver of its own, whose balance shows how often it was paid.
struct Payment {
    size_t funds = 0;  ///< what it takes from, by its place in the scenario
    size_t to = 0;
    uint64_t amount = 0;  ///< zero: only consent
};

struct BundleSpec {
    std::vector<Payment> payments;  ///< the ledger of the first one decides
    uint64_t later_s = 0;           ///< its deadline, after the first deadline of the scenario
    bool can_commit = true;
};

struct Scenario {
    std::string name;
    size_t ledgers = ledgers_min;
    std::vector<Funds> funds;
    std::vector<BundleSpec> deals;
    /// Unless zero, B shares the money of A, and has this reserve.
    uint64_t reserve = 0;
    /// This ledger may take a backup, and restart from it once. It must pay nothing: otherwise its
    /// payer gets the money back, as docs/develop/linked-ledgers.md says.
    std::optional<size_t> restarts;
    /// False: what that page allows a restart to do to incoming money breaks a rule too.
    bool excuses_restart = true;

    /// With one bundle, there is time for more kinds of steps: see the README.
    [[nodiscard]] bool is_thorough() const { return deals.size() == 1; }
};

/// All with at most so many ledgers and bundles, the small ones first.
std::vector<Scenario> scenarios(size_t ledgers, size_t bundles);

}  // namespace holdfast::sim::payments
