// One list of what votes can change. Its names, ranges and their use are part of rules 7, so a
// change here needs newer rules.
#include "chain/genesis/terms.h"

#include <limits>

#include "base/check.h"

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
    visit_terms(terms, engine, [&](std::string_view name, const auto& value, auto&&...) {
        all.push_back({std::string(name), U256(value)});
    });
    return all;
}

std::optional<ValueRange> range_of(std::string_view name, EngineKind engine) {
    std::optional<ValueRange> found;
    visit_terms(
        ChainParams{}, engine,
        [&]<class Field>(std::string_view one, const Field&, const U256& least, const U256& most) {
            constexpr ValueKind kind = std::is_same_v<Field, U256>   ? ValueKind::amount
                                       : std::is_same_v<Field, bool> ? ValueKind::flag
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
            field = value.value.low64();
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
    return rules;
}

}  // namespace holdfast::chain
