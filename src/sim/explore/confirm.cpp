// Tries random runs that make only the promises of the world. Runs that have promised and decided
// the same form a group, and each group is continued in turn. So the runs get past the few steps
// that must come in the right order. The seed is fixed.
#include "sim/explore/confirm.h"

#include "base/random.h"
#include "sim/explore/real_run.h"

namespace holdfast::sim::explore {
namespace {

constexpr uint64_t playouts_max = 30'000, tries_in_a_playout = 60;
constexpr size_t runs_in_a_group_max = 8;

struct Drawn {
    RealRun run;
    std::vector<MemberInput> schedule;
};

struct Confirmation {
    const World& world;
    Moves& moves;
    Histories& histories;
    Progress* progress;

    [[nodiscard]] std::optional<std::vector<MemberInput>> find() const {
        Random random(0);
        std::vector<std::vector<Drawn>> groups{{{RealRun(moves, histories, world.view_max()), {}}}};
        std::map<std::vector<uint32_t>, size_t> places;
        size_t turn = 0;
        for (uint64_t i = 0; i < playouts_max; ++i, turn = (turn + 1) % groups.size()) {
            Drawn next = groups[turn][random.below(groups[turn].size())];
            if (play_out(next, random) || stuck(next.run)) return next.schedule;
            const auto [place, is_new] = places.try_emplace(next.run.outcome(), groups.size());
            if (is_new) groups.emplace_back();
            std::vector<Drawn>& group = groups[place->second];
            // The first run of a group stays: its leaders have had no time to step down.
            if (group.size() < runs_in_a_group_max)
                group.push_back(std::move(next));
            else
                group[1 + random.below(group.size() - 1)] = std::move(next);
        }
        return std::nullopt;
    }

    /// Up to the next promise. True if a rule is broken.
    bool play_out(Drawn& drawn, Random& random) const {
        const uint64_t upsets_in = uint64_t{4} << random.below(5);
        for (uint64_t i = 0; i < tries_in_a_playout; ++i) {
            const MemberInput turn = draw_turn(drawn.run, upsets_in, random);
            const StepId step = drawn.run.step_of(turn);
            if (step == no_step) continue;
            const Histories::Change& change = drawn.run.change_of(turn.seat, step);
            const auto is_included = [&](PledgeId one) { return world.includes(one); };
            if (!std::ranges::all_of(change.pledges, is_included)) continue;
            if (moves.step(step).view > world.view_max() && !change.broken) continue;
            const Tuple states = drawn.run.states();
            const size_t facts = drawn.run.facts();
            const bool is_broken = drawn.run.take(turn.seat, step).has_value();
            if (is_broken || drawn.run.states() != states || drawn.run.facts() > facts)
                drawn.schedule.push_back(turn);
            if (is_broken || !change.pledges.empty()) return is_broken;
        }
        return false;
    }

    /// Mostly one of the newest messages: these lead furthest.
    [[nodiscard]] MemberInput draw_turn(const RealRun& run, uint64_t upsets_in,
                                        Random& random) const {
        constexpr std::array upsets{LocalAction::time_out, LocalAction::time_out,
                                    LocalAction::crash, LocalAction::crash_store};
        constexpr std::array usual{LocalAction::heartbeat, LocalAction::propose,
                                   LocalAction::write};
        const size_t seat = random.below(world.seats());
        const std::vector<InputId>& inbox = run.inbox(seat);
        if (random.chance(1, upsets_in))
            return {seat, input_of(upsets.at(random.below(upsets.size())))};
        if (inbox.empty() || random.chance(1, 4))
            return {seat, input_of(usual.at(random.below(usual.size())))};
        return {seat, inbox[inbox.size() - 1 - random.below(random.below(inbox.size()) + 1)]};
    }

    [[nodiscard]] std::optional<Counterexample> stuck(const RealRun& run) const {
        if (progress == nullptr) return std::nullopt;
        Tuple quiescent{};
        for (size_t seat = 0; seat < world.seats(); ++seat)
            quiescent.at(seat) = progress->quiesce(run.states().at(seat), run.inbox(seat));
        return progress->find_stall(quiescent);
    }

    /// Null if the schedule breaks no rule. Leaves out what arrives without having been sent.
    [[nodiscard]] std::optional<Counterexample> play(std::vector<MemberInput>& schedule) const {
        RealRun run(moves, histories, world.view_max());
        std::optional<Counterexample> broken;
        std::vector<std::string> lines;
        std::erase_if(schedule, [&](MemberInput turn) {
            const bool exists =
                turn.input < act_count || std::ranges::count(run.inbox(turn.seat), turn.input) > 0;
            const StepId step = exists && !broken ? run.step_of(turn) : no_step;
            if (step == no_step) return true;
            lines.push_back(moves.describe(run.states().at(turn.seat), turn.input));
            broken = run.take(turn.seat, step);
            return false;
        });
        if (!broken) broken = stuck(run);
        if (broken) broken->schedule.insert(broken->schedule.begin(), lines.begin(), lines.end());
        return broken;
    }

    [[nodiscard]] std::optional<Counterexample> shortened(std::vector<MemberInput> schedule) const {
        std::optional<Counterexample> found = play(schedule);
        for (size_t before = SIZE_MAX; found && schedule.size() < before;) {
            before = schedule.size();
            for (size_t i = before; i > 0; i = std::min(i - 1, schedule.size())) {
                std::vector<MemberInput> shorter = schedule;
                shorter.erase(shorter.begin() + static_cast<std::ptrdiff_t>(i - 1));
                auto again = play(shorter);
                if (!again || again->rule != found->rule) continue;
                found = std::move(again);
                schedule = std::move(shorter);
            }
        }
        return found;
    }
};

}  // namespace

std::optional<Counterexample> confirm(const World& world, Moves& moves, Histories& histories,
                                      Progress* progress) {
    const Confirmation confirmation{world, moves, histories, progress};
    const auto schedule = confirmation.find();
    return schedule ? confirmation.shortened(*schedule) : std::nullopt;
}

}  // namespace holdfast::sim::explore
