// What an acceptor writes into the journal, and how it reads a journal. A step writes one record,
// or several if its values are too large for one. Nothing that depends on them is sent before the
// last.
#pragma once

#include "consensus/paxos/messages.h"

namespace holdfast::paxos {

/// [PMS §2.5]: the highest ballot ever answered; and what sets this journal apart from a lost one.
struct HardState {
    Ballot ballot;
    uint64_t boot = 0;  ///< number of starts with this journal
    SenderId identity;  ///< the identity that it has used
    bool operator==(const HardState&) const = default;
};

struct Record {
    std::optional<HardState> hard_state;
    /// Everything up to here is chosen, and may be missing from the journal.
    std::optional<Checkpoint> start;
    /// The start came from the ledger: values up to there in older records were accepted, but may
    /// not be the chosen ones.
    bool leaps = false;
    /// The values in this journal up to here are the chosen ones.
    Slot chosen;
    std::vector<Acceptance> accepted;
};

/// A journal takes no larger record.
inline constexpr size_t record_bytes_max = size_t{16} << 20;

/// A new leader proposes all values that it found at once. Their slots must ascend. The parts hold
/// together what `record` holds, and are written in this order. Each is what a smaller step would
/// have written, so a crash may keep only the first ones.
std::vector<Record> split(Record record, size_t values_bytes_max);
Buffer encode(const Record& record);
Result<Record> decode_record(ByteView bytes);

/// The content of a journal, combined with the ledger's store.
struct RestoredState {
    HardState hard_state;
    Slots slots;
    bool start_is_new = false;  ///< the journal lacks the start: write it again
    consensus::Token last;      ///< 0 if the journal is empty
};

/// `applied` is the store's checkpoint. Errors: codec_errc, if the records do not fit together.
Result<RestoredState> restore_state(const Checkpoint& applied,
                                    const std::vector<consensus::JournalRecord>& records,
                                    size_t alpha);

}  // namespace holdfast::paxos
