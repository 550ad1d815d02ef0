// Nothing in the place is ever replaced: whenever the saved tail does not fit the place or the
// store, the node takes a new base, which gets a new tail. So restarts, restores, recoveries and a
// second copy of the node need no cases of their own.
#include "app/node/backup_service.h"

#include <future>

#include <pthread.h>

#include "app/config/keys.h"
#include "ledger/state/meta.h"
#include "ledger/state/recent_past.h"
#include "ledger/state/store_layout.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

constexpr Duration backup_poll_interval = 20ms;
/// A second copy of a member notices the first within this time, and stops before it writes.
constexpr Duration twin_wait = 1s;
constexpr Duration finish_wait_max = 5s;
/// A failed upload is repeated at once. It is an error only if the lag has grown beyond this.
constexpr Duration usual_lag_max = 2s;
constexpr Duration base_pause_max = 1min;
constexpr size_t base_piece_bytes = 1 << 20;
constexpr WallMillis day_ms = WallMillis{24} * 60 * 60 * 1000;

/// Returns whether the condition holds.
bool wait_until(const env::Clock& clock, Instant deadline, const std::function<bool()>& condition) {
    for (; !condition(); std::this_thread::sleep_for(backup_poll_interval))
        if (clock.now() >= deadline) return false;
    return true;
}

bool shows_damage(const Error& error) {
    return is_bad_segment(error) || error.code == errc::backup_damaged ||
           error.code == errc::no_backup;
}

}  // namespace

BackupService::BackupService(BackupContext context, api::Backend& node)
    : context_(std::move(context)),
      node_(node),
      base_retry_({.first = 250ms, .cap = base_pause_max}, random_number()),
      upkeep_retry_({.first = 2s, .cap = 10min}, random_number()) {
    thread_ = std::thread([this] {
        run();
        has_ended_ = true;
    });
    ::pthread_setname_np(thread_.native_handle(), "backup");
}

BackupService::~BackupService() {
    is_stopping_ = true;
    thread_.join();
}

std::shared_ptr<BackupTail> BackupService::current_tail() const {
    const MutexLock lock(mutex_);
    return tail_;
}

bool BackupService::has_live_tail() const {
    const MutexLock lock(mutex_);
    return tail_ && !tail_->progress().has_ended;
}

bool BackupService::is_interrupted() const {
    return is_stopping_ || (is_finishing_ && has_live_tail());
}

node::BackupStatus BackupService::status() const {
    const MutexLock lock(mutex_);
    node::BackupStatus status{.lag = {},
                              .upto = {},
                              .is_taking_base = is_taking_base_,
                              .before_signing = context_.config.backup.before_signing,
                              .error = begin_error_,
                              .upkeep_error = upkeep_error_};
    if (!tail_) return status;
    const BackupTail::Progress tail = tail_->progress();
    if (tail.damage) {
        if (status.error.empty())
            status.error = "the backup is damaged, and needs a new base: " + describe(*tail.damage);
        return status;
    }
    status.upto = tail.reach.certified.height;
    if (tail.complete_at) status.lag = context_.clock.now() - *tail.complete_at;
    if (status.error.empty() && tail.failure && status.lag.value_or(usual_lag_max) >= usual_lag_max)
        status.error = describe(*tail.failure);
    return status;
}

void BackupService::finish() {
    const Instant deadline = context_.clock.now() + finish_wait_max;
    is_finishing_ = true;
    wait_until(context_.clock, deadline, [this] { return has_ended_.load(); });
    const auto tail = current_tail();
    if (tail) tail->finish();
    const auto has_ended = [&] { return tail->progress().has_ended; };
    if (tail && wait_until(context_.clock, deadline, has_ended) && !tail->progress().failure &&
        !tail->progress().damage)
        return context_.logger.info("backup", "{} has the ledger up to block {}",
                                    context_.config.backup_place(),
                                    tail->progress().reach.certified.height);
    context_.logger.warn("backup", "{} may lack the last blocks, until the node starts again",
                         context_.config.backup_place());
}

void BackupService::run() {
    const env::Clock& clock = context_.clock;
    const auto is_ending = [this] { return is_stopping_ || is_finishing_; };
    wait_until(clock, clock.now() + twin_wait, is_ending);
    Retry begin_retry({.first = 200ms, .cap = 5s}, random_number());
    while (!is_interrupted()) {
        Duration pause = 5 * backup_poll_interval;
        if (!has_live_tail()) {
            const Status begun = begin();
            if (!begun && is_ending()) return;
            if (begun)
                begin_retry.reset();
            else
                pause = begin_retry.next();
            const MutexLock lock(mutex_);
            note(begun, begin_error_, "new blocks do not reach the backup");
        } else if (const auto tail = current_tail()->progress();
                   tail.failure || clock.now() < upkeep_at_) {
            log_tail_failure(tail.failure);
        } else {
            log_tail_failure({});
            const Status kept = keep_up(tail);
            if (is_interrupted() || !has_live_tail()) continue;
            if (kept)
                upkeep_retry_.reset();
            else
                upkeep_at_ = clock.now() + upkeep_retry_.next();
            const MutexLock lock(mutex_);
            note(kept, upkeep_error_, "the upkeep of the backup failed");
        }
        wait_until(clock, clock.now() + pause, is_ending);
    }
}

void BackupService::note(const Status& outcome, std::string& kept, std::string_view what) {
    const std::string now = outcome ? "" : describe(outcome.error());
    if (std::exchange(kept, now) != now && !outcome && log_gate_.pass(context_.clock.now()))
        context_.logger.warn("backup", "{}: {}", what, now);
}

void BackupService::log_tail_failure(const std::optional<Error>& failure) {
    const bool was_failing = std::exchange(is_tail_failing_, failure.has_value());
    if (was_failing == is_tail_failing_ || !log_gate_.pass(context_.clock.now())) return;
    if (failure)
        context_.logger.warn("backup", "new blocks do not reach the backup: {}",
                             describe(*failure));
    else
        context_.logger.info("backup", "new blocks reach the backup again");
}

Status BackupService::begin() {
    const env::Clock& clock = context_.clock;
    TRY(read_cipher());
    const auto cursor = read_backup_cursor(context_.config);
    const auto place = TRY(open_backup_place(
        context_.config,
        {.attempts = 1, .stall_timeout = 5s, .is_stopping = [this] { return is_interrupted(); }}));
    const ContinuousBackup found = TRY(open_place(*place));

    // A tail that has ended could not continue, unless only its place was away.
    const auto ended = current_tail();
    const auto why = ended ? ended->progress().failure : std::nullopt;
    const bool may_resume = !why || why->code != node::errc::needs_base;
    if (cursor && may_resume && TRY(resume(*place, found, *cursor))) return {};

    // Bases are expensive, so a cause that keeps coming back gets ever longer pauses.
    if (clock.now() > base_at_ + 2 * base_pause_max) base_retry_.reset();
    wait_until(clock, base_at_, [this] { return is_stopping_ || is_finishing_; });
    if (why && log_gate_.pass(clock.now()))
        context_.logger.warn("backup", "the backup needs a new base: {}", why->detail);
    {
        const MutexLock lock(mutex_);
        begin_error_.clear();
    }
    const Status taken = take_base();
    base_at_ = clock.now() + base_retry_.next();
    return taken;
}

// Before the first tail, which is the first to read it.
Status BackupService::read_cipher() {
    const Config& config = context_.config;
    if (config.backup.recipients.empty() || context_.cipher) return {};
    age::Recipients recipients;
    for (const std::string& one : config.backup.recipients)
        recipients.push_back(TRY(age::parse_recipient(one)));
    const Hash32 secret = TRY(label_secret_in(config.path(config.data) / "backup.key"));
    context_.cipher.emplace(std::move(recipients), secret);
    return {};
}

Result<ContinuousBackup> BackupService::open_place(storage::Objects& place) {
    const Config& config = context_.config;
    const WallMillis now_ms = context_.clock.wall_millis();
    // A new backup would end up on the disk below the mount point.
    if (!storage::is_bucket(config.backup.to) && has_used_backup_place(config) &&
        !TRY(find_continuous(place, now_ms)))
        return fail(errc::no_backup,
                    fmt::format("the backup in {} has disappeared: mount its disk. To begin a new "
                                "backup there instead, delete {}",
                                config.backup_place(), backup_cursor_file(config).string()));
    auto found = TRY(open_continuous(place, node_.genesis_hash(), NodeId(config.id), now_ms));
    TRY(check_encryption(place, found, context_.cipher.has_value(), now_ms));
    return found;
}

Result<bool> BackupService::resume(storage::Objects& place, const ContinuousBackup& found,
                                   const node::TailCursor& cursor) {
    const BackupBase* base = find_base(found, cursor.tail.name);
    if (base == nullptr || !TRY(names_tail(place, cursor.tail.name))) return false;
    // One identity must open a base and its whole tail.
    if (context_.cipher && base->backup.encrypted->key != context_.cipher->key_name()) return false;
    uint64_t bytes = 0;
    if (cursor.stored.segments != 0) {
        const auto last = get_segment(place, tail_folder_of(*base), cursor.stored.segments);
        if (!last && is_bad_segment(last.error())) return false;
        bytes = TRY(last).label.tail_bytes;
    }
    context_.logger.info("backup", "{} has the ledger up to block {}, and gets all later blocks",
                         context_.config.backup_place(), cursor.stored.reach.certified.height);
    make_current(std::make_shared<BackupTail>(context_, cursor, bytes), *base);
    return true;
}

Status BackupService::take_base() {
    const env::Clock& clock = context_.clock;
    const auto place = TRY(
        open_backup_place(context_.config, {.is_stopping = [this] { return is_interrupted(); }}));
    TRY(open_place(*place));  // it may have changed since the last tail began
    BackupOrigin origin;
    origin.genesis = TRY(node_.whole_genesis());
    origin.config = context_.config;
    const WallMillis now_ms = clock.wall_millis();
    std::shared_ptr<const env::StateView> view = context_.store.snapshot();
    const auto cursor = node::begin_tail(ledger::LedgerView(view), new_tail_name(now_ms));
    if (!cursor) return fail(node::errc::needs_base, "the node is installing a peer's snapshot");
    origin.next = [&view, at = Bytes()]() mutable -> Result<std::optional<Bytes>> {
        if (!view) return std::optional<Bytes>();
        Bytes piece =
            storage::read_records(*ledger::without_recent_past(view), at, base_piece_bytes);
        if (at.empty()) view.reset();
        return std::optional(std::move(piece));
    };
    origin.old_blocks = [this](Height height) { return fetch_old_blocks(height); };

    auto tail = std::make_shared<BackupTail>(context_, *cursor, 0);
    is_taking_base_ = true;
    auto base =
        add_base(*place, *cursor, origin, now_ms, context_.cipher ? &*context_.cipher : nullptr);
    is_taking_base_ = false;
    if (!base) return std::unexpected(base.error());
    context_.logger.info("backup", "{} has a new base at block {}, and gets all later blocks",
                         context_.config.backup_place(), cursor->tail.base.height);
    if (!origin.note.empty()) context_.logger.info("backup", "{}", origin.note);

    // The earlier tail keeps the lag short, until this one has caught up.
    const Instant stored_at = clock.now();
    wait_until(clock, Instant::max(), [&] {
        const BackupTail::Progress progress = tail->progress();
        return progress.complete_at > stored_at || progress.has_ended || !has_live_tail() ||
               is_interrupted();
    });
    if (const auto progress = tail->progress(); progress.has_ended && progress.failure)
        return std::unexpected(*progress.failure);
    if (is_interrupted()) return {};
    make_current(std::move(tail), std::move(*base));
    checked_day_ = now_ms / day_ms;
    return {};
}

Result<Bytes> BackupService::fetch_old_blocks(Height height) {
    const auto promise = std::make_shared<std::promise<Result<Buffer>>>();
    auto fetched = promise->get_future();
    node_.fetch_range(height,
                      [promise](Result<Buffer> range) { promise->set_value(std::move(range)); });
    while (fetched.wait_for(backup_poll_interval) != std::future_status::ready)
        if (is_finishing_ || is_stopping_) break;
    if (is_finishing_ || is_stopping_) {
        // The node fetches nothing more, and a base must not lack blocks for that reason.
        is_stopping_ = true;
        return fail(node::errc::stopped, "the node is stopping");
    }
    return *TRY(fetched.get());
}

// Only one tail at a time writes the cursor's file.
void BackupService::make_current(std::shared_ptr<BackupTail> tail, BackupBase base) {
    const auto earlier = current_tail();
    replaced_reach_ = {};
    if (earlier && !earlier->progress().has_ended) {
        // It may have held back empty blocks. Without them, no older base leads to the new tail.
        const auto has_ended = [&] { return earlier->progress().has_ended; };
        earlier->finish();
        wait_until(context_.clock, context_.clock.now() + finish_wait_max, has_ended);
        earlier->stop();
        wait_until(context_.clock, Instant::max(), has_ended);
        replaced_reach_ = earlier->progress().reach;
    }
    tail->make_current();
    base_ = std::move(base);
    pruned_day_ = 0;
    const MutexLock lock(mutex_);
    tail_ = std::move(tail);
}

bool BackupService::lacks_archived_blocks() const {
    const uint64_t first = base_.backup.first_block.value_or(Height{}).value;
    const auto view = context_.store.snapshot();
    return first > 1 && ledger::meta_number(*view, ledger::keys::archived).value_or(0) + 1 >= first;
}

Status BackupService::keep_up(const BackupTail::Progress& tail) {
    const WallMillis now_ms = context_.clock.wall_millis();
    const uint64_t day = now_ms / day_ms;
    const bool is_incomplete = lacks_archived_blocks();
    if (tail.damage || (is_incomplete && now_ms > base_.backup.time_ms + day_ms) ||
        is_base_due(base_, tail.bytes, now_ms, context_.cipher ? &*context_.cipher : nullptr))
        return take_base();
    if (is_incomplete)
        return fail(node::errc::out_of_reach,
                    fmt::format("the base lacks the archived blocks before block {}. The node "
                                "keeps all old months, and takes a new base after a day",
                                *base_.backup.first_block));
    const bool has_caught_up = tail.reach.newest.height >= replaced_reach_.newest.height &&
                               tail.reach.certified.height >= replaced_reach_.certified.height;
    if (checked_day_ == day && (pruned_day_ == day || !has_caught_up)) return {};

    // A tail that ends needs this thread at once.
    const auto is_stopping = [this] { return is_interrupted() || !has_live_tail(); };
    const auto place = TRY(open_backup_place(context_.config, {.is_stopping = is_stopping}));
    if (checked_day_ != day) {
        TRY(note_damage(check_seventh(*place, base_, tail.segments, day)));
        checked_day_ = day;
        return {};
    }
    TRY(note_damage(remove_months(*place)));
    pruned_day_ = day;
    return {};
}

Status BackupService::note_damage(Status checked) {
    if (!checked && shows_damage(checked.error())) current_tail()->note_damage(checked.error());
    return checked;
}

Status BackupService::remove_months(storage::Objects& place) {
    const Retention retention{.months_kept = context_.config.backup.months_kept,
                              .keeps_all_blocks = context_.config.store.blocks_kept == 0};
    return remove_old_months(
        place, base_, retention, [this](const std::string& month, OldMonth outcome) {
            if (outcome == OldMonth::removed)
                context_.logger.info("backup", "month {} is deleted, since {} is checked", month,
                                     base_.month);
            else
                context_.logger.warn(
                    "backup",
                    "month {} is kept, because it has {} blocks than the newest base and its tail",
                    month, outcome == OldMonth::kept_for_earlier_blocks ? "earlier" : "later");
        });
}

}  // namespace holdfast::app
