// A sustained load: many transfers in flight from many accounts. A transfer counts as acknowledged
// once a node returns its receipt. Nodes may stop and start meanwhile: the load measures how long
// nothing is acknowledged. The benchmark has another load, which must cost next to nothing compared
// with the nodes that it measures. So that one has a single thread, WebSockets and signatures made
// in advance, while this one signs during the run, and uses the HTTP client of the commands.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <thread>
#include <vector>

#include "app/client/sender.h"
#include "base/mutex.h"

namespace holdfast::app {

struct LoadOptions {
    std::vector<std::string> endpoints;
    std::vector<crypto::AccountKey> keys;  ///< one worker for each
    size_t window = 64;                    ///< transfers in flight of each worker
    uint64_t timeout_ms = 2'000;           ///< of one request; then another endpoint is used
    uint64_t drain_ms = 30'000;            ///< for transfers in flight when the load ends
    /// For a light load without an end. A worker calls it before each round, and then adds one
    /// transfer at most. It may block; false ends the worker. Null: as fast as the nodes allow.
    std::function<bool()> wait_turn = {};
    /// Takes each transfer with the height of its block, in place of the report.
    std::function<void(const Hash32&, uint64_t)> on_acknowledged = {};
    bool needs_final = false;  ///< a receipt counts only in a final block
};

struct LoadReport {
    uint64_t sent = 0, acknowledged = 0;
    uint64_t unacknowledged = 0;  ///< still in flight after that
    uint64_t switches = 0;        ///< to another endpoint, after an error or silence
    double seconds = 0;
    uint64_t silence_max_ms = 0;  ///< longest time without any acknowledgement
    uint64_t latency_p50_ms = 0, latency_p99_ms = 0;
    std::vector<Hash32> hashes;  ///< of everything acknowledged
    std::string last_error;
};

class Load {
  public:
    explicit Load(LoadOptions options) : options_(std::move(options)) {}
    ~Load();
    Load(const Load&) = delete;
    Load& operator=(const Load&) = delete;

    void start();
    /// Stops sending, waits for transfers in flight, and returns the report.
    LoadReport finish();
    [[nodiscard]] uint64_t acknowledged() const { return acknowledged_.load(); }
    /// Restarts the measurement of the longest silence.
    void reset_silence();
    [[nodiscard]] uint64_t silence_max_ms();

  private:
    using Clock = std::chrono::steady_clock;
    class Worker;
    void note_acknowledged(const Hash32& hash, uint64_t height, Clock::duration latency);
    void note_gap(Clock::time_point now) REQUIRES(mutex_);

    LoadOptions options_;
    std::vector<std::jthread> threads_;
    std::atomic<bool> stopping_ = false;
    std::atomic<uint64_t> acknowledged_ = 0;
    Clock::time_point started_, ended_;

    Mutex mutex_;
    Clock::time_point last_ GUARDED_BY(mutex_);
    Clock::duration silence_max_ GUARDED_BY(mutex_){};
    std::vector<uint32_t> latencies_ms_ GUARDED_BY(mutex_);
    LoadReport report_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::app
