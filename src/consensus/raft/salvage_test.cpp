// What the remaining journals show about entries that may have been committed.
#include <gtest/gtest.h>

#include "consensus/raft/raft.h"
#include "consensus/raft/records.h"

namespace holdfast::raft {
namespace {

using consensus::GapPolicy;

const consensus::Base base{
    .applied = Height(0),
    .checkpoint = {},
    .members = {.epoch = 0, .voters = {{.id = NodeId(1)}, {.id = NodeId(2)}, {.id = NodeId(3)}}}};

/// A journal with an entry of this term for each letter, after entry `after`.
consensus::JournalRecords journal(uint64_t after, uint64_t term, std::string_view letters) {
    Record record{.start = checkpoint_of(base), .first = Index(after + 1)};
    record.start->index = Index(after);
    record.start->term = after == 0 ? Term{} : Term(1);
    record.start->position = Height(after);
    for (const char letter : letters)
        record.entries.push_back({.term = Term(term),
                                  .kind = EntryKind::payload,
                                  .position = Height(after + record.entries.size() + 1),
                                  .proposer = NodeId(1),
                                  .data = make_buffer({static_cast<uint8_t>(letter)})});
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

TEST(RaftSalvage, TheLogThatAnElectionWouldPreferIsKept) {
    EXPECT_EQ(found({journal(0, 1, "abc"), journal(0, 2, "ab")}), "ab");
    EXPECT_EQ(found({journal(0, 1, "ab"), journal(0, 1, "abc")}), "abc");
}

// Like the journal of a member that lost its disk, and rejoined while this one was away.
TEST(RaftSalvage, AJournalThatBeginsLaterIsReported) {
    const auto later = journal(4, 1, "ef");
    EXPECT_EQ(found({journal(0, 1, "ab"), later}), "salvage.gap");
    EXPECT_EQ(found({journal(0, 1, "ab"), later}, GapPolicy::accept), "ab");
}

}  // namespace
}  // namespace holdfast::raft
