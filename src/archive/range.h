// Blocks that leave the store together, as one byte string that depends on them alone: for each its
// header, transactions with their senders, and receipts, as records of the store
// (ledger/history/block_records.h). Checkpoints and certificates differ between nodes and are not
// included.
#pragma once

#include <map>
#include <optional>

#include "archive/manifest.h"
#include "chain/proofs/sealed_range.h"
#include "ledger/history/block_records.h"

namespace holdfast::archive {

/// Collects blocks until they are enough for a range.
class RangeBuilder {
  public:
    RangeBuilder(uint64_t number, Height from, size_t bytes_wanted)
        : number_(number), from_(from), next_(from), bytes_wanted_(bytes_wanted) {}

    /// Adds the reader's blocks up to `upto`. False: a block is missing.
    bool add(const ledger::LedgerView& reader, Height upto);
    [[nodiscard]] bool is_full() const { return bytes_.size() >= bytes_wanted_; }

    [[nodiscard]] uint64_t number() const { return number_; }
    [[nodiscard]] Height from() const { return from_; }
    [[nodiscard]] Height upto() const { return next_.previous(); }
    [[nodiscard]] const Bytes& bytes() const { return bytes_; }

  private:
    uint64_t number_;
    Height from_, next_;
    size_t bytes_wanted_;
    Bytes bytes_;
};

/// The same for a range with known bounds. Null: a block is missing.
std::optional<Bytes> read_range(const ledger::LedgerView& reader, Height from, Height upto);

/// The blocks that end with `upto`, as many as fit into `bytes_max`, but at least one. Empty: it is
/// missing.
Bytes read_backwards(const ledger::LedgerView& reader, Height upto, size_t bytes_max);

struct EncodedRange {
    Manifest manifest;
    std::vector<Bytes> pieces;
};
EncodedRange cut_range(uint64_t number, Height from, Height upto, ByteView bytes, const Code& code);

/// The same for a range in the ledger whose manifest is not known here: it was cut for the members
/// of some block between its last one and `seen_at`. Null: a block is missing, or no set fits.
std::optional<EncodedRange> cut_as_sealed(const ledger::LedgerView& reader,
                                          const chain::SealedRange& sealed, Height seen_at,
                                          chain::EngineKind engine);

/// By height, without gaps. Null: it is no range.
std::optional<std::map<Height, ledger::BlockRecords>> decode_range(ByteView bytes);

}  // namespace holdfast::archive
