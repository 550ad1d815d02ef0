// The content of the journal: blocks, before they are sent or delivered to the ledger, and what is
// final. A record promises nothing and proves itself. So any part of a damaged journal is useful,
// and a lost one costs only downloads.
#pragma once

#include "consensus/engine.h"
#include "consensus/pow/tree.h"

namespace holdfast::pow {

struct Record {
    Hash32 final;  ///< the newest final block, as known when this was written
    std::optional<Header> header;
    Buffer payload;  ///< of that header's block
};

Buffer encode(const Record& record);
/// Errors: codec_errc. The header is sealed, and the payload matches it.
Result<Record> decode_record(ByteView bytes);

/// What the ledger's store knows, alone or combined with the journal.
struct RestoredState {
    Tree tree;
    Hash32 applied;         ///< the ledger's newest block
    consensus::Token last;  ///< 0 if the journal is empty, or was not used
};

/// The store's chain as a tree, starting at the oldest checkpoint or at genesis. All its blocks
/// count as good. Null if the checkpoints are of another chain, or do not follow each other: then
/// no block can follow them.
std::optional<RestoredState> restore_from_store(const Rules& rules, Height applied,
                                                const Bytes& checkpoint,
                                                const std::vector<Bytes>& earlier,
                                                size_t headers_max);

/// Null as above.
std::optional<RestoredState> restore_state(const Rules& rules, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           size_t headers_max);

}  // namespace holdfast::pow
