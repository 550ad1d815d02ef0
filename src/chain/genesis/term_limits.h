// Limits of gas, fees and time-outs that follow from their effect. The ranges in terms.h only
// prevent overflow. Rules 8 enforce these limits; under older rules, commands and warnings do.
#pragma once

#include <string>
#include <vector>

#include "chain/genesis/terms.h"

namespace holdfast::chain {

/// A value beyond its limit.
struct LimitViolation {
    std::string_view name;
    std::string_view object;  ///< that has it in the file of a genesis, with a dot at its end
    std::string why;          ///< the value, the limit and the effect
};
std::vector<LimitViolation> excesses_of(const ChainParams& terms, EngineKind engine);
/// Only those that are further out than in `before`. So a ledger that has such values from older
/// rules can still change others, and can repair them in steps.
std::vector<LimitViolation> new_excesses(const ChainParams& before, const ChainParams& after,
                                         EngineKind engine);

/// The base fee that an idle ledger keeps. Zero only if no load can raise it.
U256 idle_base_fee(const FeeRules& fees);
/// The balance with which a command can send a vote of so many members, at this base fee.
U256 vote_reserve(const U256& base_fee, size_t members);

}  // namespace holdfast::chain
