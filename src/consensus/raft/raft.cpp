// Starts an engine: combines the ledger's store and the journal into one log.
#include "consensus/raft/raft.h"

#include "consensus/raft/core.h"

namespace holdfast::raft {

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out) {
    const Checkpoint applied = checkpoint_of(base);
    consensus::ThisNode self(config.self, config.incarnation, health, base.members);
    RestoredState restored{.hard_state = {}, .log = Log(applied), .log_was_reset = true};
    self.read_journal(
        records, health, restored, [&] { return restore_state(applied, records); }, decode_record);
    self.start(config.seed, config.election_timeout, now);
    auto core = std::make_unique<Core>(config, base, std::move(restored), std::move(self));
    core->begin(out);
    return core;
}

}  // namespace holdfast::raft
