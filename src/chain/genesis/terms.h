// The parameters of a genesis that the members of a running ledger can change by a vote, from rules
// 7 on (ledger/contracts/governance/parameters.h), and the limits of their values.
#pragma once

#include <string>
#include <vector>

#include "chain/genesis/genesis.h"

namespace holdfast::chain {

struct ChainParams {
    uint64_t gas_limit = 0;
    uint64_t transaction_gas_max = 0;
    FeeRules fees;
    Parameters parameters;
    uint64_t delta_ms = 0;
    bool operator==(const ChainParams&) const = default;
};
/// Those in the genesis, and those that the ledger started with.
ChainParams terms_of(const Genesis& genesis);
ChainParams first_terms(const Genesis& genesis);
/// The same ledger with other terms. Without its accounts, and with the hash of the first genesis.
Genesis with_terms(Genesis genesis, const ChainParams& terms);

/// A parameter by its name in the file of a genesis. True is 1.
struct NamedValue {
    std::string name;
    U256 value;
    bool operator==(const NamedValue&) const = default;
};
/// All that a vote can change with this engine, in a fixed order. `evm` can only rise, so it is
/// listed only while it is below the newest, and then it is the last.
std::vector<NamedValue> values_of(const ChainParams& terms, EngineKind engine);

/// For people: a fork has a name, and all other values are numbers.
std::string value_text(const NamedValue& value);

enum class ValueKind : uint8_t { number, amount, flag, fork };
struct ValueRange {
    U256 least, most;
    ValueKind kind = ValueKind::number;
};
/// Null: no vote can change it with this engine.
std::optional<ValueRange> range_of(std::string_view name, EngineKind engine);
/// The name and the value must be allowed.
void set_value(ChainParams& terms, const NamedValue& value, EngineKind engine);
/// Whether each value fits the others.
bool is_consistent(const ChainParams& terms);
/// Whether no time-out falls below a quarter. Only rules 7 demand that: the time-outs of older
/// programs do not grow, so one that is too short ends all agreement.
bool is_small_step(const ChainParams& from, const ChainParams& to);

/// Accepts each transaction that some terms would accept. Those of its block decide whether it is
/// executed, and they may not be known yet.
TxRules loosest_rules(const Genesis& genesis);

// Limits of gas, fees and time-outs that follow from their effect. The ranges above only
// prevent overflow. Rules 8 enforce these limits; under older rules, commands and warnings do.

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
