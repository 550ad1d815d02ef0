// All that can be true while the members have promised certain things: every fact that they can
// have made, and every state in which each of them can have been. It only grows, or is rewound.
#pragma once

#include "sim/explore/histories.h"
#include "sim/explore/tuple.h"

namespace holdfast::sim::explore {

/// One step of a member: from its place number `from`, by `input`.
struct Cause {
    static constexpr uint32_t start = UINT32_MAX;
    uint32_t seat = 0;
    uint32_t from = start;
    InputId input = 0;
};

class World {
  public:
    /// A state of a member, with what it has promised on the way there.
    struct Place {
        HistoryId history = 0;
        StateId state = 0;
        Cause cause;
    };

    World(Moves& moves, Histories& histories, uint64_t view_max);

    /// Adds the pledge, and all that follows from it.
    void include(PledgeId pledge);
    /// Takes back the last call of `include`.
    void rewind();
    /// Pledges that some state of a member would make next, oldest first. Some are included.
    [[nodiscard]] const std::vector<PledgeId>& offered() const { return offered_; }
    [[nodiscard]] const std::vector<PledgeId>& included() const { return included_; }
    [[nodiscard]] bool includes(PledgeId id) const {
        return id < pledges_.size() && pledges_[id].is_included;
    }

    [[nodiscard]] size_t seats() const { return sides_.size(); }
    [[nodiscard]] const std::vector<Place>& places(size_t seat) const {
        return sides_[seat].places;
    }
    [[nodiscard]] const std::vector<InputId>& inbox(size_t seat) const {
        return sides_[seat].inbox;
    }
    /// The last steps of a broken rule; empty if none is broken.
    [[nodiscard]] const std::vector<Cause>& suspects() const { return suspects_; }
    /// The facts that these steps depend on, by ascending number.
    [[nodiscard]] std::vector<InputId> facts_behind(std::vector<Cause> causes) const;
    [[nodiscard]] uint64_t view_max() const { return view_max_; }

  private:
    /// A step that needs a pledge.
    struct Waiting {
        const Histories::Change* change = nullptr;
        StepId step = 0;
        Cause cause;
    };
    struct Pledged {
        bool is_included = false;
        std::vector<Waiting> waiting;
    };
    struct Side {
        std::vector<Place> places;
        std::vector<InputId> inbox;
        size_t places_done = 0, inbox_done = 0;  ///< all their combinations were tried
    };
    /// The sizes before a call of `include`.
    struct Mark {
        Tuple places{}, inboxes{};
        size_t facts = 0, taken = 0, heard = 0, waits = 0;
    };
    struct Known {
        bool exists = false;
        std::optional<Cause> cause;  ///< none: forged
    };

    void close();
    bool close(uint32_t seat);
    void attempt(const Place& place, Cause cause);
    void take(const Waiting& next);
    void arrive(HistoryId history, StepId id, Cause cause);
    void add(InputId id, std::optional<Cause> cause);

    Moves& moves_;
    Histories& histories_;
    uint64_t view_max_;
    std::vector<Side> sides_;
    std::vector<Cause> suspects_;
    std::vector<Mark> marks_;
    std::vector<Pledged> pledges_;
    std::vector<PledgeId> included_, offered_;
    std::vector<PledgeId> waits_;  ///< one for each waiting step, oldest first

    std::vector<InputId> facts_;
    std::vector<Known> known_;      ///< by fact
    std::vector<InputId> claimed_;  ///< by subject; 0: nothing
    std::vector<InputId> heard_;    ///< by the dishonest member
    std::optional<size_t> forged_from_;
    /// With which histories a step was taken, or a state reached.
    std::vector<std::vector<HistoryId>> taken_with_, reached_with_;
    std::vector<StepId> taken_;
};

}  // namespace holdfast::sim::explore
