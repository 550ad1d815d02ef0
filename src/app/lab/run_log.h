// The events of one run, for pages that ask for those after a cursor. It also knows whether any
// page does: the threads that load and watch a world rest while none asks. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <map>

#include <boost/json.hpp>

#include "base/mutex.h"

namespace holdfast::app {

struct RunLimits {
    size_t events_max = 30'000;          ///< some minutes under load, and some megabytes
    size_t response_events_max = 5'000;  ///< in one answer
    std::chrono::milliseconds rest_after{10'000};
};

class RunLog {
  public:
    using Clock = std::chrono::steady_clock;

    /// `header`: what each answer says of the world.
    explicit RunLog(boost::json::object header, RunLimits limits = {});

    /// Adds the time. An event with a `subject` is a state: it is left out if it equals the last
    /// one of that subject, and is kept beyond the limit until a newer one is that old too.
    void add(boost::json::object event, const std::string& subject = {});
    /// The run as JSON, with the events from number `after` on.
    std::string read(uint64_t after);

    /// Milliseconds since the start.
    [[nodiscard]] uint64_t now_ms() const;
    /// A time of the wall clock as one of the run; 0 if it is before the start.
    [[nodiscard]] uint64_t time_of(uint64_t wall_ms) const;
    /// Since the last `read`, or the start.
    [[nodiscard]] Clock::duration unread_for() const;
    /// Grows each time that a page asks after a rest.
    [[nodiscard]] uint64_t wakings() const;

    /// Waits for `pause`, and then until a page has asked lately. False after `close`.
    bool wait_turn(std::chrono::milliseconds pause);
    void close();

  private:
    struct Entry {
        std::string text, subject;
    };
    void append(boost::json::object event, const std::string& subject) REQUIRES(mutex_);
    [[nodiscard]] bool is_resting() const REQUIRES(mutex_);

    RunLimits limits_;
    boost::json::object header_;
    Clock::time_point started_ = Clock::now();
    uint64_t started_wall_ms_;

    mutable Mutex mutex_;
    std::condition_variable changed_;
    std::deque<Entry> entries_ GUARDED_BY(mutex_);
    uint64_t first_ GUARDED_BY(mutex_) = 0;  ///< number of the first of `entries_`
    /// By subject: number and text of the newest event that has left `entries_`.
    std::map<std::string, std::pair<uint64_t, std::string>> earlier_ GUARDED_BY(mutex_);
    std::map<std::string, boost::json::object> states_ GUARDED_BY(mutex_);
    Clock::time_point read_at_ GUARDED_BY(mutex_) = started_;
    uint64_t wakings_ GUARDED_BY(mutex_) = 0;
    bool has_rested_ GUARDED_BY(mutex_) = false, is_closed_ GUARDED_BY(mutex_) = false;
};

}  // namespace holdfast::app
