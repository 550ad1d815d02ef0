// Searches for proof of work on threads of its own. Without a speed limit, they have the lowest
// priority, so all other work of the machine goes first.
#pragma once

#include <atomic>
#include <condition_variable>
#include <memory>
#include <thread>
#include <vector>

#include "base/mutex.h"
#include "env/miner.h"

namespace holdfast::app {

class ThreadMiner final : public env::Miner {
  public:
    struct Limits {
        size_t threads = 1;
        uint64_t hashes_per_second_max = 0;  ///< of all threads together; 0: no limit
    };
    /// Runs a call on the node's thread.
    using Post = std::function<void(std::function<void()>)>;

    ThreadMiner(const Limits& limits, Post post);
    ~ThreadMiner() override;
    ThreadMiner(const ThreadMiner&) = delete;
    ThreadMiner& operator=(const ThreadMiner&) = delete;

    void seek(Bytes header, const std::array<uint8_t, 32>& target,
              std::function<void(uint64_t nonce)> found) override;
    void stop() override;
    [[nodiscard]] uint64_t hashes() const override {
        return hashes_.load(std::memory_order_relaxed);
    }
    [[nodiscard]] size_t threads() const { return threads_.size(); }

  private:
    using Clock = std::chrono::steady_clock;
    struct Job {
        Bytes header;
        std::array<uint8_t, 32> target;
        std::function<void(uint64_t)> found;
    };
    void replace(std::shared_ptr<const Job> job);
    void work(uint64_t thread);
    void search(const Job& job, uint64_t number, uint64_t thread);
    [[nodiscard]] bool is_current(uint64_t number) const {
        return number_.load(std::memory_order_relaxed) == number;
    }
    void rest_until(Clock::time_point until, uint64_t number);

    Limits limits_;
    Post post_;
    Mutex mutex_;
    std::condition_variable wake_;
    std::shared_ptr<const Job> job_ GUARDED_BY(mutex_);  ///< null: nothing to do
    std::atomic<uint64_t> number_{0};                    ///< number of the job, which only grows
    std::atomic<uint64_t> hashes_{0};
    bool ending_ GUARDED_BY(mutex_) = false;
    std::vector<std::thread> threads_;
};

}  // namespace holdfast::app
