// Each thread has a meter. It moves the thread's time to a stage's counter whenever the stage
// changes, and whenever the counters are read.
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

/// Optimization: a thread's clock is a system call, and the monotonic clock is not. For this long
/// after a reading, we assume that the thread has kept its processor. The next one corrects that.
/// It often sleeps before a job, but seldom during a short one.
constexpr Time estimate_before_job = std::chrono::microseconds(20);
constexpr Time estimate_during_job = std::chrono::microseconds(150);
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

/// Returns by how much `value` rose.
int64_t raise_to(std::atomic<int64_t>& value, int64_t least) {
    int64_t before = value.load();
    while (before < least)
        if (value.compare_exchange_weak(before, least)) return least - before;
    return 0;
}

class Meter {
  public:
    Meter() { ::pthread_getcpuclockid(::pthread_self(), &clock_); }
    ~Meter() {
        collect();
        Process& all = process();
        const MutexLock lock(all.mutex);
        std::erase_if(all.threads, [this](const auto& thread) { return thread.first == this; });
    }
    Meter(const Meter&) = delete;
    Meter& operator=(const Meter&) = delete;

    /// For any thread.
    void collect() { count_until(time_of(clock_)); }
    /// For its own thread.
    void update(Time estimate_max) {
        const Time before = now_;
        const Time passed = time_of(CLOCK_MONOTONIC) - read_at_;
        if (passed < estimate_max) {
            now_ = std::max(now_, reading_ + passed);
        } else {
            reading_ = time_of(CLOCK_THREAD_CPUTIME_ID);
            read_at_ = time_of(CLOCK_MONOTONIC);
            now_ = std::max(now_, reading_);
        }
        job_length += now_ - before;
        count_until(now_);
    }

    std::atomic<Stage> stage = Stage::other;
    Time job_length{};  ///< of the innermost job; only for its own thread

  private:
    void count_until(Time now) { counters_of(stage).time_ns += raise_to(counted_ns_, now.count()); }

    clockid_t clock_{};
    std::atomic<int64_t> counted_ns_ = 0;
    Time now_{}, reading_{}, read_at_{};
};

Meter& own_meter() {
    thread_local Meter meter;
    return meter;
}

}  // namespace

void begin_thread(const char* name, Stage stage) {
    ::pthread_setname_np(::pthread_self(), name);
    own_meter().stage = stage;
    Process& all = process();
    const MutexLock lock(all.mutex);
    all.threads.emplace_back(&own_meter(), stage);
}

Job::Job(Stage stage) : outer_stage_(own_meter().stage) {
    Meter& meter = own_meter();
    meter.update(estimate_before_job);
    meter.stage = stage;
    std::swap(outer_length_, meter.job_length);
}

Job::~Job() {
    Meter& meter = own_meter();
    Counters& counters = counters_of(meter.stage);
    raise_to(counters.longest_job_ns, length().count());
    ++counters.jobs;
    meter.stage = outer_stage_;
    meter.job_length = outer_length_;
}

Time Job::length() {
    own_meter().update(estimate_during_job);
    return own_meter().job_length;
}

void Job::add_awaited(Time longest_part) {
    own_meter().job_length += longest_part;
    counters_of(own_meter().stage).awaited_ns += longest_part.count();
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
