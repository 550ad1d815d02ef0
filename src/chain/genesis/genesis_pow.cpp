// Proof of work in a genesis: the work for a block, the interval, and when a block is final.
#include "chain/genesis/genesis_pow.h"

#include "chain/genesis/genesis_lists.h"

namespace holdfast::chain {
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
