// A scenario made real: linked ledgers with its money, its bundles, and the times that matter.
#pragma once

#include "chain/bundle.h"
#include "sim/payments/ledger_image.h"
#include "sim/payments/scenarios.h"

namespace holdfast::sim::payments {

/// Numbers of accounts, the same on all ledgers. No bundle takes anything from the relayer.
inline constexpr uint64_t payer = 0, relayer = 1;

inline char letter_of(size_t ledger) {
    return static_cast<char>('A' + ledger);
}

struct ScenarioSetup {
    ScenarioSetup(Scenario given, chain::RuleSet set);

    /// The ledger that the own money of this one began on.
    [[nodiscard]] size_t money_on(size_t ledger) const {
        return ledger == 1 && scenario.reserve != 0 ? 0 : ledger;
    }
    [[nodiscard]] size_t number_of(const Hash32& ledger) const;
    [[nodiscard]] size_t coordinator(size_t bundle) const {
        return number_of(bundles[bundle].coordinator());
    }
    [[nodiscard]] bool takes_part(size_t ledger, size_t bundle) const;
    /// Whether the bundle needs the consent of this ledger's payer.
    [[nodiscard]] bool takes_from(size_t ledger, size_t bundle) const;
    /// The times that the ledger's clock goes through, in seconds.
    [[nodiscard]] std::vector<uint64_t> times(size_t ledger) const;
    /// A balance, or a balance of tokens.
    [[nodiscard]] U256 holding(const LedgerImage& image, size_t ledger, size_t money,
                               const Address& owner) const;

    Scenario scenario;
    chain::RuleSet rules;
    std::vector<Hash32> ledgers;  ///< hashes of their genesis
    std::vector<chain::Bundle> bundles;
    std::vector<Hash32> names;        ///< of the bundles
    std::vector<LedgerImage> starts;  ///< one second before the first deadline
};

}  // namespace holdfast::sim::payments
