// Time for a run whose course is written as plain steps: do something, wait, do the next thing.
// Everything else happens while it waits. After a broken rule, no wait takes any time.
#pragma once

#include <deque>

#include "base/random.h"
#include "sim/plan/outcome.h"
#include "sim/world/observer_list.h"
#include "sim/world/schedule.h"

namespace holdfast::sim {

class Script {
  public:
    explicit Script(uint64_t seed);

    [[nodiscard]] Schedule& schedule() { return schedule_; }
    [[nodiscard]] Duration now() const { return schedule_.now(); }
    [[nodiscard]] Random& random() { return random_; }
    /// Uniform between these two.
    Duration a_while(Duration least, Duration most);
    template <class List>
    auto& any_of(List& list) {
        return list[random_.below(std::size(list))];
    }

    void after(Duration time, std::function<void()> action);
    void every(Duration mean, std::function<void()> action);
    /// Returns whether `is_done` became true. It is asked ten times a second.
    bool wait(Duration most, const std::function<bool()>& is_done = {});
    /// Breaks the rule `checker` if `what` does not happen in that time.
    void demand(std::string_view checker, Duration within, const std::string& what,
                const std::function<bool()>& is_done);

    /// Its violations are those of the run. It must outlive this.
    void add_watch(std::string ledger, const ObserverList& watch);
    void violate(std::string_view checker, std::string what);
    [[nodiscard]] bool is_broken() const;
    /// For the story that is printed with a violation.
    void note(std::string_view text);
    /// For the report: how often something has happened.
    void count(std::string_view what) { ++counts_[std::string(what)]; }
    /// Without coverage points and blocks.
    [[nodiscard]] Outcome outcome() const;

  private:
    uint64_t seed_;
    Random random_;
    Schedule schedule_;
    std::vector<std::pair<std::string, const ObserverList*>> watches_;
    std::vector<Violation> violations_;
    std::map<std::string, uint64_t> counts_;
    std::deque<std::string> story_;
    uint64_t trace_ = 0, events_ = 0;
};

}  // namespace holdfast::sim
