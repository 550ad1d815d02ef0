// One list of what votes can change. Its names, ranges and their use are part of rules 7, so a
// change here needs newer rules.
#include "chain/genesis/terms.h"

#include <limits>

#include <fmt/format.h>

#include "base/check.h"
#include "chain/block.h"

namespace holdfast::chain {
namespace {

/// Room for another vote: the approvals of 1024 operators take less.
constexpr uint64_t gas_least = 8'000'000;
constexpr uint64_t gas_most = (uint64_t{1} << 63) - 1;
constexpr uint64_t payload_least = 132'000;  ///< fits the longest transaction
constexpr uint64_t payload_most = 8 * 1024 * 1024;
static_assert(payload_most <= payload_bytes_max);
/// No product of gas and fee overflows, and neither does the sum of a block's fees.
constexpr U256 fee_most(0, 0, 0, std::numeric_limits<uint64_t>::max());

template <class Of, class Visitor>
void visit_terms(Of&& terms, EngineKind engine, Visitor&& each) {
    auto& fees = terms.fees;
    auto& parameters = terms.parameters;
    each("gasLimit", terms.gas_limit, gas_least, gas_most);
    each("transactionGasMax", terms.transaction_gas_max, gas_least, gas_most);
    each("baseFeePerGas", fees.base_fee_initial, 0, fee_most);
    each("baseFeeMin", fees.base_fee_min, 0, fee_most);
    each("baseFeeFixed", fees.base_fee_fixed, 0, 1);
    each("elasticity", fees.elasticity, 1, 1024);
    each("changeDenominator", fees.change_denominator, 1, 4'294'967'295);
    if (engine == EngineKind::bft) {
        each("deltaMs", terms.delta_ms, 1, 60'000);
    } else {
        each("electionTimeoutMs", parameters.election_timeout_ms, 3, 600'000);
        each("heartbeatMs", parameters.heartbeat_ms, 1, 600'000);
    }
    each("emptyIntervalMs", parameters.empty_interval_ms, 1, 3'600'000);
    each("payloadBytesMax", parameters.payload_bytes_max, payload_least, payload_most);
    each("clockAheadMaxMs", parameters.clock_ahead_max_ms, 1, 86'400'000);
    each("certificateLagMax", parameters.certificate_lag_max, 1, 1'000'000);
    each("approvalBlocksMax", parameters.approval_blocks_max, 1, 1'000'000'000);
    each("archivePatienceS", parameters.archive_timeout_s, 1, 365 * 86'400);
    each("codeBytesMax", parameters.code_bytes_max, code_bytes_usual, code_bytes_most);
    each("evm", parameters.evm, static_cast<uint64_t>(oldest_ledger_revision),
         static_cast<uint64_t>(Revision::osaka));
}

}  // namespace

ChainParams terms_of(const Genesis& genesis) {
    return {.gas_limit = genesis.gas_limit,
            .transaction_gas_max = genesis.transaction_gas_max,
            .fees = genesis.fees,
            .parameters = genesis.parameters,
            .delta_ms = genesis.bft.delta_ms};
}

ChainParams first_terms(const Genesis& genesis) {
    return genesis.first_terms != nullptr ? *genesis.first_terms : terms_of(genesis);
}

Genesis with_terms(Genesis genesis, const ChainParams& terms) {
    if (!genesis.alloc_summary) genesis = without_accounts(std::move(genesis));
    if (genesis.first_terms == nullptr)
        genesis.first_terms = std::make_shared<const ChainParams>(terms_of(genesis));
    genesis.gas_limit = terms.gas_limit;
    genesis.transaction_gas_max = terms.transaction_gas_max;
    genesis.fees = terms.fees;
    genesis.parameters = terms.parameters;
    genesis.bft.delta_ms = terms.delta_ms;
    return genesis;
}

std::vector<NamedValue> values_of(const ChainParams& terms, EngineKind engine) {
    std::vector<NamedValue> all;
    visit_terms(terms, engine,
                [&]<class Field>(std::string_view name, const Field& value, auto&&...) {
                    if constexpr (!std::is_same_v<Field, Revision>)
                        all.push_back({std::string(name), U256(value)});
                    else if (value < Revision::osaka)
                        all.push_back({std::string(name), static_cast<uint64_t>(value)});
                });
    return all;
}

std::string value_text(const NamedValue& value) {
    const bool is_fork = value.name == "evm" && value.value < U256(revision_names.size());
    return is_fork ? std::string(revision_names.at(value.value.low64())) : value.value.to_decimal();
}

std::optional<ValueRange> range_of(std::string_view name, EngineKind engine) {
    std::optional<ValueRange> found;
    visit_terms(
        ChainParams{}, engine,
        [&]<class Field>(std::string_view one, const Field&, const U256& least, const U256& most) {
            constexpr ValueKind kind = std::is_same_v<Field, U256>       ? ValueKind::amount
                                       : std::is_same_v<Field, bool>     ? ValueKind::flag
                                       : std::is_same_v<Field, Revision> ? ValueKind::fork
                                                                         : ValueKind::number;
            if (one == name) found = {.least = least, .most = most, .kind = kind};
        });
    return found;
}

void set_value(ChainParams& terms, const NamedValue& value, EngineKind engine) {
    bool is_set = false;
    visit_terms(terms, engine, [&]<class Field>(std::string_view name, Field& field, auto&&...) {
        if (name != value.name) return;
        is_set = true;
        if constexpr (std::is_same_v<Field, U256>)
            field = value.value;
        else if constexpr (std::is_same_v<Field, bool>)
            field = !value.value.is_zero();
        else
            field = static_cast<Field>(value.value.low64());
    });
    CHECK(is_set, "the name was checked");
}

// After one lost heartbeat, the leader must not count as dead. [Raft §5.6]
bool is_consistent(const ChainParams& terms) {
    return terms.parameters.heartbeat_ms * 2 < terms.parameters.election_timeout_ms;
}

bool is_small_step(const ChainParams& from, const ChainParams& to) {
    constexpr uint64_t most = 4;
    const auto is_small = [](uint64_t before, uint64_t after) { return after >= before / most; };
    return is_small(from.delta_ms, to.delta_ms) &&
           is_small(from.parameters.election_timeout_ms, to.parameters.election_timeout_ms) &&
           is_small(from.parameters.heartbeat_ms, to.parameters.heartbeat_ms);
}

TxRules loosest_rules(const Genesis& genesis) {
    TxRules rules = genesis.tx_rules();
    rules.gas_limit_max = std::numeric_limits<uint64_t>::max();
    rules.code_bytes_max = code_bytes_most;
    // Under London, a transaction needs the least gas, and its code may have any size.
    if (first_terms(genesis).parameters.evm < Revision::osaka) rules.revision = Revision::london;
    rules.newest_type = newest_tx_type;
    return rules;
}

// One list of limits, each with its effect. It is part of rules 8.

namespace {

constexpr uint64_t wei_in_gwei = 1'000'000'000;

struct EffectLimit {
    std::string_view name, object;
    U256 value, least, most;
    std::string_view if_below, if_above;
};

/// The same rows for all terms of an engine. Time-outs need no lower limit: they grow while nothing
/// becomes final.
std::vector<EffectLimit> effect_limits(const ChainParams& terms, EngineKind engine) {
    constexpr std::string_view in_fees = "holdfast.fees.", in_parameters = "holdfast.parameters.";
    constexpr std::string_view vote_would_not_fit = "no vote may fit into a block",
                               endless = "one transaction can stop the ledger for a long time",
                               costly = "a transfer costs more than 0.21 ether",
                               pause = "the ledger pauses for minutes when members fail";
    constexpr uint64_t vote_gas = 8'000'000, fee_max = 10'000 * wei_in_gwei;
    const FeeRules& fees = terms.fees;
    const Parameters& parameters = terms.parameters;
    std::vector<EffectLimit> all{
        {"gasLimit", "", terms.gas_limit, vote_gas, block_gas_max, vote_would_not_fit, endless},
        {"transactionGasMax", "holdfast.", terms.transaction_gas_max, vote_gas, block_gas_max,
         vote_would_not_fit, endless},
        {"baseFeePerGas", "", fees.base_fee_initial, 0, fee_max, "", costly},
        {"baseFeeMin", in_fees, fees.base_fee_min, 0, fee_max, "", costly},
        // A full block raises the fee by (elasticity - 1) / changeDenominator of it.
        {"elasticity", in_fees, fees.elasticity, 1, fees.change_denominator + 1, "",
         "with this changeDenominator, one full block more than doubles the fee"},
        {"changeDenominator", in_fees, fees.change_denominator, 1, 1024, "",
         "a high fee needs thousands of blocks to fall"},
        {"emptyIntervalMs", in_parameters, parameters.empty_interval_ms, 100, 60'000,
         "an idle ledger fills its disks", "on an idle ledger, a decision takes hours to apply"},
        {"approvalBlocksMax", in_parameters, parameters.approval_blocks_max, 1000, UINT64_MAX,
         "approvals expire before the other operators can add theirs", ""}};
    if (engine == EngineKind::bft)
        all.push_back({"deltaMs", "holdfast.bft.", terms.delta_ms, 0, 10'000, "", pause});
    else
        all.push_back({"electionTimeoutMs", in_parameters, parameters.election_timeout_ms, 0,
                       30'000, "", pause});
    return all;
}

U256 distance_beyond(const EffectLimit& limit) {
    if (limit.value < limit.least) return limit.least - limit.value;
    return limit.value > limit.most ? limit.value - limit.most : U256{};
}

LimitViolation excess_of(const EffectLimit& limit) {
    const bool is_below = limit.value < limit.least;
    return {.name = limit.name,
            .object = limit.object,
            .why = fmt::format("{} is {} {}: {}", limit.value.to_decimal(),
                               is_below ? "below" : "above",
                               (is_below ? limit.least : limit.most).to_decimal(),
                               is_below ? limit.if_below : limit.if_above)};
}

}  // namespace

std::vector<LimitViolation> excesses_of(const ChainParams& terms, EngineKind engine) {
    std::vector<LimitViolation> found;
    for (const EffectLimit& limit : effect_limits(terms, engine))
        if (!distance_beyond(limit).is_zero()) found.push_back(excess_of(limit));
    return found;
}

std::vector<LimitViolation> new_excesses(const ChainParams& before, const ChainParams& after,
                                         EngineKind engine) {
    const auto earlier = effect_limits(before, engine), later = effect_limits(after, engine);
    std::vector<LimitViolation> found;
    for (size_t i = 0; i < later.size(); ++i)
        if (distance_beyond(later[i]) > distance_beyond(earlier[i]))
            found.push_back(excess_of(later[i]));
    return found;
}

// Rounding stops a falling fee above zero, so a minimum of zero does not make gas free again.
U256 idle_base_fee(const FeeRules& fees) {
    if (fees.base_fee_fixed) return fees.base_fee_initial;
    return fees.begins_free() ? U256{} : std::max(fees.base_fee_min, U256(1));
}

// Commands offer twice the base fee and a tip, for more gas than they need. An approval costs
// most as a response to a proposal, which is stored.
U256 vote_reserve(const U256& base_fee, size_t members) {
    constexpr uint64_t call_gas = 1'000'000, approval_gas = 30'000;
    if (base_fee.is_zero()) return {};
    return U256(2) * (base_fee + U256(wei_in_gwei)) * U256(call_gas + approval_gas * members);
}

}  // namespace holdfast::chain
