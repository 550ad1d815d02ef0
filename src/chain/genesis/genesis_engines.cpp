// The parts of a genesis that only one kind of engine has: their checks and their encoding.
#include "chain/genesis/genesis_engines.h"

#include "chain/genesis/genesis_lists.h"
#include "chain/members/epochs.h"

namespace holdfast::chain {
namespace {

// The parameters of Byzantine agreement in a genesis.

/// The initial stakes. The weights of the members are in range.
void check_founding_stakes(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    const BftParameters& bft = genesis.bft;
    if (genesis.members.members.size() > bft.committee_max)
        diagnostics.invalid("holdfast.bft.committeeMax", "is below the number of members");
    for (const Member& member : genesis.members.members) {
        const std::string who = fmt::format("holdfast.members, id {}", member.id);
        if (bft.policy == Policy::dpos && member.weight != 1)
            diagnostics.invalid(who, "by dpos every weight is 1");
        if (U256(member.weight) * bft.stake_per_weight < bft.stake_min)
            diagnostics.invalid(who, "weight times stakePerWeight is below stakeMin");
    }
    const auto supply = genesis.supply();
    const auto whole = supply ? checked_add(*supply, genesis.founding_stake()) : std::nullopt;
    if (!whole || whole->bit_length() > stake_bits_max)
        diagnostics.invalid("holdfast.bft.stakePerWeight",
                            "balances and stakes together are too large to be shared");
}

}  // namespace

bool Genesis::is_boundary(Height height) const {
    return engine == EngineKind::bft && chain::is_boundary(height, bft.epoch_blocks);
}

bool Genesis::has_stakes() const {
    return engine == EngineKind::bft && bft.policy != Policy::poa;
}

U256 Genesis::founding_stake() const {
    // At most 2^40 units of weight, each below 2^111.
    return has_stakes() ? U256(members.total_weight()) * bft.stake_per_weight : U256{};
}

void check_bft(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    const BftParameters& bft = genesis.bft;
    if (genesis.engine != EngineKind::bft) {
        if (bft != BftParameters{})
            diagnostics.invalid("holdfast.bft.policy", "counts only if the engine is bft");
        return;
    }
    RangeCheck in_range{diagnostics, "holdfast.bft."};
    visit_bft(bft, in_range);
    if (!genesis.has_stakes()) return;
    visit_stakes(bft, in_range);
    // Stake must not be paid out while its owner can still be accused.
    if (bft.unbonding_epochs <= bft.evidence_epochs_max)
        diagnostics.invalid("holdfast.bft.unbondingEpochs", "is not above evidenceEpochsMax");
    if (!diagnostics.is_wrong("holdfast.bft") && !diagnostics.is_wrong("holdfast.members") &&
        !diagnostics.is_wrong("alloc"))
        check_founding_stakes(genesis, diagnostics);
}

void encode(ByteWriter& out, const BftParameters& bft) {
    out.u8(static_cast<uint8_t>(bft.policy));
    visit_bft(bft, GenesisEncoder{out});
    if (bft.policy != Policy::poa) visit_stakes(bft, GenesisEncoder{out});
}

void skip_bft(ByteReader& in) {
    const auto policy = static_cast<Policy>(in.u8());
    visit_bft(BftParameters{}, GenesisSkipper{in});
    if (policy != Policy::poa) visit_stakes(BftParameters{}, GenesisSkipper{in});
}

std::string_view to_string(Policy policy) {
    switch (policy) {
        case Policy::poa:
            return "poa";
        case Policy::pos:
            return "pos";
        case Policy::dpos:
            return "dpos";
    }
    return "";
}

std::optional<Policy> policy_from(std::string_view name) {
    for (const auto policy : {Policy::poa, Policy::pos, Policy::dpos})
        if (name == to_string(policy)) return policy;
    return std::nullopt;
}

// Proof of work in a genesis: the work for a block, the interval, and when a block is final.

namespace {

/// However long the chain, its rewards and the balances of genesis fit 256 bits together.
constexpr unsigned balances_bits_max = 255;

bool are_in_range(const PowParameters& pow, GenesisDiagnostics& diagnostics) {
    RangeCheck check{diagnostics, "holdfast.pow."};
    visit_pow(pow, check);
    return check.numbers_fit;
}

struct Decoder {
    ByteReader& in;
    void number(std::string_view, uint64_t& value, uint64_t, uint64_t) const { value = in.u64(); }
    void amount(std::string_view, U256& value, uint64_t, unsigned) const { in(value); }
};

}  // namespace

void check_pow(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    if (genesis.engine != EngineKind::pow) return;
    are_in_range(genesis.pow, diagnostics);
    if (genesis.timestamp == 0)
        diagnostics.warn("timestamp",
                         "is 0, so the schedule of blocks starts in 1970, and the difficulty stays "
                         "at hashesMin: give a new ledger the time of its start");
    const auto supply = genesis.supply();
    if (!supply || supply->bit_length() > balances_bits_max)
        diagnostics.invalid("holdfast.pow.blockReward",
                            "the balances of all accounts leave no room for rewards");
}

void encode(ByteWriter& out, const PowParameters& pow) {
    visit_pow(pow, GenesisEncoder{out});
}

PowParameters decode_pow(ByteReader& in) {
    PowParameters pow;
    visit_pow(pow, Decoder{in});
    GenesisDiagnostics diagnostics;
    if (!are_in_range(pow, diagnostics)) in.fail_with(codec_errc::bad_value);
    return pow;
}

}  // namespace holdfast::chain
