// The log that would win an election has every entry that any of these journals helped to commit.
// [Raft §5.4.1]
#include <fmt/format.h>

#include "consensus/raft/raft.h"
#include "consensus/raft/records.h"

namespace holdfast::raft {

Result<std::vector<consensus::Ordered>> salvage(const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap) {
    const Checkpoint applied = checkpoint_of(base);
    Log best(applied);
    for (const consensus::JournalRecords& records : journals) {
        auto restored = restore_state(applied, records);
        // After a lost disk, or long after a snapshot: the entries between are in no journal.
        const bool is_far = restored && restored->log.start().index > applied.index;
        if ((!restored || is_far) && gap == consensus::GapPolicy::accept) continue;
        if (!restored) return fail(consensus::errc::salvage_gap, describe(restored.error()));
        if (is_far)
            return fail(consensus::errc::salvage_gap, fmt::format("a journal begins after entry {}",
                                                                  restored->log.start().index));
        if (restored->log.last() > best.last()) best = std::move(restored->log);
    }
    std::vector<consensus::Ordered> ordered;
    for (Index index = applied.index.next(); index <= best.last_index(); ++index) {
        const Entry& entry = best.at(index);
        if (entry.kind != EntryKind::payload) continue;
        ordered.push_back(
            {.payload = entry.data,
             .origin = {
                 .proposer = entry.proposer, .epoch = entry.epoch, .view = entry.term.value}});
    }
    return ordered;
}

}  // namespace holdfast::raft
