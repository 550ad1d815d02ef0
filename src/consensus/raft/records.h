// What Raft writes into the journal, and how it reads a journal. Each step writes all its promises
// in one record, so a crash keeps all of them or none.
#pragma once

#include "consensus/raft/messages.h"

namespace holdfast::raft {

/// [Raft Fig. 2, persistent state], and what distinguishes this journal from a lost one.
struct HardState {
    Term term;
    NodeId vote;        ///< in `term`; 0: none yet
    uint64_t boot = 0;  ///< number of starts with this journal
    SenderId identity;  ///< the identity that it has used
    bool operator==(const HardState&) const = default;
};

struct Record {
    std::optional<HardState> hard_state;
    /// Everything up to here is in the ledger's store, and may be missing from the journal. It
    /// replaced any log that did not contain this very entry.
    std::optional<Checkpoint> start;
    Index first;  ///< of `entries`, which replace everything from there on
    std::vector<Entry> entries;
};

Buffer encode(const Record& record);
Result<Record> decode_record(ByteView bytes);

/// The content of a journal, combined with the ledger's store.
struct RestoredState {
    HardState hard_state;
    Log log;
    bool log_was_reset = false;  ///< the journal lacks the log's start: write it again
    consensus::Token last;       ///< 0 if the journal is empty
};

/// `applied` is the store's checkpoint. Errors: codec_errc, if the records do not fit together.
Result<RestoredState> restore_state(const Checkpoint& applied,
                                    const std::vector<consensus::JournalRecord>& records);

}  // namespace holdfast::raft
