// Byzantine agreement as an engine: weighted Simplex [Simplex]. README.md lists the rules R1 to
// R11. Read README.md, bft.h, safety_rules.h, slot.h, core.h, in this order.
#pragma once

#include <memory>

#include "chain/genesis/genesis.h"
#include "consensus/engine.h"
#include "consensus/salvage.h"
#include "crypto/voting_key.h"

namespace holdfast::bft {

struct Config {
    NodeId self;
    crypto::VotingKey voting_key{crypto::NodeSeed{}};  ///< signs statements
    /// Its former or future keys: the members of an epoch may know another one.
    std::vector<crypto::VotingKey> other_voting_keys = {};
    Hash32 genesis;            ///< of the ledger: every signature names it
    uint64_t seed = 0;         ///< another one for each start: it numbers inquiries
    uint64_t incarnation = 0;  ///< of this node's journal, from its birth record
    /// How long a message may take on a healthy network. Safety does not depend on it.
    Duration delta{150'000};
    /// How long an idle leader may wait for something to propose.
    Duration empty_interval{1'000'000};
    /// The block at each multiple of this closes an epoch: after it, the next members vote.
    uint64_t epoch_blocks = 256;
    Height first_block;  ///< the founding block: the first epoch begins after it, and may be short
    bool proposes_early = true;  ///< before the parent is notarized: README.md
    /// Off where a lost turn costs money: then only a member that would miss it anyway is skipped.
    bool skips_slow_leaders = true;
    size_t payload_bytes_max = 1'000'000;
    size_t unfinal_blocks_max = 16;         ///< notarized but not final: then only fillers follow
    size_t journal_bytes_max = 8 << 20;     ///< written before old records may be dropped
    size_t candidates_bytes_max = 8 << 20;  ///< of delivered payloads, kept for slower peers
};

/// The parameters from genesis. The caller adds keys, seeds and incarnation.
Config config_for(const chain::Genesis& genesis);

/// The only constructor, also after a crash. `base.checkpoint` must be of `base.applied`, as
/// delivered or synced.
std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out);

/// As consensus::Salvage. Of `config`, it uses only what the ledger determines.
Result<std::vector<consensus::Ordered>> salvage(const Config& config, const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap);
/// The same for one ledger; its votes name `instance`.
consensus::Salvage salvage_for(const chain::Genesis& genesis, const Hash32& instance);

}  // namespace holdfast::bft
