// Applies the segments of a tail to its restored base. It executes each block, and checks each
// hash, certificate and recovery. So it trusts the place of the backup only about blocks without a
// certificate, and about those only as far as a member has signed the segments.
#pragma once

#include "ledger/ledger.h"
#include "node/backup/segment.h"

namespace holdfast::node {

/// Where a restored store ends.
enum class TailEnd : uint8_t {
    /// At the newest certified block; with proof of work, at the newest block, since all are final.
    certified,
    /// At the newest block that a member has executed and signed for. Only for a store that goes
    /// into a recovery: no quorum may know the last blocks.
    executed,
};

class TailReplay {
  public:
    /// `store` has the restored base of the tail with this name, and no node runs on it. `own_key`
    /// counts like a member's transport key: pass that of the node whose backup this is, if known.
    /// `store` and `workers` must outlive the result. Errors: those of ledger::Ledger::open.
    static Result<std::unique_ptr<TailReplay>> open(
        env::StateStore& store, const chain::Genesis& genesis, std::string name,
        std::optional<crypto::NodePublicKey> own_key = {}, Workers& workers = no_workers());

    /// The store's blocks so far count as signed for. Call it first, if they are what `finish` of
    /// another tail has left.
    void trust_head() { signed_upto_ = head(); }
    /// The number of the segment that `apply` expects.
    [[nodiscard]] uint64_t next_number() const { return applied_ + 1; }
    /// Takes a segment as `encode_segment` returned it. If the expected one does not exist but a
    /// later one does, pass that: the error then names the gap. After an error, the store has all
    /// blocks before the fault, and only `finish` may follow. Errors, each with the segment's
    /// number: errc::segment_damaged, segment_missing, segment_foreign and segment_too_new;
    /// ledger::errc::unknown_rules.
    Status apply(ByteView encoded);

    /// The store's newest block so far, with or without a certificate.
    [[nodiscard]] Height head() const;
    /// Rolls back the blocks after `end`, flushes the store, and returns its newest block. Call it
    /// last, also after an error. Errors: those of ledger::Ledger::open and roll_back.
    Result<BlockId> finish(TailEnd end);

  private:
    TailReplay(env::StateStore& store, const chain::Genesis& genesis, std::string name,
               std::optional<crypto::NodePublicKey> own_key, Workers& workers);
    Status open_ledger();
    [[nodiscard]] Status check_place(const Segment& segment) const;
    Status apply_contents(const SignedSegment& signed_segment);
    Status apply_block(const SyncBlock& block);
    Status apply_certificate(const chain::Certificate& certificate);
    Status apply_recovery(const chain::Recovery& recovery);
    [[nodiscard]] bool is_member_key(const crypto::NodePublicKey& key) const;

    env::StateStore& store_;
    chain::Genesis genesis_;
    Hash32 genesis_hash_;
    std::string name_;
    std::optional<crypto::NodePublicKey> own_key_;
    Workers& workers_;
    std::unique_ptr<ledger::Ledger> ledger_;
    std::shared_ptr<const crypto::KnownKeys> voting_keys_;
    uint64_t voting_keys_epoch_ = 0;
    uint64_t applied_ = 0;
    Hash32 last_segment_;
    /// A member has signed for the blocks up to here, last with this key.
    Height signed_upto_;
    std::optional<crypto::NodePublicKey> last_member_key_;
};

}  // namespace holdfast::node
