// What members have promised, and which promises no member makes together.
#pragma once

#include "sim/explore/moves.h"

namespace holdfast::sim::explore {

/// What still binds one member: all its entries, and the other promises of its newest view.
using HistoryId = uint32_t;
/// A promise of one member, with the entries that it had from earlier views when it made it.
using PledgeId = uint32_t;

class Histories {
  public:
    explicit Histories(const Moves& moves) : moves_(moves) { intern({}); }

    static constexpr HistoryId empty = 0;

    struct Change {
        HistoryId history = 0;
        std::vector<PledgeId> pledges;    ///< the promises of the step that are new
        std::optional<PromiseId> broken;  ///< it contradicts the history
    };
    const Change& after(size_t seat, HistoryId before, StepId step);
    /// The history of a member that has made all its pledges among these.
    HistoryId of(size_t seat, std::span<const PledgeId> pledges);

    /// Whether a member that makes both breaks a promise.
    [[nodiscard]] bool conflict(PledgeId one, PledgeId other) const;
    [[nodiscard]] const Promise& promise_of(PledgeId id) const {
        return moves_.promise(pledges_[id].promise);
    }

  private:
    using Promises = std::vector<PromiseId>;  ///< ascending
    struct Pledge {
        size_t seat = 0;
        PromiseId promise = 0;
        Promises earlier;
        auto operator<=>(const Pledge&) const = default;
    };

    void add(size_t seat, PromiseId id, Change& change);
    HistoryId intern(Promises promises);
    /// Promises of a lower stage come first. Where members never leave views, all have the same.
    [[nodiscard]] uint64_t stage_of(PromiseId id) const {
        return leaves_views_ ? moves_.promise(id).view : 0;
    }
    [[nodiscard]] bool has_same_subject(PromiseId one, PromiseId other) const;
    [[nodiscard]] bool passes_over(const Pledge& later, const Pledge& entry) const;

    const Moves& moves_;
    bool leaves_views_ = moves_.protocol().traits().leaves_views;
    std::vector<const Promises*> histories_;
    std::map<Promises, HistoryId> history_ids_;
    std::vector<Pledge> pledges_;
    std::map<Pledge, PledgeId> pledge_ids_;
    std::unordered_map<uint64_t, Change> changes_;  ///< by history and step
};

}  // namespace holdfast::sim::explore
