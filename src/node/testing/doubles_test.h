// Doubles of a node's ports for its tests: lanes that run when told, a clock that stands still, a
// network that delivers when told, and a miner that finds when told.
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include <gtest/gtest.h>

#include "consensus/proof_of_work.h"
#include "env/memory_device.h"
#include "env/memory_store.h"
#include "node/node.h"

namespace holdfast::node::testing {

class FakeClock final : public env::Clock {
  public:
    [[nodiscard]] Instant now() const override { return now_; }
    [[nodiscard]] WallMillis wall_millis() const override {
        return wall_start +
               static_cast<WallMillis>(now_.time_since_epoch() / std::chrono::milliseconds(1));
    }
    void advance(Duration by) { now_ += by; }

    WallMillis wall_start = 1'700'000'000'000;

  private:
    Instant now_{Duration(1'000'000)};
};

/// Jobs wait until `run_one` or `run_all`; each lane keeps its order.
class ManualLanes final : public env::Lanes {
  public:
    void run(env::Lane lane, std::function<void()> work, std::function<void()> done) override {
        jobs_.push_back({lane, std::move(work), std::move(done)});
    }
    /// The oldest job of the lane; false if there is none.
    bool run_one(env::Lane lane) {
        for (auto job = jobs_.begin(); job != jobs_.end(); ++job) {
            if (job->lane != lane) continue;
            Job taken = std::move(*job);
            jobs_.erase(job);
            if (taken.work) taken.work();
            taken.done();
            return true;
        }
        return false;
    }
    bool run_any() {
        const auto job =
            std::ranges::find_if(jobs_, [this](const Job& one) { return one.lane != stalled; });
        return job != jobs_.end() && run_one(job->lane);
    }
    /// Half of the oldest job: its work, and when that was done, what follows. The node may hear of
    /// other things in between.
    bool run_half() {
        if (jobs_.empty()) return false;
        if (jobs_.front().work) {
            std::exchange(jobs_.front().work, nullptr)();
            return true;
        }
        const Job job = std::move(jobs_.front());
        jobs_.pop_front();
        job.done();
        return true;
    }
    [[nodiscard]] size_t waiting(env::Lane lane) const {
        return static_cast<size_t>(
            std::ranges::count_if(jobs_, [lane](const Job& job) { return job.lane == lane; }));
    }
    void clear() { jobs_.clear(); }

    std::optional<env::Lane> stalled;  ///< `run_any` leaves its jobs waiting

  private:
    struct Job {
        env::Lane lane;
        std::function<void()> work;
        std::function<void()> done;
    };
    std::deque<Job> jobs_;
};

/// Messages of all nodes, in the order they were sent.
struct Wire {
    struct Item {
        NodeId from, to;
        Buffer bytes;
    };
    std::deque<Item> items;
};

class WireTransport final : public env::Transport {
  public:
    WireTransport(Wire& wire, NodeId self) : wire_(wire), self_(self) {}
    void send(NodeId to, env::Priority /*priority*/, Buffer message) override {
        wire_.items.push_back({self_, to, std::move(message)});
    }
    [[nodiscard]] uint64_t bulk_bytes_from(NodeId peer) const override {
        const auto found = bulk_bytes.find(peer.value);
        return found == bulk_bytes.end() ? 0 : found->second;
    }

    std::map<uint64_t, uint64_t> bulk_bytes;  ///< by peer; a test raises it

  private:
    Wire& wire_;
    NodeId self_;
};

/// Finds what it looks for when told.
class HandMiner final : public env::Miner {
  public:
    void seek(Bytes header, const std::array<uint8_t, 32>& target,
              std::function<void(uint64_t)> found) override {
        work_ = Work{std::move(header), target, std::move(found)};
    }
    void stop() override { work_.reset(); }
    [[nodiscard]] uint64_t hashes() const override { return 0; }

    [[nodiscard]] bool is_busy() const { return work_.has_value(); }
    void find() {
        ASSERT_TRUE(work_);
        const Work work = *std::exchange(work_, {});
        work.found(*consensus::find_nonce(work.header, work.target, 0, UINT64_MAX));
    }

  private:
    struct Work {
        Bytes header;
        std::array<uint8_t, 32> target;
        std::function<void(uint64_t)> found;
    };
    std::optional<Work> work_;
};

}  // namespace holdfast::node::testing
