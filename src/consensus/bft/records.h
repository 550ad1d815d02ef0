// What the engine writes into the journal, and how it reads a journal. Each step writes all its
// promises in one record, so a crash keeps all of them or none.
#pragma once

#include "consensus/bft/safety_rules.h"
#include "consensus/engine.h"

namespace holdfast::bft {

struct Record {
    /// In the first record of a journal, and of each part of it that may be the only one left.
    std::optional<uint64_t> incarnation;
    /// The last journal was lost, and it is not known yet what this node had signed.
    bool forgetful = false;
    /// Nothing more is signed at or below this.
    std::optional<EpochView> floor;
    /// Up to here, nothing is signed but what this record and those before it hold.
    std::optional<EpochView> closed;
    std::vector<SignedStatement> statements;
    /// What was proposed or voted for: a quorum's journals keep every payload that may be final.
    std::vector<Candidate> candidates;
    std::vector<Certificate> certificates;
    bool needs_certificates = false;  ///< not written: see Core::accept

    /// Is there anything that others would not send again?
    [[nodiscard]] bool is_binding() const {
        return incarnation || floor || !statements.empty() || !candidates.empty() ||
               needs_certificates;
    }
    /// Adds it, unless it is here already.
    void keep(const Candidate& candidate);
    void keep(const Certificate& certificate);
};

/// A journal takes no larger record.
inline constexpr size_t record_bytes_max = size_t{16} * 1024 * 1024;

/// Candidates have whole payloads, so a record may be too large for the journal. Then several
/// records share its content, and are written in this order. All but the last have only candidates
/// and certificates, so a crash between two of them does not change what this node may sign.
std::vector<Record> split(Record record);
Buffer encode(const Record& record);
Result<Record> decode_record(ByteView bytes);

/// The content of a journal.
struct RestoredState {
    std::optional<uint64_t> incarnation;
    bool forgetful = false;
    SafetyRules gate;
    std::vector<Candidate> candidates;
    std::vector<Certificate> certificates;
    consensus::Token last;  ///< 0 if the journal is empty
};

/// Errors: codec_errc, if the records cannot come from one honest node.
Result<RestoredState> restore_state(const std::vector<consensus::JournalRecord>& records);

}  // namespace holdfast::bft
