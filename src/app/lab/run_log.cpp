// Events are kept as text, since each is written once and read by every page.
#include "app/lab/run_log.h"

#include <fmt/format.h>

#include "app/config/clocks.h"
#include "app/config/keys.h"

namespace holdfast::app {

RunLog::RunLog(boost::json::object header, RunLimits limits)
    : limits_(limits), header_(std::move(header)), started_wall_ms_(unix_time_ms()) {
    header_["format"] = "holdfast-run";
    header_["version"] = 1;
    header_["source"] = "local";
    header_["started"] = started_wall_ms_;
    header_["run"] = fmt::format("{:016x}", random_number());
}

void RunLog::add(boost::json::object event, const std::string& subject) {
    const MutexLock lock(mutex_);
    if (!subject.empty() && std::exchange(states_[subject], event) == event) return;
    append(std::move(event), subject);
}

void RunLog::append(boost::json::object event, const std::string& subject) {
    event["t"] = now_ms();
    entries_.push_back({.text = boost::json::serialize(event), .subject = subject});
    if (entries_.size() <= limits_.events_max) return;
    Entry& oldest = entries_.front();
    if (!oldest.subject.empty()) earlier_[oldest.subject] = {first_, std::move(oldest.text)};
    entries_.pop_front();
    ++first_;
}

std::string RunLog::read(uint64_t after) {
    const MutexLock lock(mutex_);
    if (is_resting()) {
        ++wakings_;
        if (std::exchange(has_rested_, false)) append({{"type", "rest"}, {"on", false}}, "rest");
        changed_.notify_all();
    }
    read_at_ = Clock::now();

    std::string events;
    const auto put = [&](std::string_view text) {
        events.append(events.empty() ? "" : ",").append(text);
    };
    std::map<uint64_t, std::string_view> states;
    for (const auto& [subject, event] : earlier_)
        if (event.first >= after) states.emplace(event.first, event.second);
    for (const auto& [number, text] : states) put(text);
    const uint64_t end = first_ + entries_.size(), from = std::clamp(after, first_, end);
    const uint64_t next = std::min(end, from + limits_.response_events_max);
    for (uint64_t number = from; number < next; ++number) put(entries_[number - first_].text);

    std::string text = boost::json::serialize(header_);
    text.pop_back();
    return fmt::format(R"({},"next":{},"more":{},"now":{},"events":[{}]}})", text, next, next < end,
                       now_ms(), events);
}

uint64_t RunLog::now_ms() const {
    return static_cast<uint64_t>((Clock::now() - started_) / std::chrono::milliseconds(1));
}

uint64_t RunLog::time_of(uint64_t wall_ms) const {
    return std::min(wall_ms - std::min(wall_ms, started_wall_ms_), now_ms());
}

RunLog::Clock::duration RunLog::unread_for() const {
    const MutexLock lock(mutex_);
    return Clock::now() - read_at_;
}

uint64_t RunLog::wakings() const {
    const MutexLock lock(mutex_);
    return wakings_;
}

bool RunLog::is_resting() const {
    return wakings_ == 0 || Clock::now() - read_at_ > limits_.rest_after;
}

bool RunLog::wait_turn(std::chrono::milliseconds pause) {
    UniqueLock lock(mutex_);
    changed_.wait_for(lock.native(), pause, [this]() REQUIRES(mutex_) { return is_closed_; });
    if (wakings_ != 0 && is_resting() && !std::exchange(has_rested_, true))
        append({{"type", "rest"}, {"on", true}}, "rest");
    changed_.wait(lock.native(), [this]() REQUIRES(mutex_) { return is_closed_ || !is_resting(); });
    return !is_closed_;
}

void RunLog::close() {
    const MutexLock lock(mutex_);
    is_closed_ = true;
    changed_.notify_all();
}

}  // namespace holdfast::app
