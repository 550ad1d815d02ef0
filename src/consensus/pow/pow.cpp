// Starts an engine: combines the ledger's store and the journal.
#include "consensus/pow/pow.h"

#include "base/check.h"
#include "consensus/pow/core.h"

namespace holdfast::pow {

Config config_for(const chain::Genesis& genesis) {
    const chain::PowParameters& pow = genesis.pow;
    // Pooled transactions wait for the next refresh, and a block's time is as old as its payload.
    constexpr uint64_t refreshes = 4;
    constexpr uint64_t refresh_ms_least = 50;
    constexpr uint64_t refresh_ms_most = 2'000;
    const uint64_t refresh_ms =
        std::clamp(pow.interval_ms / refreshes, refresh_ms_least, refresh_ms_most);
    Rules rules = rules_for(chain::genesis_hash(genesis), genesis.timestamp, pow);
    rules.payload_bytes_max = genesis.parameters.payload_bytes_max;
    return {.self = {}, .rules = rules, .refresh = std::chrono::milliseconds(refresh_ms)};
}

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out) {
    CHECK(problem_of(config.rules).empty(), "the genesis was checked when it was read");
    auto restored = restore_state(config.rules, base, records, config.headers_max);
    if (!restored)
        fatal(
            "the ledger's store holds marks that are none of this chain's: "
            "`holdfast init --rejoin --discard`");
    auto core = std::make_unique<Core>(config, std::move(*restored), health, now);
    core->begin(out);
    return core;
}

}  // namespace holdfast::pow
