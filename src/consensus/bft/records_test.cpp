// No record is too large for the journal, however much a step has to write.
#include "consensus/bft/records.h"

#include <gtest/gtest.h>

#include "consensus/bft/messages.h"
#include "consensus/bft/testing/family_test.h"
#include "crypto/hash.h"

namespace holdfast::bft {
namespace {

constexpr size_t payload_bytes = size_t{8} << 20;  ///< the largest that a genesis allows

Candidate full_block(View view) {
    Candidate candidate{
        .proposal = {.place = {.epoch = 0, .view = view}, .parent = {}, .height = Height(view)},
        .digest = {},
        .signature = {},
        .payload = make_buffer(Bytes(payload_bytes, static_cast<uint8_t>(view)))};
    candidate.proposal.payload_hash = crypto::sha256(*candidate.payload);
    candidate.digest = candidate.proposal.digest();
    return candidate;
}

TEST(Records, AreSplitBeforeTheyOutgrowTheJournal) {
    constexpr View views = 3;
    Record record;
    record.incarnation = 7;
    record.floor = EpochView{.epoch = 0, .view = 1};
    for (View view = 1; view <= views; ++view) record.candidates.push_back(full_block(view));
    const Statement skip{.kind = StatementKind::skip, .epoch = 0, .view = 2, .digest = {}};
    record.statements.push_back({skip, {}});
    std::vector<consensus::JournalRecord> journal;
    for (const Record& part : split(record)) {
        journal.push_back({consensus::Token(journal.size() + 1), encode(part)});
        EXPECT_LE(journal.back().bytes->size(), record_bytes_max);
    }
    const auto whole = restore_state(journal);
    ASSERT_TRUE(whole);
    EXPECT_EQ(whole->candidates.size(), views);
    EXPECT_EQ(whole->gate.floor(), *record.floor);
    EXPECT_NE(whole->gate.find(place_of(skip), StatementKind::skip), nullptr);
}

// A node that lost its journal may sign again above a floor. Without the floor, it must not.
TEST(Records, StayForgetfulIfTheLastPartIsTorn) {
    Record lost;
    lost.incarnation = 7;
    lost.forgetful = true;
    Record found;
    found.incarnation = 7;
    found.floor = EpochView{.epoch = 0, .view = 9};
    for (View view = 1; view <= 2; ++view) found.candidates.push_back(full_block(view));
    const std::vector<Record> parts = split(found);
    ASSERT_EQ(parts.size(), 2U);
    std::vector<consensus::JournalRecord> journal{{consensus::Token(1), encode(lost)},
                                                  {consensus::Token(2), encode(parts.front())}};
    const auto torn = restore_state(journal);
    ASSERT_TRUE(torn);
    EXPECT_TRUE(torn->forgetful);
    journal.push_back({consensus::Token(3), encode(parts.back())});
    const auto whole = restore_state(journal);
    ASSERT_TRUE(whole);
    EXPECT_FALSE(whole->forgetful);
    EXPECT_EQ(whole->gate.floor(), *found.floor);
}

// Finality is late, so several full blocks are open when a node writes a full record.
TEST(Records, HoldFullBlocksWhileFinalityIsLate) {
    constexpr uint64_t nodes = 4;
    consensus::Cluster cluster(family(), {{"journal", 1}, {"payload", payload_bytes}}, {});
    consensus::Members members{.epoch = 1, .voters = {}};
    for (uint64_t id = 1; id <= nodes; ++id)
        members.voters.push_back(
            {.id = NodeId(id), .weight = 1, .voting_key = family().voting_key(NodeId(id))});
    for (const consensus::Voter& voter : members.voters) cluster.add(voter.id, members);
    const auto is_final_vote = [](const consensus::Packet& packet) {
        if (packet.bytes->size() > payload_bytes) return false;
        const auto body = decode(*packet.bytes);
        const auto* vote = std::get_if<Vote>(&*body);
        const auto* certified = std::get_if<Certified>(&*body);
        return (vote != nullptr &&
                vote->signed_statement.statement.kind == StatementKind::finalize) ||
               (certified != nullptr &&
                certified->certificate.statement.kind == StatementKind::finalize);
    };
    std::deque<consensus::Packet> late;
    uint8_t blocks = 0;
    for (int rounds = 0; rounds < 100 && blocks < 3; ++rounds) {
        while (!cluster.packets().empty()) {
            if (!is_final_vote(cluster.packets().front())) {
                cluster.deliver_packet(0);
                continue;
            }
            late.push_back(cluster.packets().front());
            cluster.packets().pop_front();
        }
        for (auto& [id, machine] : cluster.machines()) {
            if (!machine.need) continue;
            const consensus::RequestId request_id = machine.need->request_id;
            machine.need.reset();
            cluster.feed(id, consensus::PayloadReady{request_id,
                                                     make_buffer(Bytes(payload_bytes, ++blocks))});
        }
    }
    // The oldest becomes final while the others are open.
    for (const consensus::Packet& packet : late) {
        const auto body = decode(*packet.bytes);
        const auto* vote = std::get_if<Vote>(&*body);
        if (vote != nullptr && vote->signed_statement.statement.view == 1)
            cluster.feed(packet.to, consensus::Received{packet.from, packet.bytes});
    }
    for (int rounds = 0; rounds < 4; ++rounds) {
        for (uint64_t id = 1; id <= nodes; ++id) cluster.ring(NodeId(id));
        while (!cluster.packets().empty()) cluster.deliver_packet(0);
    }
    size_t largest = 0;
    for (const auto& [id, machine] : cluster.machines())
        for (const consensus::JournalRecord& record : machine.journal)
            largest = std::max(largest, record.bytes->size());
    EXPECT_GT(largest, payload_bytes);
    EXPECT_LE(largest, record_bytes_max);
    EXPECT_GE(cluster.history().size(), 1U);
    EXPECT_TRUE(cluster.problems().empty());
}

}  // namespace
}  // namespace holdfast::bft
