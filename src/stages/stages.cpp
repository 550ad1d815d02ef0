// Each thread has a meter. It moves the thread's time to the counters of the stages after each long
// job, and whenever the counters are read.
#include "stages/stages.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <ctime>
#include <utility>

#include <pthread.h>

#include "base/mutex.h"

namespace holdfast::stages {
namespace {

constexpr std::array names{"core", "journal", "run",  "execute", "store", "index", "bulk",
                           "net",  "api",     "read", "verify",  "hash",  "other"};
static_assert(names.size() == static_cast<size_t>(Stage::other) + 1);

/// Optimization: a thread's clock is a system call, and the monotonic clock is not. If a job takes
/// less than this, we assume that its thread has kept the processor.
constexpr Time estimate_max = std::chrono::milliseconds(1);
constexpr size_t cache_line_bytes = 64;

struct alignas(cache_line_bytes) Counters {
    std::atomic<int64_t> time_ns, awaited_ns, longest_job_ns;
    std::atomic<uint64_t> jobs;
};

class Meter;
struct Process {
    std::array<Counters, names.size()> counters;
    Mutex mutex;
    std::vector<std::pair<Meter*, Stage>> threads GUARDED_BY(mutex);
    Time other GUARDED_BY(mutex){};
};

Process& process() {
    static auto* const only = new Process;  // never destroyed: a thread may outlive `main`
    return *only;
}

Counters& counters_of(Stage stage) {
    return process().counters[static_cast<size_t>(stage)];
}

Time time_of(clockid_t clock) {
    timespec time{};
    ::clock_gettime(clock, &time);
    return std::chrono::seconds(time.tv_sec) + Time(time.tv_nsec);
}

void raise_to(std::atomic<int64_t>& value, int64_t least) {
    for (int64_t before = value.load(); before < least;)
        if (value.compare_exchange_weak(before, least)) return;
}

class Meter {
  public:
    struct Activity {
        Stage stage = Stage::other;
        bool is_job = false;
        Time length{};  ///< so far
    };

    Meter() { ::pthread_getcpuclockid(::pthread_self(), &clock_); }
    ~Meter() {
        collect();
        Process& all = process();
        const MutexLock lock(all.mutex);
        std::erase_if(all.threads, [this](const auto& thread) { return thread.first == this; });
    }
    Meter(const Meter&) = delete;
    Meter& operator=(const Meter&) = delete;

    /// For any thread. All other functions are for the meter's own.
    void collect() {
        const MutexLock lock(mutex_);
        update(true);
    }
    void set_own_stage(Stage stage) {
        const MutexLock lock(mutex_);
        own_stage_ = activity_.stage = stage;
    }
    /// Returns the activity that has ended or paused.
    Activity change_to(const Activity& next) {
        const MutexLock lock(mutex_);
        // After a long job, the next may be long too. It must not get the time before its start.
        update(!activity_.is_job && std::exchange(was_long_, false));
        was_long_ = was_long_ || (activity_.is_job && activity_.length >= estimate_max);
        return std::exchange(activity_, next);
    }
    /// Makes the present activity longer by `more`, and returns it.
    Activity extend(Time more) {
        const MutexLock lock(mutex_);
        update(false);
        activity_.length += more;
        return activity_;
    }

  private:
    void update(bool must_read) REQUIRES(mutex_) {
        const Time now = time_of(CLOCK_MONOTONIC);
        const Time since = std::exchange(updated_at_, now);
        const Time in_job = activity_.is_job ? now - since : Time{};
        if (must_read || in_job >= estimate_max) return read_clock(in_job);
        estimates_[static_cast<size_t>(activity_.stage)] += in_job;
        activity_.length += in_job;
    }
    // Estimates count only as far as the thread has really had the processor. Jobs of its own stage
    // come last, because they are the ones that wait for a disk.
    void read_clock(Time in_job) REQUIRES(mutex_) {
        const Time reading = time_of(clock_);
        Time rest = reading - std::exchange(counted_, reading);
        const auto count = [&rest](Stage stage, Time estimate) {
            const Time time = std::min(estimate, rest);
            rest -= time;
            if (time > Time{}) counters_of(stage).time_ns += time.count();
            return time;
        };
        const Time own = std::exchange(estimates_[static_cast<size_t>(own_stage_)], {});
        for (size_t index = 0; index < estimates_.size(); ++index)
            count(static_cast<Stage>(index), std::exchange(estimates_[index], {}));
        count(own_stage_, own);
        activity_.length += count(activity_.stage, in_job);
        count(own_stage_, rest);
    }

    clockid_t clock_{};
    Mutex mutex_;
    Stage own_stage_ GUARDED_BY(mutex_) = Stage::other;  ///< of the time outside of jobs
    Activity activity_ GUARDED_BY(mutex_);
    bool was_long_ GUARDED_BY(mutex_) = true;  ///< a job since the last time outside of jobs
    Time updated_at_ GUARDED_BY(mutex_){};     ///< by the monotonic clock
    Time counted_ GUARDED_BY(mutex_){};        ///< the last reading of the thread's clock
    std::array<Time, names.size()> estimates_ GUARDED_BY(mutex_){};  ///< of jobs since then
};

Meter& own_meter() {
    thread_local Meter meter;
    return meter;
}

}  // namespace

void begin_thread(const char* name, Stage stage) {
    ::pthread_setname_np(::pthread_self(), name);
    own_meter().set_own_stage(stage);
    Process& all = process();
    const MutexLock lock(all.mutex);
    all.threads.emplace_back(&own_meter(), stage);
}

Job::Job(Stage stage) {
    const Meter::Activity outer = own_meter().change_to({.stage = stage, .is_job = true});
    outer_stage_ = outer.stage;
    is_inner_ = outer.is_job;
    outer_length_ = outer.length;
}

Job::~Job() {
    const Meter::Activity ended = own_meter().change_to({outer_stage_, is_inner_, outer_length_});
    Counters& counters = counters_of(ended.stage);
    raise_to(counters.longest_job_ns, ended.length.count());
    ++counters.jobs;
}

Time Job::length() {
    return own_meter().extend({}).length;
}

void Job::add_awaited(Time longest_part) {
    counters_of(own_meter().extend(longest_part).stage).awaited_ns += longest_part.count();
}

std::vector<Usage> usage() {
    std::vector<Usage> stages(names.size());
    Process& all = process();
    const MutexLock lock(all.mutex);
    for (const auto& [meter, stage] : all.threads) {
        meter->collect();
        ++stages[static_cast<size_t>(stage)].threads;
    }
    Time rest = time_of(CLOCK_PROCESS_CPUTIME_ID);
    for (size_t index = 0; index < stages.size(); ++index) {
        const Counters& counters = all.counters[index];
        Usage& stage = stages[index];
        stage.name = names[index];
        stage.time = Time(counters.time_ns.load());
        stage.awaited = Time(counters.awaited_ns.load());
        stage.longest_job = Time(counters.longest_job_ns.load());
        stage.jobs = counters.jobs;
        if (index != static_cast<size_t>(Stage::other)) rest -= stage.time;
    }
    // The clocks are read one after another, and a counter must never fall.
    all.other = std::max(all.other, rest);
    stages.back().time = all.other;
    return stages;
}

}  // namespace holdfast::stages
