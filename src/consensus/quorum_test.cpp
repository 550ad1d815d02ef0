// Compares the quorum library with a naive implementation that tries everything: on all small
// inputs, and on random larger ones.
#include "consensus/quorum.h"

#include <limits>
#include <set>

#include <gtest/gtest.h>

#include "base/random.h"
#include "consensus/seats.h"

namespace holdfast::consensus {
namespace {

// The highest value that more than half have reached: tries each.
uint64_t naive_majority(const std::vector<uint64_t>& values) {
    uint64_t best = 0;
    for (const uint64_t candidate : values) {
        size_t have = 0;
        for (const uint64_t value : values) have += value >= candidate ? 1 : 0;
        if (have * 2 > values.size()) best = std::max(best, candidate);
    }
    return best;
}

Members members_of(const std::vector<uint64_t>& weights) {
    Members members{.epoch = 1, .voters = {}};
    for (size_t i = 0; i < weights.size(); ++i)
        members.voters.push_back({.id = NodeId(i + 1), .weight = weights[i], .voting_key = {}});
    return members;
}

TEST(Quorum, MajorityReachesWhatADumbCountGives) {
    // All vectors of up to five values below four.
    for (size_t size = 1; size <= 5; ++size) {
        const auto all = static_cast<uint64_t>(1) << (2 * size);
        for (uint64_t code = 0; code < all; ++code) {
            std::vector<uint64_t> values;
            for (size_t i = 0; i < size; ++i) values.push_back(code >> (2 * i) & 3);
            ASSERT_EQ(reached_by_majority(values, uint64_t{99}), naive_majority(values));
        }
    }
    EXPECT_EQ(reached_by_majority(std::vector<uint64_t>{}, uint64_t{99}), 99U);
}

TEST(Quorum, MajoritiesOfOneSetAlwaysMeet) {
    for (uint32_t size = 1; size <= 8; ++size)
        for (uint32_t a = 0; a < 1U << size; ++a)
            for (uint32_t b = 0; b < 1U << size; ++b) {
                const auto is_quorum = [&](uint32_t set) {
                    return static_cast<size_t>(__builtin_popcount(set)) >= majority(size);
                };
                ASSERT_TRUE(!is_quorum(a) || !is_quorum(b) || (a & b) != 0);
            }
}

// The union of both sides is not enough: {1,2,3} -> {4,5,6} with 1, 4, 5, 6 agreed is no agreement.
TEST(Quorum, JointNeedsBothSides) {
    EXPECT_EQ(reached_by_both<uint64_t>({7, 7, 7}, {7, 0, 0}, 99), 0U);
    EXPECT_EQ(reached_by_both<uint64_t>({7, 7, 0}, {5, 5, 0}, 99), 5U);
    EXPECT_EQ(reached_by_both<uint64_t>({7, 7, 0}, {}, 99), 7U);
    Random random(1);
    for (int i = 0; i < 5000; ++i) {
        std::vector<uint64_t> a(random.between(1, 7));
        std::vector<uint64_t> b(random.between(1, 7));
        for (auto& value : a) value = random.below(5);
        for (auto& value : b) value = random.below(5);
        ASSERT_EQ(reached_by_both(a, b, uint64_t{99}),
                  std::min(naive_majority(a), naive_majority(b)));
    }
}

// If the whole divides by three, exactly two thirds are not enough: two of three could be a
// dishonest voter and an honest one, twice. Rounding up would accept that.
TEST(Quorum, ExactlyTwoThirdsIsNotEnough) {
    EXPECT_FALSE(more_than_two_thirds(4, 6));
    EXPECT_TRUE(more_than_two_thirds(5, 6));
    EXPECT_FALSE(more_than_two_thirds(2, 3));
    EXPECT_TRUE(more_than_two_thirds(3, 4));
    EXPECT_FALSE(includes_honest_voter(1, 4));
    EXPECT_FALSE(includes_honest_voter(0, 0));
    EXPECT_TRUE(includes_honest_voter(2, 6));
    EXPECT_FALSE(more_than_two_thirds(0, 0));
    // Two such parts share more than a third, whatever the whole.
    for (uint64_t whole = 1; whole <= 60; ++whole)
        for (uint64_t part = 0; part <= whole; ++part)
            if (more_than_two_thirds(part, whole)) {
                ASSERT_TRUE(includes_honest_voter(2 * part - whole, whole));
            }
}

TEST(Quorum, HugeWeightsDoNotOverflow) {
    constexpr uint64_t huge = std::numeric_limits<uint64_t>::max();
    const Members members = members_of({huge, huge, huge, huge});
    EXPECT_TRUE(total_weight(members) == Weight{huge} * 4);
    const Weight one = huge, whole = total_weight(members);
    EXPECT_FALSE(includes_honest_voter(one, whole));
    EXPECT_TRUE(includes_honest_voter(2 * one, whole));
    EXPECT_FALSE(more_than_two_thirds(2 * one, whole));
    EXPECT_TRUE(more_than_two_thirds(3 * one, whole));
}

// Random answers, repeated and changed ones included, compared with sets.
TEST(Quorum, VoteTallyAgreesWithSets) {
    Random random(3);
    for (int i = 0; i < 20'000; ++i) {
        const size_t seats = random.between(1, 7);
        VoteTally tally(seats);
        std::set<size_t> granted;
        std::set<size_t> refused;
        for (uint64_t votes = random.below(12); votes > 0; --votes) {
            const size_t seat = random.below(seats);
            const bool grants = random.chance(1, 2);
            tally.record(seat, grants);
            if (granted.contains(seat) || refused.contains(seat)) continue;
            (grants ? granted : refused).insert(seat);
        }
        Outcome expected = Outcome::pending;
        if (granted.size() * 2 > seats) expected = Outcome::won;
        if ((seats - refused.size()) * 2 <= seats) expected = Outcome::lost;
        ASSERT_EQ(tally.outcome(), expected);
    }
}

TEST(Quorum, JointOutcome) {
    using enum Outcome;
    for (const Outcome a : {pending, won, lost})
        for (const Outcome b : {pending, won, lost}) {
            Outcome expected = pending;
            if (a == won && b == won) expected = won;
            if (a == lost || b == lost) expected = lost;
            EXPECT_EQ(joint_outcome(a, b), expected);
        }
    EXPECT_EQ(VoteTally(0).outcome(), lost);
}

// A founder's seat without incarnation belongs only to its first journal, any other seat only to
// its incarnation.
TEST(Seats, WhoMaySit) {
    const Seat nameless{NodeId(1), 0};
    const Seat named{NodeId(1), 7};
    EXPECT_TRUE(matches_seat(nameless, {.incarnation = 7, .rejoined = false}));
    EXPECT_FALSE(matches_seat(nameless, {.incarnation = 8, .rejoined = true}));
    EXPECT_TRUE(matches_seat(named, {.incarnation = 7, .rejoined = true}));
    EXPECT_FALSE(matches_seat(named, {.incarnation = 8, .rejoined = true}));
    EXPECT_FALSE(matches_seat(nameless, {.incarnation = 0, .rejoined = true})) << "it has no seat";
    EXPECT_FALSE(matches_seat(named, {.incarnation = 0, .rejoined = true}));
}

}  // namespace
}  // namespace holdfast::consensus
