// Starts an engine: combines the ledger's store and the journal.
#include "consensus/paxos/paxos.h"

#include "consensus/paxos/core.h"

namespace holdfast::paxos {

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out) {
    const Checkpoint applied = checkpoint_of(base);
    consensus::ThisNode self(config.self, config.incarnation, health, base.members);
    RestoredState restored{
        .hard_state = {}, .slots = Slots(applied, config.alpha), .start_is_new = true};
    self.read_journal(
        records, health, restored, [&] { return restore_state(applied, records, config.alpha); },
        decode_record);
    self.start(config.seed, config.election_timeout, now);
    auto core = std::make_unique<Core>(config, base, std::move(restored), std::move(self));
    core->begin(out);
    return core;
}

}  // namespace holdfast::paxos
