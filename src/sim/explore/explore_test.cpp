// Whole explorations: of the engines as they are, and with faults that the test adds around them.
#include <set>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/check.h"
#include "base/random.h"
#include "sim/explore/confirm.h"
#include "sim/explore/search.h"

namespace holdfast::sim::explore {
namespace {

/// Raft, with a fault.
class Faulty final : public Protocol {
  public:
    enum class Fault : uint8_t { none, forgets_journal, drops_entries, checks_payload };
    explicit Faulty(Fault fault, bool is_symmetric = true)
        : fault_(fault), is_symmetric_(is_symmetric) {}

    Traits traits() const override { return {.is_symmetric = is_symmetric_, .dishonest = {}}; }
    const consensus::Members& members() const override { return raft_->members(); }
    std::unique_ptr<consensus::Engine> restore(NodeId self, const consensus::Base& base,
                                               const std::vector<consensus::JournalRecord>& records,
                                               Instant now,
                                               consensus::Effects& out) const override {
        if (fault_ == Fault::forgets_journal) return raft_->restore(self, base, {}, now, out);
        return raft_->restore(self, base, records, now, out);
    }
    std::unique_ptr<consensus::Engine> clone(const consensus::Engine& engine) const override {
        return raft_->clone(engine);
    }
    void digest(const consensus::Engine& engine, consensus::Digest& digest) const override {
        raft_->digest(engine, digest);
    }
    std::vector<std::string> broken_invariants(const consensus::Engine& engine) const override {
        CHECK(fault_ != Fault::checks_payload || engine.status().final == Height{}, "no block");
        return raft_->broken_invariants(engine);
    }
    std::vector<Promise> promises(ByteView record, const consensus::Engine& engine) const override {
        return raft_->promises(record, engine);
    }
    std::vector<Fact> carry(const Fact& message) const override {
        const bool is_lost = fault_ == Fault::drops_entries && message.to == NodeId(3) &&
                             describe(*message.bytes).contains("last");
        return is_lost ? std::vector<Fact>{} : std::vector{message};
    }
    std::string describe(ByteView message) const override { return raft_->describe(message); }

  private:
    std::unique_ptr<Protocol> raft_ = raft_protocol(3);
    Fault fault_;
    bool is_symmetric_;
};

Exploration explored(const Protocol& protocol, const EngineBounds& bounds) {
    Moves moves(protocol, bounds);
    Exploration result;
    search(moves, result, {});
    return result;
}

TEST(Explore, EnginesAgreeAndMakeProgressInOneView) {
    for (const char* engine : {"raft", "paxos", "bft"}) {
        SCOPED_TRACE(engine);
        const bool is_bft = engine == std::string_view("bft");
        const auto result = explore_engine(
            {.engine = engine, .members = is_bft ? 4U : 3U, .views = 1, .has_crashes = !is_bft});
        ASSERT_TRUE(result);
        EXPECT_FALSE(result->violation) << result->violation->what;
        EXPECT_EQ(result->incomplete, "");
        EXPECT_GT(result->states, 50U);
    }
}

TEST(Explore, LeadershipThatACrashErasesIsNoPromise) {
    const auto result = explore_engine({.engine = "paxos",
                                        .views = 2,
                                        .proposals = 0,
                                        .has_crashes = true,
                                        .slow_writes = 1,
                                        .is_safety_only = true});
    ASSERT_TRUE(result);
    EXPECT_FALSE(result->violation) << result->violation->what;
    EXPECT_EQ(result->incomplete, "");
}

TEST(Explore, ForgottenVoteIsFoundWithAShortSchedule) {
    const auto result =
        explored(Faulty(Faulty::Fault::forgets_journal),
                 {.views = 1, .proposals = 0, .has_crashes = true, .is_safety_only = true});
    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->rule, "promises");
    EXPECT_EQ(std::ranges::count_if(result.violation->schedule,
                                    [](const std::string& line) { return line.contains("crash"); }),
              1);
    EXPECT_LE(result.violation->schedule.size(), 12U);
}

TEST(Explore, MemberThatNeverGetsTheNextBlockIsNoProgress) {
    const auto result = explored(Faulty(Faulty::Fault::drops_entries), {.views = 1});
    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->kind, Counterexample::Kind::progress);
}

TEST(Explore, FailedCheckIsAResultWithASchedule) {
#ifdef __has_feature
#if __has_feature(address_sanitizer)
    GTEST_SKIP() << "the step that is left loses its memory";
#endif
#endif
    const auto result =
        explored(Faulty(Faulty::Fault::checks_payload), {.views = 1, .is_safety_only = true});
    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->kind, Counterexample::Kind::check);
    EXPECT_TRUE(result.violation->what.contains("no block"));
    EXPECT_TRUE(result.violation->schedule.back().contains("AppendReply"));
}

TEST(Explore, LimitOfStatesGivesNoVerdict) {
    const auto result = explore_engine({.part_states_max = 100});
    ASSERT_TRUE(result);
    EXPECT_FALSE(result->violation);
    EXPECT_EQ(result->incomplete, "single members have more than 100 states");
}

TEST(Explore, MembersThatAreNotKeptAreMadeAgain) {
    const auto all = explore_engine({.views = 1, .is_safety_only = true});
    const auto few = explore_engine({.views = 1, .is_safety_only = true, .members_kept_max = 3});
    EXPECT_EQ(few->states, all->states);
    EXPECT_EQ(few->part_states, all->part_states);
}

TEST(Explore, RefusesWhatItCannotDo) {
    for (const EngineBounds& bounds : std::vector<EngineBounds>{{.engine = "pow"},
                                                                {.engine = "bft", .members = 3},
                                                                {.members = 6},
                                                                {.views = 0},
                                                                {.has_stores = true},
                                                                {.single_votes = true}})
        EXPECT_EQ(explore_engine(bounds).error().code, errc::cannot_explore);
}

// ------------------------------------------------------------------ against plain random schedules

struct Walk {
    Tuple states{};
    std::vector<MemberInput> turns;
};

Walk walked(Moves& moves, uint64_t seed) {
    constexpr int tries = 200;
    const EngineBounds& bounds = moves.bounds();
    Random random(seed);
    Histories histories(moves);
    RealRun run(moves, histories, bounds.views);
    std::vector<MemberInput> turns;
    uint64_t proposals = 0;
    for (int i = 0; i < tries; ++i) {
        MemberInput turn{random.below(moves.starts().size()),
                         static_cast<InputId>(random.below(bounded_act_count))};
        const std::vector<InputId>& inbox = run.inbox(turn.seat);
        if (!inbox.empty() && random.chance(3, 4))
            turn.input = inbox[inbox.size() - 1 - random.below(random.below(inbox.size()) + 1)];
        const StepId step = run.step_of(turn);
        if (step == no_step || moves.step(step).view > bounds.views) continue;
        if (turn.input == input_of(LocalAction::propose) &&
            moves.protocol().traits().leaves_views && ++proposals > bounds.proposals)
            continue;
        turns.push_back(turn);
        EXPECT_FALSE(run.take(turn.seat, step));
    }
    return {run.states(), turns};
}

void expect_worlds_hold_all_walks(const Protocol& protocol, const EngineBounds& bounds) {
    constexpr uint64_t walks = 300;
    Moves moves(protocol, bounds);
    TupleSet open;
    for (uint64_t seed = 0; seed < walks; ++seed) open.insert(walked(moves, seed).states);
    ASSERT_GT(open.size(), walks / 2);
    Exploration result;
    search(moves, result, [&](const World& world) {
        std::vector<bool> is_here(moves.states());
        for (size_t seat = 0; seat < world.seats(); ++seat)
            for (const World::LocalState& place : world.places(seat)) is_here[place.state] = true;
        std::erase_if(open, [&](const Tuple& states) {
            return std::all_of(states.begin(), states.begin() + std::ssize(moves.starts()),
                               [&](StateId state) { return is_here[state]; });
        });
    });
    EXPECT_FALSE(result.violation);
    EXPECT_EQ(open.size(), 0U);
}

TEST(Explore, EveryRealRunEndsInsideOneWorld) {
    expect_worlds_hold_all_walks(
        Faulty(Faulty::Fault::none, false),
        {.views = 2, .proposals = 0, .has_crashes = true, .is_safety_only = true});
    expect_worlds_hold_all_walks(*paxos_protocol(3),
                                 {.views = 2, .proposals = 1, .is_safety_only = true});
    const EngineBounds bft{.views = 2, .views_ahead = 0, .is_safety_only = true};
    expect_worlds_hold_all_walks(*bft_protocol(NodeId(3), bft), bft);
}

// A number stands for the first member that had its digest, and for copies of copies of it. Another
// member that is never copied takes the same inputs: it must keep that digest, and make the same
// facts. So a field that `clone` or `digest` leaves out by mistake shows here.
void expect_digests_suffice(const Protocol& protocol, const EngineBounds& bounds) {
    constexpr uint64_t walks = 150;
    Moves moves(protocol, bounds);
    for (uint64_t seed = 0; seed < walks; ++seed) {
        std::vector<Member> members;
        Tuple states{};
        for (const StepId start : moves.starts()) {
            StepOutput visible;
            states.at(members.size()) = moves.step(start).target;
            members.emplace_back(protocol, bounds, moves.id_of(moves.step(start).target), visible);
        }
        for (const auto& [seat, input] : walked(moves, seed).turns) {
            SCOPED_TRACE(fmt::format("seed {}: {}", seed, moves.describe(states.at(seat), input)));
            const Step& step = moves.step(moves.step_of(states.at(seat), input));
            StepOutput visible;
            if (input < act_count)
                members[seat].take(static_cast<LocalAction>(input), visible);
            else
                members[seat].take(moves.fact(input), visible);
            states.at(seat) = step.target;
            ASSERT_EQ(members[seat].digest(), moves.member(step.target)->digest());
            std::set<InputId> facts;
            for (const Fact& fact : visible.facts) facts.insert(moves.intern(fact));
            ASSERT_EQ(facts, std::set(step.facts.begin(), step.facts.end()));
        }
    }
}

TEST(Explore, MembersWithOneDigestReactAlike) {
    const EngineBounds all{
        .views = 3, .proposals = 2, .has_crashes = true, .has_stores = true, .slow_writes = 1};
    for (const EngineBounds& bounds : {all, EngineBounds{.views = 3, .proposals = 2}}) {
        expect_digests_suffice(*raft_protocol(3), bounds);
        expect_digests_suffice(*paxos_protocol(3), bounds);
    }
    const EngineBounds bft{.views = 3, .has_crashes = true, .slow_writes = 1, .single_votes = true};
    for (const EngineBounds& bounds : {bft, EngineBounds{.views = 3}})
        expect_digests_suffice(*bft_protocol(NodeId(1), bounds), bounds);
}

}  // namespace
}  // namespace holdfast::sim::explore
