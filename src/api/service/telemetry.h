// What a running node has seen, for its operator. No decision depends on it.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "api/service/counters.h"
#include "base/mutex.h"
#include "console/page.h"
#include "console/plots.h"

namespace holdfast::api {

/// Many open pages ask for the same, so an answer is used again for a moment.
/// Thread-safe. `variant`: all that the answer depends on in a request.
template <class Value>
class ResponseCache {
  public:
    [[nodiscard]] std::optional<Value> find(const std::string& variant) const {
        const MutexLock lock(mutex_);
        const auto found = kept_.find(variant);
        if (found == kept_.end() || is_old(*found)) return std::nullopt;
        return found->second.second;
    }
    void keep(std::string variant, Value value) {
        const MutexLock lock(mutex_);
        std::erase_if(kept_, is_old);
        if (kept_.size() < variants_max)
            kept_[std::move(variant)] = {Clock::now(), std::move(value)};
    }

  private:
    using Clock = std::chrono::steady_clock;
    using CacheEntries = std::map<std::string, std::pair<Clock::time_point, Value>>;
    static constexpr std::chrono::milliseconds age_max{500};
    static constexpr size_t variants_max = 32;

    static bool is_old(const CacheEntries::value_type& one) {
        return Clock::now() - one.second.first > age_max;
    }

    mutable Mutex mutex_;
    CacheEntries kept_ GUARDED_BY(mutex_);
};

/// Thread-safe, except for `receipts`.
class Telemetry {
  public:
    /// The peers whose vitals are kept: all members, and as many nodes without a seat.
    static constexpr size_t peers_max = 2 * chain::members_max;

    [[nodiscard]] ReceiptTimes& receipts() { return receipts_; }
    [[nodiscard]] ResponseCache<console::HealthPage>& pages() { return pages_; }
    [[nodiscard]] ResponseCache<std::string>& overviews() { return overviews_; }

    void add(const console::Sample& sample);
    /// No sample before this time will follow.
    void close(WallMillis until_ms);
    [[nodiscard]] WallMillis closed_until() const;
    /// Gives it the next number, unless it has one, and returns it.
    console::Event add(console::Event event);
    void record_machine_report(NodeId from, node::MachineReport machine_report, WallMillis now_ms);
    /// Names the members whose reports have shown for a while that they do not vote. Also adds the
    /// problems of `set_own_problem` and `set_store_problem`.
    void add_non_voters(node::NodeStatus& status) const;
    /// One that only the program around the node can find. Null: there is none.
    void set_own_problem(std::optional<node::ProblemKind> kind);
    /// The node has replaced a damaged store. Null: no such store is left.
    void set_store_problem(std::optional<node::Problem> problem);
    void forget_peers(const std::function<bool(NodeId)>& is_gone);
    void set_lies(std::map<NodeId, uint64_t> lies);
    using OpenDecisions = std::vector<console::OpenDecision>;
    void set_open_decisions(OpenDecisions decisions);

    [[nodiscard]] std::vector<console::Sample> history(const console::TimeBuckets& steps) const;
    /// Those with a higher number, the oldest first.
    [[nodiscard]] std::vector<console::Event> events_after(uint64_t number) const;
    /// By ascending id, and without the errors of connections.
    [[nodiscard]] std::vector<console::Contact> contacts() const;
    [[nodiscard]] std::map<NodeId, uint64_t> lies() const;
    /// Null: they have not been read yet.
    [[nodiscard]] std::shared_ptr<const OpenDecisions> open_decisions() const;
    [[nodiscard]] console::NodeHistory past(const console::PlotRange& range);

  private:
    /// Moves the fresh samples to the others.
    void take_fresh() const REQUIRES(samples_mutex_);

    ReceiptTimes receipts_;
    ResponseCache<console::HealthPage> pages_;
    ResponseCache<std::string> overviews_;
    /// Clients hold it while they read a week, so the node's own threads never wait for it.
    mutable Mutex samples_mutex_;
    mutable std::deque<console::Sample> samples_ GUARDED_BY(samples_mutex_);
    mutable Mutex mutex_;
    mutable std::vector<console::Sample> fresh_ GUARDED_BY(mutex_);
    WallMillis until_ms_ GUARDED_BY(mutex_) = 0;
    std::map<std::string_view, std::vector<console::Sample>> steps_
        GUARDED_BY(mutex_);  ///< by range, until `close`
    std::deque<console::Event> events_ GUARDED_BY(mutex_);
    std::map<NodeId, console::Contact> contacts_ GUARDED_BY(mutex_);
    std::optional<node::ProblemKind> own_problem_ GUARDED_BY(mutex_);
    std::optional<node::Problem> store_problem_ GUARDED_BY(mutex_);
    std::map<NodeId, uint64_t> lies_ GUARDED_BY(mutex_);
    std::shared_ptr<const OpenDecisions> decisions_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::api
