// All events of a node wait in one queue, and are handled one after another. Slow work runs on
// lanes, which have threads of their own, and its results come back through the same queue.
//
// Optimization: waking a thread costs more than most events do, so a thread that posts to an idle
// queue handles the event itself. The loop's own thread takes over if events come faster than that.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "app/node/device_lane.h"
#include "app/node/semaphore.h"
#include "base/mutex.h"
#include "env/clock.h"
#include "env/lanes.h"
#include "stages/stages.h"
#include "stages/worker_pool.h"

namespace holdfast::app {

/// The machine's clocks. Monotonic time starts with the process.
class SystemClock final : public env::Clock {
  public:
    SystemClock();
    [[nodiscard]] Instant now() const override;
    [[nodiscard]] WallMillis wall_millis() const override;

  private:
    std::chrono::steady_clock::time_point start_;
};

/// The source of an event, which determines the limit that applies to it.
enum class Source : uint8_t {
    message,  ///< from a peer
    call,     ///< from a client or the operator
    inner,    ///< from our own lanes and links: limited by the work that was started
};
inline constexpr size_t source_count = 3;

/// Under load, events that can be repeated later or elsewhere are refused first: as soon as the
/// queue is half full. The other half is for those that cannot.
enum class EventPriority : uint8_t { less, usual };

/// Whether work can wait if the processors are busy.
enum class Urgency : uint8_t { usual, can_wait };

/// One lane: work in order on one thread, or on any of several.
class LaneThreads {
  public:
    using Post = std::function<void(std::function<void()>)>;

    LaneThreads(const char* name, stages::Stage stage, size_t threads, Post post,
                Urgency urgency = Urgency::usual);
    ~LaneThreads() { stop(); }
    LaneThreads(const LaneThreads&) = delete;
    LaneThreads& operator=(const LaneThreads&) = delete;

    void run(std::function<void()> work, std::function<void()> done);
    /// Finishes running and queued work, then joins the threads.
    void stop();
    [[nodiscard]] size_t depth() const { return depth_.load(std::memory_order_relaxed); }

  private:
    struct Job {
        std::function<void()> work, done;
    };
    void work(const char* name, stages::Stage stage);

    Post post_;
    Urgency urgency_;
    Semaphore wake_;  ///< counts the jobs, and at the end one more for each thread
    Mutex mutex_;
    std::deque<Job> jobs_ GUARDED_BY(mutex_);
    std::atomic<size_t> depth_ = 0;
    std::vector<std::thread> threads_;
};

class CoreLoop final : public env::Lanes {
  public:
    struct Limits {
        size_t messages_max = 16'384;
        size_t calls_max = 65'536;
        size_t verify_threads = 1;
        size_t hash_threads = 0;  ///< that help a lane with a split job
    };
    /// What the loop drives. `deadline` is asked after every round.
    struct LoopCallbacks {
        std::function<void()> on_tick;
        std::function<void()> on_idle;
        std::function<std::optional<Instant>()> deadline;
        /// Called after some events, and after `on_idle`: sends their messages.
        std::function<void()> flush = [] {};
    };

    CoreLoop(const env::Clock& clock, const Limits& limits);
    ~CoreLoop() override { stop_lanes(); }

    /// Thread-safe. It may handle the event and a few others before it returns, so the caller must
    /// hold no lock that an event takes. False if the queue of this source is full, or if the loop
    /// has ended: then the event is dropped and counted.
    bool post(Source source, std::function<void()> event,
              EventPriority worth = EventPriority::usual);
    /// Like `post` for Source::inner, but the caller never handles events itself.
    void enqueue(std::function<void()> event);
    void run(env::Lane lane, std::function<void()> work, std::function<void()> done) override;
    Workers& workers() override { return workers_; }

    /// Handles events, on the calling thread if no other does, until `stop`.
    void loop(const LoopCallbacks& driven);
    /// Thread-safe. An event may call it too.
    void stop();
    /// Call it after the loop has ended: the lanes finish their work, and its results are dropped.
    void stop_lanes();

    /// Thread-safe. The kinds of work that were refused lately, the least important first.
    [[nodiscard]] std::vector<std::string_view> sheds() const;
    /// Thread-safe. The name and length of each queue.
    [[nodiscard]] std::vector<std::pair<std::string_view, uint64_t>> depths() const;
    [[nodiscard]] uint64_t dropped(Source source) const {
        return dropped_[static_cast<size_t>(source)].load(std::memory_order_relaxed);
    }

  private:
    struct Event {
        Source source;
        std::function<void()> run;
    };
    /// Handles queued events, and releases the lock meanwhile. Returns if there are no more, or
    /// after about `events_max`.
    void handle(UniqueLock& lock, size_t events_max) REQUIRES(mutex_);
    /// Waits for work that no other thread is doing.
    void wait(UniqueLock& lock) REQUIRES(mutex_);
    void finish_round(const LoopCallbacks& driven) const;
    LaneThreads::Post post_result();

    const env::Clock& clock_;
    std::array<size_t, source_count> limits_;
    Mutex mutex_;
    Semaphore wake_;  ///< of the loop's thread
    std::vector<Event> events_ GUARDED_BY(mutex_);
    std::vector<Event> batch_;  ///< being handled; owned by the thread that set `handling_`
    const LoopCallbacks* driven_ GUARDED_BY(mutex_) = nullptr;  ///< while the loop runs
    bool handling_ GUARDED_BY(mutex_) = false;  ///< a thread is handling events, and owns the state
    std::optional<Instant> deadline_ GUARDED_BY(mutex_);
    std::optional<Instant> asleep_until_
        GUARDED_BY(mutex_);  ///< until when the loop's thread sleeps
    std::array<std::atomic<size_t>, source_count> waiting_{};
    std::array<std::atomic<uint64_t>, source_count> dropped_{};
    std::array<std::atomic<Instant>, 2 * source_count> shed_at_{};  ///< by source and worth
    bool stopping_ GUARDED_BY(mutex_) = false;
    stages::WorkerPool workers_;
    LaneThreads journal_, run_, execute_, verify_, bulk_;
    DeviceLane sign_;
};

}  // namespace holdfast::app
