// These functions read no state, so relayers get the same results as the contract.
#include "ledger/contracts/links/links_sources.h"

#include <algorithm>

namespace holdfast::ledger {

using chain::Bundle;
using chain::Move;

uint64_t participant_bit(const Bundle& bundle, const Hash32& ledger) {
    const auto all = bundle.participants();
    const auto place = std::ranges::find(all, ledger);
    return place == all.end() ? 0 : uint64_t{1} << (place - all.begin());
}

bool is_counted(const Bundle& bundle, const Move& move, uint64_t total_keepers) {
    if (move.from_ledger == move.to_ledger || total_keepers == 0) return false;
    const uint64_t ends =
        participant_bit(bundle, move.from_ledger) | participant_bit(bundle, move.to_ledger);
    return (total_keepers & ends) == ends;
}

bool has_own_source(const Bundle& bundle, const Move& move, const Hash32& here,
                    uint64_t total_keepers) {
    const Hash32& coordinator = bundle.coordinator();
    const bool is_only_consent = move.amount.is_zero() && move.from != move.to;
    return !is_only_consent && move.to_ledger == here && move.from_ledger != here &&
           move.from_ledger != coordinator &&
           (here != coordinator || is_counted(bundle, move, total_keepers));
}

uint64_t sources_of(const Bundle& bundle, const Hash32& here, bool is_committed,
                    uint64_t total_keepers) {
    const bool reports_result =
        is_committed && std::ranges::any_of(bundle.moves, [&](const Move& move) {
            return move.from_ledger == here && move.amount.is_zero();
        });
    uint64_t sources = 0;
    for (const Move& move : bundle.moves) {
        const bool affects_result = reports_result && !move.amount.is_zero() &&
                                    move.from_ledger != here &&
                                    move.from_ledger != bundle.coordinator();
        if (affects_result || has_own_source(bundle, move, here, total_keepers))
            sources |= participant_bit(bundle, move.from_ledger);
    }
    return sources;
}

bool is_source(const Bundle& bundle, const Hash32& source, uint64_t total_keepers) {
    const uint64_t bit = participant_bit(bundle, source);
    const auto needs_it = [&](const Hash32& other) {
        return (sources_of(bundle, other, true, total_keepers) & bit) != 0;
    };
    return needs_it(bundle.coordinator()) || std::ranges::any_of(bundle.participants(), needs_it);
}

}  // namespace holdfast::ledger
