// Finds out whether the limits of blocks cap the ledger, although this node could execute more.
#pragma once

#include "app/client/parameters_client.h"
#include "app/commands/doctor/doctor.h"

namespace holdfast::app {

/// Sums over the newest blocks.
struct BlockUse {
    uint64_t blocks = 0;
    uint64_t transactions = 0;
    uint64_t gas_declared = 0;  ///< a proposer counts this, since it does not execute them first
    uint64_t gas_used = 0;      ///< the base fee follows this
    uint64_t bytes = 0;
};

struct BlockFacts {
    BlockUse use;
    LedgerTerms terms;
    chain::EngineKind engine = chain::EngineKind::bft;
    chain::RuleSet rules;
    std::string endpoint;  ///< of this node, for the proposal
};

bool are_blocks_full(const BlockUse& use, const chain::ChainParams& terms);
/// `busy_percent`: see busiest_thread_percent.
Diagnosis diagnose_full_blocks(const BlockFacts& facts, std::optional<uint64_t> busy_percent);

/// Fills in `facts.use`. Null if blocks have space. Otherwise it watches the process for a second.
std::optional<Diagnosis> examine_blocks(RpcClient& client, BlockFacts facts, Height head, int pid);

}  // namespace holdfast::app
