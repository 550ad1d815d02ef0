// A search through whole states of the cluster, breadth first.
#include "sim/explore/confirm.h"

#include <set>

#include <fmt/format.h>

namespace holdfast::sim::explore {
namespace {

constexpr size_t cluster_states_max = 1'000'000;

class Confirmation {
  public:
    Confirmation(const World& world, const Suspicion& suspicion, Moves& moves, Histories& histories,
                 std::vector<InputId> facts)
        : world_(world),
          stuck_(suspicion.stuck),
          moves_(moves),
          histories_(histories),
          wanted_(std::move(facts)) {}

    std::optional<Counterexample> run() {
        Cluster first;
        for (size_t seat = 0; seat < world_.seats(); ++seat)
            enter(first, seat, moves_.starts()[seat]);
        all_.push_back({.cluster = &*seen_.insert(first).first});
        for (size_t at = 0; at < all_.size() && all_.size() < cluster_states_max; ++at) {
            const Cluster& cluster = *all_[at].cluster;
            if (cluster.states == stuck_) return with_schedule(no_progress(), at);
            for (const auto& [seat, input] : inputs(cluster))
                if (auto broken = attempt(at, seat, input))
                    return with_schedule(std::move(*broken), all_.size() - 1);
        }
        return std::nullopt;
    }

  private:
    struct Cluster {
        Tuple states{}, histories{};
        std::vector<InputId> facts;  ///< ascending
        auto operator<=>(const Cluster&) const = default;
    };
    struct Reached {
        const Cluster* cluster = nullptr;
        size_t parent = 0, seat = 0;
        InputId input = 0;
    };

    std::vector<std::pair<size_t, InputId>> inputs(const Cluster& cluster) {
        std::vector<std::pair<size_t, InputId>> all;
        std::vector<InputId> heard;
        for (const InputId id : cluster.facts) {
            const Fact& fact = moves_.fact(id);
            if (fact.kind == Fact::Kind::claim) continue;
            if (const auto seat = moves_.seat_of(fact.to))
                all.emplace_back(*seat, id);
            else
                heard.push_back(id);
        }
        for (const InputId id : moves_.forge(heard, world_.view_max()))
            if (std::ranges::binary_search(wanted_, id))
                all.emplace_back(*moves_.seat_of(moves_.fact(id).to), id);
        for (size_t seat = 0; seat < world_.seats(); ++seat)
            for (InputId act = 0; act < bounded_act_count; ++act) all.emplace_back(seat, act);
        return all;
    }

    std::optional<Counterexample> attempt(size_t at, size_t seat, InputId input) {
        const Cluster& before = *all_[at].cluster;
        const StepId step = moves_.step_of(before.states.at(seat), input);
        if (step == no_step) return std::nullopt;
        const Histories::Change& change = histories_.after(seat, before.histories.at(seat), step);
        if (!std::ranges::all_of(change.pledges,
                                 [&](PledgeId one) { return world_.includes(one); }))
            return std::nullopt;
        Cluster next = before;
        std::optional<Counterexample> broken = enter(next, seat, step);
        const auto [place, is_new] = seen_.insert(std::move(next));
        if (is_new || broken) all_.push_back({&*place, at, seat, input});
        return broken;
    }

    std::optional<Counterexample> enter(Cluster& cluster, size_t seat, StepId id) {
        const Step& step = moves_.step(id);
        if (step.violation != nullptr) return *step.violation;
        cluster.states.at(seat) = step.target;
        const Histories::Change& change = histories_.after(seat, cluster.histories.at(seat), id);
        if (change.broken) return broken_promise(step.target, moves_.promise(*change.broken));
        cluster.histories.at(seat) = change.history;
        for (const InputId fact : step.facts) {
            const bool is_claim = moves_.fact(fact).kind == Fact::Kind::claim;
            const auto place = std::ranges::lower_bound(cluster.facts, fact);
            if (place != cluster.facts.end() && *place == fact) continue;
            if (!is_claim && !std::ranges::binary_search(wanted_, fact)) continue;
            for (const InputId other : cluster.facts)
                if (is_claim && moves_.subject_of(other) == moves_.subject_of(fact))
                    return contradiction(moves_.fact(other), moves_.fact(fact));
            cluster.facts.insert(place, fact);
        }
        return std::nullopt;
    }

    static Counterexample contradiction(const Fact& first, const Fact& second) {
        return {.rule = first.rule,
                .what = fmt::format("{} is both \"{}\" and \"{}\"", first.subject,
                                    text_of(*first.bytes), text_of(*second.bytes)),
                .schedule = {}};
    }

    [[nodiscard]] Counterexample broken_promise(StateId state, const Promise& promise) const {
        return {.rule = "promises",
                .what = fmt::format("member {} contradicts its journal with {} of view {}",
                                    moves_.id_of(state), promise.subject, promise.view),
                .schedule = {}};
    }

    static Counterexample no_progress() {
        return {.kind = Counterexample::Kind::progress,
                .rule = "progress",
                .what = "after this schedule, a sound network brings no new block to all members",
                .schedule = {}};
    }

    [[nodiscard]] Counterexample with_schedule(Counterexample found, size_t at) const {
        for (; at != 0; at = all_[at].parent) {
            const Reached& one = all_[at];
            found.schedule.push_back(
                moves_.describe(all_[one.parent].cluster->states.at(one.seat), one.input));
        }
        std::ranges::reverse(found.schedule);
        return found;
    }

    const World& world_;
    std::optional<Tuple> stuck_;
    Moves& moves_;
    Histories& histories_;
    std::vector<InputId> wanted_;  ///< ascending
    std::set<Cluster> seen_;
    std::vector<Reached> all_;
};

}  // namespace

std::optional<Counterexample> confirm(const World& world, const Suspicion& suspicion, Moves& moves,
                                      Histories& histories) {
    std::vector<InputId> facts = world.facts_behind(suspicion.causes);
    if (auto found = Confirmation(world, suspicion, moves, histories, facts).run()) return found;
    for (size_t seat = 0; seat < world.seats(); ++seat)
        facts.insert(facts.end(), world.inbox(seat).begin(), world.inbox(seat).end());
    std::ranges::sort(facts);
    return Confirmation(world, suspicion, moves, histories, std::move(facts)).run();
}

}  // namespace holdfast::sim::explore
