// Joins the copies that have survived a loss into one history, in memory. All participants that
// have the same certified blocks and the same copies get the same history. It has, in this order,
// the certified blocks, the blocks that any participant has executed, and the proposals in the
// journals.
#pragma once

#include <map>

#include "chain/genesis/genesis.h"
#include "env/overlay_store.h"
#include "node/recover/report.h"

namespace holdfast::node {

/// What one participant has beyond the certified blocks.
struct SurvivingCopy {
    NodeId owner;
    std::vector<SyncBlock> executed = {};  ///< consecutive; the first may be certified by now
    std::vector<consensus::JournalRecords> journals = {};
    std::optional<ResumePoint> resume = {}, resume_by_observer = {};
};

struct MergedCopies {
    /// The store with the history. It is valid only as long as the real store does not change.
    std::unique_ptr<env::OverlayStore> store;
    /// Blocks up to here were executed, or are proven to be final. No plan may lack them.
    Height sure;
    /// The copies that contradict another one, each with the cause. The history is then of no use.
    std::map<NodeId, std::string> conflicts;
    /// Why a journal, which may have later blocks, does not continue the history; empty: all do.
    std::string gap;
};

/// What limits a dishonest member. Engines that have none ignore it.
struct MergeLimits {
    /// Blocks that few members claim to have executed may replace other proposals in the journals.
    bool accepts_loss = false;
    /// No honest member has voted for a later time, and the ledger's time could never return.
    WallMillis time_max_ms = UINT64_MAX;
};

/// `copies` are by ascending owner. Errors: those of Ledger::open, ledger::errc::unknown_rules.
Result<MergedCopies> merge_copies(const env::StateView& store, const chain::Genesis& genesis,
                                  std::span<const SurvivingCopy> copies, MergeLimits limits = {});

/// The hashes of the transactions in these copies that neither `history` has, nor a proposal that
/// it has executed. `history` comes from `merge_copies`, and `store` is the one below it.
std::vector<Hash32> dropped_transactions(const env::StateView& history, const env::StateView& store,
                                         const chain::Genesis& genesis,
                                         std::span<const SurvivingCopy> copies);

/// The newest block of the store from which the engine can resume. Null if it was deleted.
std::optional<ResumePoint> newest_resume_point(const env::StateView& store,
                                               const chain::Genesis& genesis);

}  // namespace holdfast::node
