// The thread that uploads the tail of one base of the continuous backup. It reads snapshots of the
// store, and holds one segment at most, so a place that fails or hangs costs the node nothing.
#pragma once

#include <atomic>
#include <thread>

#include "app/backup/continuous_place.h"
#include "base/log.h"
#include "base/mutex.h"
#include "env/clock.h"
#include "env/state_store.h"

namespace holdfast::app {

/// What the threads of a continuous backup share. It does not change while they run.
struct BackupContext {
    const Config& config;
    const env::StateStore& store;
    const env::Clock& clock;
    Logger logger;
    crypto::NodeSeed transport_key;
    /// Called on these threads, when the place has confirmed more.
    std::function<void(const node::BackupReach&)> on_reach;
    std::optional<PartCipher> cipher = {};
};

/// Each call ends soon after `limits.is_stopping`, also in a folder that hangs.
Result<std::unique_ptr<storage::Objects>> open_backup_place(const Config& config,
                                                            storage::RequestLimits limits);

/// In the data folder. It names the place, and has the cursor unless the backup is damaged.
std::filesystem::path backup_cursor_file(const Config& config);
/// Whether the node has stored a base in this place.
bool has_used_backup_place(const Config& config);
/// Where the node's tail ended. Null: the node has not written to this place, or the backup or the
/// file is damaged. The node then takes a new base.
std::optional<node::TailCursor> read_backup_cursor(const Config& config);

class BackupTail {
  public:
    struct Progress {
        node::BackupReach reach;  ///< confirmed by the place
        uint64_t segments = 0, bytes = 0;
        std::optional<Instant> complete_at = {};  ///< when it last had everything; null: never
        std::optional<Error> failure = {};        ///< of the last upload
        std::optional<Error> damage = {};         ///< a restore may end before `reach`
        bool has_ended = false;
    };

    /// Begins to upload, also while the base is still being stored. `bytes`: of the tail so far.
    BackupTail(const BackupContext& context, node::TailCursor cursor, uint64_t bytes);

    // All these are thread-safe.

    /// The base is stored, and no other tail is current: this one saves its cursor at once and from
    /// then on, and reports its reach.
    void make_current();
    /// The place has lost a part of this tail or of its base. The tail stops reporting its reach,
    /// and drops its cursor, so that no restart continues it. It keeps uploading, because an older
    /// base may lead to it.
    void note_damage(Error damage);
    /// The tail uploads at once what the store has now, and ends.
    void finish() { is_finishing_ = true; }
    /// Interrupts an upload. `has_ended` follows within about a second.
    void stop() { thread_.request_stop(); }
    [[nodiscard]] Progress progress() const;

  private:
    /// Errors: only those that end this tail.
    Status run(const std::stop_token& stop);
    /// Returns whether something was due. Errors: the same.
    Result<bool> upload_next(storage::Objects& place);
    /// As put_segment. Errors: also errc::no_backup, if the base has disappeared.
    Result<std::optional<Bytes>> put(storage::Objects& place, const node::TailUpload& upload);
    void drop_pauses();
    void save_cursor() REQUIRES(cursor_mutex_);
    void publish();

    const BackupContext& context_;
    const node::TailOptions options_;
    std::atomic<bool> is_current_ = false, is_finishing_ = false;
    mutable Mutex mutex_;
    Progress progress_ GUARDED_BY(mutex_);
    Mutex cursor_mutex_;                                 ///< held while the file is written
    node::TailCursor cursor_ GUARDED_BY(cursor_mutex_);  ///< as of the newest upload

    // Only for the thread.
    Instant writer_since_;
    node::TailWriter writer_;
    uint64_t bytes_;
    std::optional<Error> failure_;
    bool acts_as_current_ = false;
    std::optional<node::BackupReach> reported_;
    Instant look_for_base_at_;
    std::jthread thread_;  ///< last: it ends before what it uses
};

}  // namespace holdfast::app
