// Decides which segment of a tail is uploaded next, and knows how far the backup reaches. It reads
// the blocks from the store when they are due, and holds one segment at most. It does no I/O, and
// is not thread-safe. It needs nothing of the node but snapshots of its store.
//
// The caller takes a snapshot, copies it as the base, and gives the same one to `begin_tail`. The
// tail may be uploaded while the base is, so that pruning does not overtake it. Then, in a loop:
//
//   1. Call `next` with a new snapshot. Without an upload, wait for some 20 to 100 ms.
//   2. If the upload `is_new`, save `cursor()` durably. After a restart, continue from that.
//   3. Store the bytes under the tail's name and the upload's number, unless that object exists.
//   4. Report the outcome: `on_stored`, `on_exists` or `on_failed`.
//   5. If the base is stored too, pass `reach()` to Node::on_backed_up.
//
// To replace a base, run a second writer. When the second base is stored and its tail has caught
// up, let the first writer upload what it has held back, and drop it.
#pragma once

#include <functional>

#include "base/time.h"
#include "ledger/ledger_view.h"
#include "node/backup/segment.h"

namespace holdfast::node {

namespace errc {
/// This tail cannot continue, and the detail has the reason. What it has stored stays valid.
inline constexpr Errc needs_base{"backup.needs_base"};
/// The ledger's engine does not allow this setting.
inline constexpr Errc backup_unsupported{"backup.unsupported"};
}  // namespace errc

/// Refuses a private ledger, and `before_signing` where nothing is signed. Errors:
/// errc::backup_unsupported.
Status check_tail_supported(const chain::Genesis& genesis, bool before_signing);

/// The state of a tail after one of its segments.
struct TailPosition {
    uint64_t segments = 0;    ///< the number of that segment
    Hash32 last_segment;      ///< its `segment_hash`
    uint64_t recoveries = 0;  ///< so many of the ledger's are in the base or in the tail
    BackupReach reach;
    bool operator==(const TailPosition&) const = default;
};

/// All that a writer needs to continue: less than 3 kB, and no secret.
struct TailCursor {
    /// An upload that may have arrived, or may still arrive.
    struct Attempt {
        Hash32 digest;  ///< SHA-256 of the uploaded bytes
        TailPosition position;
        bool operator==(const Attempt&) const = default;
    };
    TailId tail;
    TailPosition stored;
    std::vector<Attempt> attempts;  ///< of the next segment: each restart can add one
    /// The name of the newest recovery that the base knows but has not reached; otherwise zero.
    Hash32 awaited = {};
    bool operator==(const TailCursor&) const = default;
};

/// The cursor of an empty tail, for a base that is copied from this very snapshot. The base ends at
/// LedgerView::settled, which may be block 0. `name` has `tail_name_bytes_max` at most. Null: the
/// node is installing a peer's snapshot, so try again later.
std::optional<TailCursor> begin_tail(const ledger::LedgerView& base, std::string name);

/// With a version and a checksum.
Bytes encode_cursor(const TailCursor& cursor);
/// Errors: errc::needs_base.
Result<TailCursor> decode_cursor(ByteView encoded);

struct TailOptions {
    /// From the start of one segment to the next, unless the first was full.
    Duration interval = std::chrono::seconds(1);
    /// The same if the next one would have only empty blocks, or their certificates.
    Duration empty_interval = std::chrono::minutes(1);
    /// Attestations wait for the backup: so no block waits for more than a fifth of `interval`.
    bool before_signing = false;
    /// Turns an encoded segment into the bytes to upload. Null: they are the same.
    std::function<Bytes(ByteView segment)> encrypt = nullptr;
};

struct TailUpload {
    uint64_t number = 0;
    Buffer bytes;
    bool is_new = false;  ///< false: it repeats the last one, with the same bytes
};

class TailWriter {
  public:
    TailWriter(TailCursor cursor, const crypto::NodeKey& transport_key, TailOptions options,
               Instant now);

    /// Null: nothing is due. Until an upload is stored, it is returned again, after a pause that
    /// grows from 0.1 to 5 seconds if it has failed. With proof of work, only final blocks are
    /// copied. Errors: errc::needs_base, if the store lacks the next block, or has another history.
    Result<std::optional<TailUpload>> next(const ledger::LedgerView& reader, Instant now);

    /// The place has confirmed the upload.
    void on_stored();
    /// The object was there already, and has these bytes. That is no error if they are from an
    /// earlier attempt. Errors: errc::needs_base, if another node has written them.
    Status on_exists(ByteView bytes);
    /// The outcome is an error, or unknown. That includes an object that exists but cannot be read.
    void on_failed(Instant now);

    [[nodiscard]] const TailCursor& cursor() const { return cursor_; }
    /// What the place has confirmed.
    [[nodiscard]] const BackupReach& reach() const { return cursor_.stored.reach; }
    /// The time since the backup last had everything, apart from empty blocks that are not due yet.
    /// It counts from this writer's creation at most.
    [[nodiscard]] Duration lag(Instant now) const { return now - complete_at_; }

  private:
    /// The segment that waits for its confirmation.
    struct Pending {
        Buffer bytes;
        Instant read_at;
        bool is_all = false;  ///< the store had nothing more then
    };
    void confirm(TailPosition position);

    TailCursor cursor_;
    crypto::NodeKey key_;
    TailOptions options_;
    std::optional<Pending> pending_;
    std::optional<Instant> paced_from_;  ///< null: the next segment need not wait
    Instant complete_at_;
    Instant retry_at_;
    Duration retry_pause_{};
};

}  // namespace holdfast::node
