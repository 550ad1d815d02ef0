// What a node sends to a reader that trusts only the genesis, and must not miss a log. A proof of a
// receipt shows that a log exists. A run of blocks also shows that there are no others.
#pragma once

#include "chain/proofs/proof.h"

namespace holdfast::chain {

/// A header, with the signatures or the work that make it final.
struct FinalHeader {
    CertifiedHeader block;
    std::optional<WorkProof> work;
};

/// Leads a reader to the newest certified block.
struct HeadProof {
    Hash32 instance;  ///< of `head`
    /// All before `head`, from encode_recoveries. Empty if the reader has this instance.
    Bytes recoveries;
    std::vector<MemberChange> changes;  ///< the next ones that the reader lacks; perhaps not all
    FinalHeader head;
};

struct RunQuery {
    Height from, upto;
    std::optional<Bloom> wanted;  ///< null: only headers

    /// Whether the block is in the range, and its bloom has all wanted bits.
    [[nodiscard]] bool needs_content_of(const Header& header) const;
};

struct RunBlock {
    Header header;
    std::vector<Bytes> transactions, receipts;  ///< all of them, if the query needs them
};
/// Consecutive blocks from RunQuery::from on. They can end before `upto`, or continue to a block
/// with a certificate.
struct BlockRun {
    Hash32 instance;  ///< as in HeadProof
    std::vector<RunBlock> blocks;
    std::optional<FinalHeader> last;  ///< null: a later run proves these blocks
};

inline constexpr size_t run_blocks_max = 2048;
inline constexpr size_t head_changes_max = 1024;

void fields(auto& codec, Like<WorkProof> auto& it) {
    codec(it.payload);
    codec.list(it.checkpoints, proof_checkpoints_max,
               [&](auto& one) { codec.bytes(one, header_bytes_max); });
}
void fields(auto& codec, Like<FinalHeader> auto& it) {
    codec(it.block, it.work);
}
void fields(auto& codec, Like<HeadProof> auto& it) {
    codec(it.instance);
    codec.bytes(it.recoveries, proof_bytes_max);
    codec.list(it.changes, head_changes_max);
    codec(it.head);
}
void fields(auto& codec, Like<RunBlock> auto& it) {
    const auto item = [&](auto& one) {
        codec.bytes(one, proof_bytes_max);
        codec.expect([&] { return !one.empty(); });  // a trie has no empty values
    };
    codec(it.header);
    codec.list(it.transactions, payload_transactions_max, item);
    codec.list(it.receipts, payload_transactions_max, item);
}
void fields(auto& codec, Like<BlockRun> auto& it) {
    codec(it.instance);
    codec.list(it.blocks, run_blocks_max);
    codec(it.last);
}

/// Whether the operators' approval of a recovery covers this block. A certificate of it may be of
/// members that no certified change leads to, so no run ends there.
bool is_covered_by_recovery(const Recoveries& all, Height height);

}  // namespace holdfast::chain
