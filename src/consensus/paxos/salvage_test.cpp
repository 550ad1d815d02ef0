// What the remaining journals show about slots that may have been chosen.
#include <gtest/gtest.h>

#include "consensus/paxos/paxos.h"
#include "consensus/paxos/records.h"

namespace holdfast::paxos {
namespace {

using consensus::GapPolicy;

struct Vote {
    uint64_t slot = 0, round = 0;
    uint8_t payload = 0;
};

const consensus::Base base{
    .applied = Height(0),
    .checkpoint = {},
    .members = {.epoch = 0, .voters = {{.id = NodeId(1)}, {.id = NodeId(2)}, {.id = NodeId(3)}}}};

consensus::JournalRecords journal(const std::vector<Vote>& votes) {
    Record record{.start = checkpoint_of(base)};
    for (const Vote& vote : votes)
        record.accepted.push_back(
            {Slot(vote.slot),
             {.round = vote.round, .proposer = NodeId(vote.round), .incarnation = 1},
             {.kind = Kind::payload,
              .origin = {.proposer = NodeId(1), .epoch = 0, .view = vote.round},
              .data = make_buffer({vote.payload})}});
    return {{.token = consensus::Token(1), .bytes = encode(record)}};
}

/// The payloads that are found, or the error's name.
std::string found(const std::vector<consensus::JournalRecords>& journals,
                  GapPolicy gap = GapPolicy::refuse) {
    const auto ordered = salvage(base, journals, gap);
    if (!ordered) return std::string(ordered.error().code.name);
    std::string text;
    for (const consensus::Ordered& one : *ordered) text += static_cast<char>(one.payload->front());
    return text;
}

TEST(Salvage, OfASlotTheHighestBallotIsKept) {
    const auto older = journal({{1, 1, 'a'}, {2, 1, 'x'}});
    const auto newer = journal({{1, 1, 'a'}, {2, 2, 'b'}, {3, 2, 'c'}});
    EXPECT_EQ(found({older, newer}), "abc");
    EXPECT_EQ(found({newer, older}), "abc");
}

TEST(Salvage, ASlotThatIsNowhereIsReported) {
    const auto with_a_hole = journal({{1, 1, 'a'}, {3, 1, 'c'}});
    EXPECT_EQ(found({with_a_hole}), "salvage.gap");
    EXPECT_EQ(found({with_a_hole}, GapPolicy::accept), "a");
    EXPECT_EQ(found({with_a_hole, journal({{1, 1, 'a'}, {2, 1, 'b'}})}), "abc");
}

}  // namespace
}  // namespace holdfast::paxos
