// Drives a node::TailWriter, in the steps that its header gives.
#include "app/node/backup_tail.h"

#include <algorithm>

#include <pthread.h>

#include "app/node/abandonable_objects.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr Duration store_poll_interval = 20ms;
/// The writer repeats a failed upload itself, and sooner than a bucket's client would.
constexpr std::chrono::seconds segment_stall_timeout = 5s;
/// A folder is looked at before each upload, because its disk can be unmounted.
constexpr Duration bucket_look_interval = 1min;
constexpr size_t cursor_file_bytes_max = 64 << 10;

std::filesystem::path cursor_file(const Config& config) {
    return config.path(config.data) / "backup-cursor";
}

/// A cursor is valid only for its place, so the file begins with that.
std::string cursor_heading(const Config& config) {
    return config.backup.to + '\n';
}

node::TailOptions tail_options(const BackupContext& context) {
    node::TailOptions options{.before_signing = context.config.backup.before_signing};
    // A node that keeps few blocks must copy them before it deletes them. A busy ledger makes less
    // than one in a millisecond, and an idle one less than ten in a second.
    if (const uint64_t kept = context.config.store.blocks_kept; kept != 0) {
        const Duration kept_for = static_cast<int>(std::min<uint64_t>(kept, 1000)) * 1ms;
        options.interval = std::min(options.interval, kept_for);
        options.empty_interval = std::min(options.empty_interval, 100 * kept_for);
    }
    if (context.cipher)
        options.encrypt = [&context](ByteView segment) { return context.cipher->encrypt(segment); };
    return options;
}

}  // namespace

Result<std::unique_ptr<storage::Objects>> open_backup_place(const Config& config,
                                                            storage::RequestLimits limits) {
    if (storage::is_bucket(config.backup.to))
        return storage::open_objects(config.backup.to, std::move(limits));
    return abandonable(TRY(storage::open_objects(config.backup_place())),
                       std::move(limits.is_stopping));
}

std::optional<node::TailCursor> read_backup_cursor(const Config& config) {
    const auto bytes = storage::read_file(cursor_file(config), cursor_file_bytes_max);
    const std::string heading = cursor_heading(config);
    if (!bytes || !text_of(*bytes).starts_with(heading)) return std::nullopt;
    auto cursor = node::decode_cursor(ByteView(*bytes).subspan(heading.size()));
    return cursor ? std::optional(std::move(*cursor)) : std::nullopt;
}

BackupTail::BackupTail(const BackupContext& context, node::TailCursor cursor, uint64_t bytes)
    : context_(context),
      options_(tail_options(context)),
      progress_{.reach = cursor.stored.reach, .bytes = bytes},
      cursor_(cursor),
      writer_since_(context.clock.now()),
      writer_(std::move(cursor), crypto::NodeKey(context.transport_key), options_, writer_since_),
      bytes_(bytes) {
    thread_ = std::jthread([this](const std::stop_token& stop) {
        const Status outcome = run(stop);
        const MutexLock lock(mutex_);
        if (!outcome) progress_.failure = outcome.error();
        progress_.has_ended = true;
    });
    ::pthread_setname_np(thread_.native_handle(), "backup tail");
}

void BackupTail::make_current() {
    const MutexLock lock(cursor_mutex_);
    save_cursor();
    is_current_ = true;
}

// Without the file, the next start only takes a new base. So a failure stops no upload.
void BackupTail::save_cursor() {
    Bytes bytes = to_bytes(view_of(cursor_heading(context_.config)));
    append(bytes, node::encode_cursor(cursor_));
    std::ignore = storage::write_file(cursor_file(context_.config), bytes, 0644);
}

BackupTail::Progress BackupTail::progress() const {
    const MutexLock lock(mutex_);
    return progress_;
}

Status BackupTail::run(const std::stop_token& stop) {
    const auto is_stopping = [stop] { return stop.stop_requested(); };
    const auto place = TRY(open_backup_place(
        context_.config,
        {.attempts = 1, .stall_timeout = segment_stall_timeout, .is_stopping = is_stopping}));
    for (bool is_last_round = false; !is_stopping();) {
        // In this order, since a tail is made current before it is finished.
        const bool is_finishing = is_finishing_, is_current = is_current_;
        if (is_finishing != is_last_round || is_current != acts_as_current_) drop_pauses();
        is_last_round = is_finishing;
        acts_as_current_ = is_current;
        const bool was_due = TRY(upload_next(*place));
        publish();
        if (is_last_round && (!was_due || failure_)) break;
        if (!was_due) std::this_thread::sleep_for(store_poll_interval);
    }
    return {};
}

// A new writer begins without a pause. Its cursor remembers an upload with an unknown outcome.
void BackupTail::drop_pauses() {
    writer_since_ = context_.clock.now();
    writer_ = node::TailWriter(writer_.cursor(), crypto::NodeKey(context_.transport_key), options_,
                               writer_since_);
}

Result<bool> BackupTail::upload_next(storage::Objects& place) {
    const auto upload =
        TRY(writer_.next(ledger::LedgerView(context_.store.snapshot()), context_.clock.now()));
    if (!upload) return false;
    if (upload->is_new) {
        const MutexLock lock(cursor_mutex_);
        cursor_ = writer_.cursor();
        if (is_current_) save_cursor();
    }

    const auto existing = put(place, *upload);
    if (!existing) {
        if (existing.error().code == errc::no_backup) return std::unexpected(existing.error());
        failure_ = existing.error();
        look_for_base_at_ = {};
        writer_.on_failed(context_.clock.now());
        return true;
    }
    if (*existing)
        TRY(writer_.on_exists(**existing));
    else
        writer_.on_stored();
    bytes_ += upload->bytes->size();
    failure_.reset();
    return true;
}

Result<std::optional<Bytes>> BackupTail::put(storage::Objects& place,
                                             const node::TailUpload& upload) {
    // A place that was emptied would accept segments that no restore can use.
    if (acts_as_current_ && context_.clock.now() >= look_for_base_at_) {
        if (!TRY(names_tail(place, writer_.cursor().tail.name)))
            return fail(errc::no_backup, "the place has lost the list of its bases");
        if (storage::is_bucket(context_.config.backup.to))
            look_for_base_at_ = context_.clock.now() + bucket_look_interval;
    }
    return put_segment(place, writer_.cursor(), upload, bytes_, context_.clock.wall_millis(),
                       context_.cipher.has_value());
}

void BackupTail::publish() {
    const Instant now = context_.clock.now(), complete_at = now - writer_.lag(now);
    {
        const MutexLock lock(mutex_);
        progress_.reach = writer_.reach();
        progress_.bytes = bytes_;
        progress_.failure = failure_;
        // A writer does not know how old its first backlog is.
        if (complete_at > writer_since_) progress_.complete_at = complete_at;
    }
    if (acts_as_current_ && std::exchange(reported_, writer_.reach()) != writer_.reach())
        context_.on_reach(writer_.reach());
}

}  // namespace holdfast::app
