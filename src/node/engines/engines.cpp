// Translates the parameters of a genesis for each engine, and restores it.
#include "node/engines/engines.h"

#include "consensus/bft/bft.h"
#include "consensus/paxos/paxos.h"
#include "consensus/pow/pow.h"
#include "consensus/raft/raft.h"
#include "private/engine/private_engine.h"

namespace holdfast::node {
namespace {

/// For an engine that tolerates only crashes.
template <class EngineConfig>
EngineConfig crash_fault_config(const chain::Parameters& parameters, const EngineOptions& options,
                                const RestoreArguments& arguments) {
    return {.self = options.self,
            .seed = options.seed,
            .incarnation = arguments.incarnation,
            .election_timeout = std::chrono::milliseconds(parameters.election_timeout_ms),
            .heartbeat = std::chrono::milliseconds(parameters.heartbeat_ms),
            .payload_bytes_max = parameters.payload_bytes_max};
}

raft::Config raft_config(const chain::Genesis& genesis, const EngineOptions& options,
                         const RestoreArguments& arguments) {
    auto config = crash_fault_config<raft::Config>(genesis.parameters, options, arguments);
    if (options.retained_bytes_max) config.log_bytes_retained = *options.retained_bytes_max;
    return config;
}

paxos::Config paxos_config(const chain::Genesis& genesis, const EngineOptions& options,
                           const RestoreArguments& arguments) {
    auto config = crash_fault_config<paxos::Config>(genesis.parameters, options, arguments);
    if (options.retained_bytes_max) config.retained_bytes_max = *options.retained_bytes_max;
    return config;
}

bft::Config bft_config(const chain::Genesis& genesis, const EngineOptions& options,
                       const RestoreArguments& arguments) {
    bft::Config config = bft::config_for(genesis);
    config.genesis = arguments.instance;
    config.self = options.self;
    config.voting_key = options.voting_key;
    config.other_voting_keys = options.other_voting_keys;
    config.seed = options.seed;
    config.incarnation = arguments.incarnation;
    if (options.retained_bytes_max)
        config.journal_bytes_max = config.candidates_bytes_max = *options.retained_bytes_max;
    return config;
}

pow::Config pow_config(const chain::Genesis& genesis, const EngineOptions& options) {
    pow::Config config = pow::config_for(genesis);
    config.self = options.self;
    config.mines = options.mines;
    if (options.retained_bytes_max) config.retained_bytes_max = *options.retained_bytes_max;
    return config;
}

}  // namespace

std::unique_ptr<consensus::Engine> restore_engine(const chain::Genesis& first,
                                                  const EngineOptions& options,
                                                  const RestoreArguments& it) {
    const chain::Genesis& genesis = it.genesis != nullptr ? *it.genesis : first;
    const auto with = [&it](auto restore, const auto& config) {
        return restore(config, it.base, it.records, it.health, it.now, it.effects);
    };
    switch (genesis.engine) {
        case chain::EngineKind::paxos:
            return with(paxos::restore, paxos_config(genesis, options, it));
        case chain::EngineKind::bft:
            return with(bft::restore, bft_config(genesis, options, it));
        case chain::EngineKind::pow:
            return with(pow::restore, pow_config(genesis, options));
        case chain::EngineKind::hosted:
            return private_engine::restore(
                {.self = options.self,
                 .empty_interval = std::chrono::milliseconds(genesis.parameters.empty_interval_ms)},
                it.base, it.now, it.effects);
        case chain::EngineKind::raft:
            break;
    }
    return with(raft::restore, raft_config(genesis, options, it));
}

consensus::Salvage salvage_for(const chain::Genesis& genesis, const Hash32& instance) {
    switch (genesis.engine) {
        case chain::EngineKind::raft:
            return raft::salvage;
        case chain::EngineKind::paxos:
            return paxos::salvage;
        case chain::EngineKind::bft:
        case chain::EngineKind::pow:
        case chain::EngineKind::hosted:
            break;
    }
    return bft::salvage_for(genesis, instance);
}

}  // namespace holdfast::node
