// The continuous backup of a running node. Its thread resumes the tail or takes a base, replaces
// the base when that is due, checks the place, and deletes old months. Each tail has a thread of
// its own, so none of this delays new blocks. No failure here stops or delays the node.
#pragma once

#include "api/service/backend.h"
#include "app/node/backup_tail.h"
#include "base/retry.h"

namespace holdfast::app {

class BackupService {
  public:
    /// `node` supplies genesis and archived blocks. It must outlive this, like all in `context`.
    BackupService(BackupContext context, api::Backend& node);
    /// Interrupts all uploads.
    ~BackupService();
    BackupService(const BackupService&) = delete;
    BackupService& operator=(const BackupService&) = delete;

    /// Thread-safe, and never waits for the place.
    [[nodiscard]] node::BackupStatus status() const;
    /// Call it when the store no longer changes. It waits some seconds at most, until the place has
    /// the last blocks.
    void finish();

  private:
    [[nodiscard]] std::shared_ptr<BackupTail> current_tail() const;
    [[nodiscard]] bool has_live_tail() const;
    /// For the requests of this thread. Without a live tail, they get the time of `finish`.
    [[nodiscard]] bool is_interrupted() const;

    void run();
    /// Until the place has a base whose tail grows.
    Status begin();
    Status read_cipher();
    Result<ContinuousBackup> open_place(storage::Objects& place);
    Result<bool> resume(storage::Objects& place, const ContinuousBackup& found,
                        const node::TailCursor& cursor);
    Status take_base();
    Result<Bytes> fetch_old_blocks(Height height);
    void make_current(std::shared_ptr<BackupTail> tail, BackupBase base);

    /// While a tail grows.
    Status keep_up(const BackupTail::Progress& tail);
    Status remove_months(storage::Objects& place);
    /// Returns the outcome of a check, after it has passed any damage to the current tail.
    Status note_damage(Status checked);
    [[nodiscard]] bool lacks_archived_blocks() const;
    /// Logs changes, and keeps the error for `status`.
    void note(const Status& outcome, std::string& kept, std::string_view what) REQUIRES(mutex_);
    void log_tail_failure(const std::optional<Error>& failure);

    BackupContext context_;
    api::Backend& node_;
    std::atomic<bool> is_finishing_ = false, is_stopping_ = false, has_ended_ = false;
    std::atomic<bool> is_taking_base_ = false;
    mutable Mutex mutex_;
    std::shared_ptr<BackupTail> tail_ GUARDED_BY(mutex_);  ///< the current one; it may have ended
    std::string begin_error_ GUARDED_BY(mutex_), upkeep_error_ GUARDED_BY(mutex_);

    // Only for the thread.
    BackupBase base_;  ///< of `tail_`
    Retry base_retry_, upkeep_retry_;
    Instant base_at_, upkeep_at_;
    bool is_tail_failing_ = false;
    uint64_t checked_day_ = 0, pruned_day_ = 0;
    node::BackupReach replaced_reach_;  ///< of the tail before the current one
    LogGate log_gate_{1min, 10};
    std::thread thread_;
};

}  // namespace holdfast::app
