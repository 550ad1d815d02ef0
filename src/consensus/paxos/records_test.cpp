// No record outgrows the journal, however much a step has to write.
#include "consensus/paxos/records.h"

#include <gtest/gtest.h>

#include "consensus/paxos/testing/family_test.h"

namespace holdfast::paxos {
namespace {

constexpr size_t payload_bytes = size_t{8} << 20;  ///< the largest that a genesis allows
const consensus::Members members{
    .epoch = 1, .voters = {{.id = NodeId(1)}, {.id = NodeId(2)}, {.id = NodeId(3)}}};

Acceptance accepted(uint64_t slot, uint64_t round, uint8_t payload) {
    return {.slot = Slot(slot),
            .ballot = {.round = round, .proposer = NodeId(1), .incarnation = 1},
            .value = {.kind = Kind::payload,
                      .origin = {.proposer = NodeId(1)},
                      .data = make_buffer({payload})}};
}

// Two of three slots are learnt from others, while the journal still holds older values for them.
TEST(Records, ThatAreSplitClaimNoMoreThanTheyHold) {
    const Checkpoint genesis = checkpoint_of({.applied = {}, .checkpoint = {}, .members = members});
    const Record before{.hard_state = HardState{},
                        .start = genesis,
                        .chosen = {},
                        .accepted = {accepted(1, 1, 'x'), accepted(2, 1, 'y')}};
    const HardState promise{.ballot = {.round = 2, .proposer = NodeId(1), .incarnation = 1}};
    const Record record{
        .hard_state = promise,
        .chosen = Slot(2),
        .accepted = {accepted(1, 2, 'a'), accepted(2, 2, 'b'), accepted(3, 2, 'c')}};
    std::vector<consensus::JournalRecord> journal{{Token(1), encode(before)}};
    const std::vector<Record> parts = split(record, 1);
    ASSERT_EQ(parts.size(), 3);
    for (uint64_t part = 1; part <= parts.size(); ++part) {
        journal.push_back({Token(1 + part), encode(parts[part - 1])});
        const auto restored = restore_state(genesis, journal, alpha_slots);
        ASSERT_TRUE(restored);
        EXPECT_EQ(restored->hard_state, promise);
        EXPECT_EQ(restored->slots.chosen(), Slot(std::min<uint64_t>(part, 2)));
        for (uint64_t slot = 1; slot <= part; ++slot)
            EXPECT_EQ(restored->slots.find(Slot(slot))->token, Token(1 + slot));
    }
}

// The values of three full blocks are on the disks of a majority when their leader is gone.
class FullBlocks : public testing::Test {
  protected:
    void SetUp() override {
        for (const consensus::Voter& voter : members.voters) cluster_.add(voter.id, members);
        elect(1);
        for (uint8_t block = 1; block <= blocks; ++block) {
            consensus::Machine& leader = cluster_.machine(NodeId(1));
            ASSERT_TRUE(leader.need);
            const consensus::RequestId request_id = leader.need->request_id;
            leader.need.reset();
            cluster_.feed(NodeId(1), consensus::PayloadReady{
                                         request_id, make_buffer(Bytes(payload_bytes, block))});
        }
        for (size_t count = cluster_.packets().size(); count > 0; --count)
            cluster_.deliver_packet(0);
        cluster_.packets().clear();
        cluster_.crash(NodeId(1));
    }
    void settle() {
        while (!cluster_.packets().empty()) cluster_.deliver_packet(0);
    }
    void elect(uint64_t id) {
        for (int rings = 0; rings < 20; ++rings) {
            cluster_.ring(NodeId(id));
            settle();
            if (cluster_.machine(NodeId(id)).engine->status().role == "leader") return;
        }
        FAIL() << "node " << id << " does not lead";
    }
    void expect_all_blocks() {
        EXPECT_EQ(cluster_.history().size(), blocks);
        for (const std::string& problem : cluster_.problems()) ADD_FAILURE() << problem;
        for (const auto& [id, machine] : cluster_.machines())
            for (const consensus::JournalRecord& record : machine.journal)
                EXPECT_LE(record.bytes->size(), record_bytes_max);
    }

    static constexpr size_t blocks = 3;
    consensus::Cluster cluster_{paxos::family(), {{"payload", payload_bytes}}, {}};
};

TEST_F(FullBlocks, AreProposedAgainInSeveralRecords) {
    elect(2);
    expect_all_blocks();
}

TEST_F(FullBlocks, SurviveACrashBetweenTheseRecords) {
    consensus::Machine& machine = cluster_.machine(NodeId(2));
    machine.disk_waits = true;
    for (int rings = 0; rings < 20 && machine.writing.size() < 2; ++rings) {
        cluster_.ring(NodeId(2));
        settle();
        cluster_.sync(NodeId(2));
        settle();
    }
    ASSERT_GE(machine.writing.size(), 2U);
    cluster_.crash(NodeId(2), 1);
    cluster_.restart(NodeId(2));
    machine.disk_waits = false;
    cluster_.sync(NodeId(2));
    elect(2);
    expect_all_blocks();
}

}  // namespace
}  // namespace holdfast::paxos
