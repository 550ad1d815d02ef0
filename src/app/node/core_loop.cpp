// The core thread's queue, and the lanes.
#include "app/node/core_loop.h"

#include <utility>

#include <sys/resource.h>
#include <unistd.h>

#include "app/config/clocks.h"
#include "base/check.h"

namespace holdfast::app {
namespace {

using stages::Stage;

/// Events handled before the next look at the clock: a flood of messages must not delay a
/// heartbeat.
constexpr size_t events_between_ticks = 128;
/// Events that a posting thread handles before it leaves the rest to the loop's thread.
constexpr size_t events_by_poster_max = 16;
/// How long a refusal is reported.
constexpr Duration shed_report_duration = 10s;
/// Sleeping without a deadline: until woken.
constexpr Instant never = Instant::max();
/// On a busy machine a fifth of the usual share, but never nothing.
constexpr int background_niceness = 7;

size_t place_of(Source source, EventPriority worth) {
    return 2 * static_cast<size_t>(source) + static_cast<size_t>(worth);
}

/// Flushes only once, so that the messages of the events and of `on_idle` share their packets.
/// Returns the next deadline.
std::optional<Instant> finish_last_round(const CoreLoop::LoopCallbacks& driven,
                                         const env::Clock& clock) {
    driven.on_idle();
    auto deadline = driven.deadline();
    if (deadline && *deadline <= clock.now()) {
        driven.on_tick();
        driven.on_idle();
        deadline = driven.deadline();
    }
    driven.flush();
    return deadline;
}

}  // namespace

SystemClock::SystemClock() : start_(std::chrono::steady_clock::now()) {}

Instant SystemClock::now() const {
    return Instant(std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - start_));
}

WallMillis SystemClock::wall_millis() const {
    return unix_time_ms();
}

// ------------------------------------------------------------------------------------- lanes

LaneThreads::LaneThreads(const char* name, Stage stage, size_t threads, Post post, Urgency urgency)
    : post_(std::move(post)), urgency_(urgency) {
    CHECK(threads > 0, "a lane without a thread never answers");
    while (threads_.size() < threads) threads_.emplace_back([=, this] { work(name, stage); });
}

void LaneThreads::run(std::function<void()> work, std::function<void()> done) {
    {
        const MutexLock lock(mutex_);
        jobs_.push_back({.work = std::move(work), .done = std::move(done)});
        depth_.fetch_add(1, std::memory_order_relaxed);
    }
    // After the lock, or the thread that wakes would at once have to wait for it.
    wake_.post();
}

void LaneThreads::work(const char* name, Stage stage) {
    stages::begin_thread(name, stage);
    // Linux has a priority for each thread. If it cannot be set, others only wait a little longer.
    if (urgency_ == Urgency::can_wait)
        ::setpriority(PRIO_PROCESS, 0, background_niceness);  // on Linux: of this thread
    for (;;) {
        wake_.wait();
        Job job;
        {
            const MutexLock lock(mutex_);
            if (jobs_.empty()) return;
            job = std::move(jobs_.front());
            jobs_.pop_front();
        }
        const stages::Job counted(stage);
        job.work();
        job.work = nullptr;  // frees what it captured here, not on the core thread
        depth_.fetch_sub(1, std::memory_order_relaxed);
        post_(std::move(job.done));
    }
}

void LaneThreads::stop() {
    for (size_t thread = 0; thread < threads_.size(); ++thread) wake_.post();
    for (std::thread& thread : std::exchange(threads_, {})) thread.join();
}

// ------------------------------------------------------------------------------------- core

CoreLoop::CoreLoop(const env::Clock& clock, const Limits& limits)
    : clock_(clock),
      limits_{limits.messages_max, limits.calls_max, SIZE_MAX},
      workers_(limits.hash_threads),
      journal_("journal", Stage::journal, 1, post_result()),
      run_("run", Stage::run, 1, post_result()),
      execute_("execute", Stage::execute, 1, post_result()),
      verify_("verify", Stage::verify, limits.verify_threads, post_result()),
      bulk_("bulk", Stage::bulk, 1, post_result(), Urgency::can_wait),
      sign_(post_result()) {}

LaneThreads::Post CoreLoop::post_result() {
    return [this](std::function<void()> done) { post(Source::inner, std::move(done)); };
}

bool CoreLoop::post(Source source, std::function<void()> event, EventPriority worth) {
    const auto index = static_cast<size_t>(source);
    UniqueLock lock(mutex_);
    const size_t limit = worth == EventPriority::less ? limits_[index] / 2 : limits_[index];
    if (stopping_ || waiting_[index].load(std::memory_order_relaxed) >= limit) {
        dropped_[index].fetch_add(1, std::memory_order_relaxed);
        if (!stopping_) shed_at_[place_of(source, worth)].store(clock_.now());
        return false;
    }
    waiting_[index].fetch_add(1, std::memory_order_relaxed);
    events_.push_back({.source = source, .run = std::move(event)});
    if (driven_ == nullptr || handling_) return true;
    handle(lock, events_by_poster_max);
    const Instant due = events_.empty() ? deadline_.value_or(never) : Instant{};
    if (stopping_ || (asleep_until_ && due < *asleep_until_)) {
        asleep_until_.reset();
        lock.unlock();
        wake_.post();
    }
    return true;
}

void CoreLoop::enqueue(std::function<void()> event) {
    const MutexLock lock(mutex_);
    if (stopping_) return;
    waiting_[static_cast<size_t>(Source::inner)].fetch_add(1, std::memory_order_relaxed);
    events_.push_back({.source = Source::inner, .run = std::move(event)});
    wake_.post();
}

void CoreLoop::run(env::Lane lane, std::function<void()> work, std::function<void()> done) {
    switch (lane) {
        case env::Lane::journal:
            return journal_.run(std::move(work), std::move(done));
        case env::Lane::run:
            return run_.run(std::move(work), std::move(done));
        case env::Lane::execute:
            return execute_.run(std::move(work), std::move(done));
        case env::Lane::verify:
            return verify_.run(std::move(work), std::move(done));
        case env::Lane::bulk:
            return bulk_.run(std::move(work), std::move(done));
        case env::Lane::sign:
            return sign_.run(std::move(work), std::move(done));
    }
    CHECK(false, "a lane that does not exist");
}

void CoreLoop::finish_round(const LoopCallbacks& driven) const {
    const auto deadline = driven.deadline();
    if (deadline && *deadline <= clock_.now()) driven.on_tick();
    driven.flush();
}

void CoreLoop::handle(UniqueLock& lock, size_t events_max) {
    const LoopCallbacks& driven = *driven_;
    handling_ = true;
    for (size_t handled = 0; !stopping_ && handled < events_max;) {
        batch_.swap(events_);
        lock.unlock(mutex_);
        const stages::Job round(Stage::core);
        for (Event& event : batch_) {
            waiting_[static_cast<size_t>(event.source)].fetch_sub(1, std::memory_order_relaxed);
            event.run();
            event.run = nullptr;
            if (++handled % events_between_ticks == 0) finish_round(driven);
        }
        batch_.clear();
        lock.lock(mutex_);
        const bool is_idle = !stopping_ && events_.empty();
        lock.unlock(mutex_);
        if (!is_idle) {
            finish_round(driven);
            lock.lock(mutex_);
            continue;
        }
        const auto deadline = finish_last_round(driven, clock_);
        lock.lock(mutex_);
        deadline_ = deadline;
        if (events_.empty()) break;
    }
    handling_ = false;
}

void CoreLoop::wait(UniqueLock& lock) {
    while (handling_ || !stopping_) {
        // The thread that handles events now checks afterwards how long this one means to sleep.
        const Instant until = handling_ ? never : deadline_.value_or(never);
        if (!handling_ && (!events_.empty() || until <= clock_.now())) return;
        asleep_until_ = until;
        lock.unlock(mutex_);
        if (until == never)
            wake_.wait();
        else
            wake_.wait_for(until - clock_.now());
        lock.lock(mutex_);
        asleep_until_.reset();
    }
}

void CoreLoop::loop(const LoopCallbacks& driven) {
    UniqueLock lock(mutex_);
    driven_ = &driven;
    deadline_ = clock_.now();
    while (!stopping_ || handling_) {
        wait(lock);
        if (!stopping_) handle(lock, SIZE_MAX);
    }
    driven_ = nullptr;
}

void CoreLoop::stop() {
    const MutexLock lock(mutex_);
    stopping_ = true;
    wake_.post();
}

void CoreLoop::stop_lanes() {
    stop();
    sign_.stop();
    for (LaneThreads* lane : {&verify_, &bulk_, &run_, &execute_, &journal_}) lane->stop();
    const MutexLock lock(mutex_);
    events_.clear();
}

std::vector<std::string_view> CoreLoop::sheds() const {
    struct Work {
        Source source;
        EventPriority worth;
        std::string_view name;
    };
    constexpr std::array all{
        Work{Source::message, EventPriority::less, "peers' requests and gossip"},
        Work{Source::call, EventPriority::less, "clients' reads"},
        Work{Source::call, EventPriority::usual, "transactions"},
        Work{Source::message, EventPriority::usual, "peers' votes"}};
    std::vector<std::string_view> names;
    for (const Work& work : all) {
        const Instant at = shed_at_[place_of(work.source, work.worth)].load();
        if (at != Instant{} && clock_.now() < at + shed_report_duration) names.push_back(work.name);
    }
    return names;
}

std::vector<std::pair<std::string_view, uint64_t>> CoreLoop::depths() const {
    const auto waiting = [this](Source source) {
        return waiting_[static_cast<size_t>(source)].load(std::memory_order_relaxed);
    };
    return {{"core_messages", waiting(Source::message)},
            {"core_calls", waiting(Source::call)},
            {"core_inner", waiting(Source::inner)},
            {"lane_journal", journal_.depth()},
            {"lane_run", run_.depth()},
            {"lane_execute", execute_.depth()},
            {"lane_verify", verify_.depth()},
            {"lane_bulk", bulk_.depth()}};
}

}  // namespace holdfast::app
