// Messages, checkpoints, configurations and journal records: decoding returns what was encoded, and
// refuses everything else.
#include <gtest/gtest.h>

#include "consensus/raft/inspect.h"
#include "consensus/testing/messages_test.h"

namespace holdfast::raft {
namespace {

Configuration some_configuration() {
    return {.epoch = 7,
            .voters = {{NodeId(1), 11}, {NodeId(2), 0}, {NodeId(5), 55}},
            .outgoing = {{NodeId(1), 10}, {NodeId(2), 0}}};
}

Entry some_entry(EntryKind kind, uint64_t term, uint64_t position) {
    Bytes data;
    if (kind == EntryKind::payload) data = {1, 2, 3};
    if (kind == EntryKind::configuration) data = encoded(Change{some_configuration(), Index(1)});
    return {.term = Term(term),
            .kind = kind,
            .position = Height(position),
            .proposer = NodeId(3),
            .epoch = 4,
            .data = make_buffer(std::move(data))};
}

Append some_append() {
    return {.previous = {Term(2), Index(9)},
            .commit = Index(8),
            .round = 5,
            .entries = {some_entry(EntryKind::payload, 2, 6), some_entry(EntryKind::no_op, 3, 6),
                        some_entry(EntryKind::configuration, 3, 6)}};
}

std::vector<Body> some_bodies() {
    return {
        VoteRequest{.ballot = Ballot::poll,
                    .transfer = true,
                    .seat_incarnation = 9,
                    .last = {Term(1), Index(2)}},
        VoteReply{.ballot = Ballot::vote, .granted = true},
        some_append(),
        AppendReply{.accepted = true, .index = Index(3), .hint = {Term(1), Index(2)}, .round = 4},
        CatchUpNotice{.upto = Height(5), .round = 6},
        TimeoutNow{},
        ReadRequest{.requester = {7, 1}, .number = 2},
        ReadReply{.requester = {7, 1}, .number = 2, .granted = true, .height = Height(3)},
        AheadNotice{.upto = Height(9)},
        Declined{}};
}

const Header header{.term = Term(3), .identity = {.incarnation = 77, .rejoined = true}};

TEST(Encoding, EachMessageHasOneEncoding) {
    consensus::expect_one_encoding(header, some_bodies(), decode);
}

TEST(Encoding, AppendsThatWouldBreakALogAreRefused) {
    const auto refused = [](const Append& append) {
        return !decode(*encode(header, append)).has_value();
    };
    EXPECT_FALSE(refused(some_append()));
    Append falling = some_append();
    falling.entries[1].term = Term(1);
    EXPECT_TRUE(refused(falling)) << "terms fall";
    Append ahead = some_append();
    ahead.entries[2].term = Term(4);
    EXPECT_TRUE(refused(ahead)) << "an entry newer than its leader";
    Append skipping = some_append();
    skipping.entries[1].position = Height(7);
    EXPECT_TRUE(refused(skipping)) << "a no-op takes no position";
    Append broken = some_append();
    broken.entries[2].data = make_buffer({1});
    EXPECT_TRUE(refused(broken)) << "a configuration that does not decode";
    Append huge = some_append();
    huge.previous.index = Index(ordinal_max + 1);
    EXPECT_TRUE(refused(huge)) << "an index that could wrap";
}

TEST(Encoding, ConfigurationsAreAscendingAndNotEmpty) {
    Change change{.configuration = some_configuration(), .committed = Index(7)};
    EXPECT_EQ(*decoded<Change>(encoded(change)), change);
    change.configuration.voters[1].id = NodeId(1);
    EXPECT_FALSE(decoded<Change>(encoded(change)).has_value());
    change.configuration.voters.clear();
    EXPECT_FALSE(decoded<Change>(encoded(change)).has_value());
}

TEST(Encoding, SuperblocksComeBackUnchanged) {
    const Checkpoint checkpoint{.index = Index(5),
                                .term = Term(2),
                                .position = Height(3),
                                .configuration = some_configuration()};
    EXPECT_EQ(*decoded<Checkpoint>(encoded(checkpoint)), checkpoint);
    Bytes bytes = encoded(checkpoint);
    bytes.pop_back();
    EXPECT_FALSE(decoded<Checkpoint>(bytes).has_value());
}

TEST(Encoding, RecordsComeBackUnchanged) {
    const Checkpoint checkpoint{.index = Index(5),
                                .term = Term(2),
                                .position = Height(3),
                                .configuration = some_configuration()};
    const HardState hard_state{.term = Term(4),
                               .vote = NodeId(2),
                               .boot = 3,
                               .identity = {.incarnation = 9, .rejoined = true}};
    for (int parts = 1; parts < 8; ++parts) {
        Record record;
        if ((parts & 1) != 0) record.hard_state = hard_state;
        if ((parts & 2) != 0) record.start = checkpoint;
        if ((parts & 4) != 0) {
            record.first = Index(6);
            record.entries = some_append().entries;
        }
        const Buffer bytes = encode(record);
        const auto again = decode_record(*bytes);
        ASSERT_TRUE(again.has_value());
        EXPECT_EQ(again->hard_state, record.hard_state);
        EXPECT_EQ(again->start, record.start);
        EXPECT_EQ(again->entries.size(), record.entries.size());
        EXPECT_EQ(*encode(*again), *bytes);
    }
    EXPECT_FALSE(decode_record({}).has_value());
    EXPECT_FALSE(decode_record(Bytes{8}).has_value());
}

}  // namespace
}  // namespace holdfast::raft
