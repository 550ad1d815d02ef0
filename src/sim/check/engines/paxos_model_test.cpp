// The model of Paxos: for each rule, a history that breaks it.
#include "sim/model/paxos_model.h"

#include <gtest/gtest.h>

#include "sim/check/testing/checkers_test.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

using testing::one, testing::two, testing::three;

paxos::Ballot ballot(uint64_t round, NodeId proposer) {
    return {.round = round, .proposer = proposer, .incarnation = 10 + proposer.value};
}

paxos::Value payload(std::string_view text) {
    return {.kind = paxos::Kind::payload,
            .origin = {.proposer = one, .epoch = 0, .view = 1},
            .data = make_buffer(to_bytes(text))};
}

class PaxosModelTest : public ::testing::Test {
  protected:
    PaxosModelTest() : models_(make_genesis(Plan{.engine = "paxos", .nodes = 3})) {
        for (const NodeId node : {one, two, three}) models_.on_start(node, {}, 10 + node.value);
    }

    void write(NodeId node, const paxos::Record& record) {
        const consensus::Token token = ++tokens_[node];
        models_.on_persist(node, {.token = token, .record = encode(record)});
        models_.on_disk_synced(node, token);
    }
    /// Promises the ballot, and accepts the text unless it is empty.
    void accept(NodeId node, const paxos::Ballot& in, uint64_t slot, std::string_view text) {
        paxos::Record record{.hard_state =
                                 paxos::HardState{in, 1, {.incarnation = 10 + node.value}}};
        if (!text.empty()) record.accepted = {{paxos::Slot(slot), in, payload(text)}};
        write(node, record);
    }
    void promise(NodeId node, const paxos::Ballot& in) { accept(node, in, 0, ""); }
    void send_message(NodeId node, const paxos::Ballot& in, const paxos::Body& body) {
        models_.on_message(node, *encode({in, {.incarnation = 10 + node.value}}, body));
    }
    void deliver(uint64_t height, std::string_view text) {
        models_.on_deliver(one, {.position = Height(height),
                                 .payload = make_buffer(to_bytes(text)),
                                 .origin = payload(text).origin,
                                 .checkpoint = {}});
    }
    /// How many rules of promises, values and order were broken since the last call.
    std::array<size_t, 3> found() {
        const auto problems = std::exchange(models_.problems, {});
        return {problems.promise.size(), problems.chosen.size(), problems.order.size()};
    }
    static constexpr std::array<size_t, 3> nothing{0, 0, 0};

    PaxosModel models_;
    std::map<NodeId, consensus::Token> tokens_;
};

TEST_F(PaxosModelTest, WhatAMajorityHasIsChosenAndDelivered) {
    accept(one, ballot(1, one), 1, "a");
    deliver(1, "a");
    EXPECT_EQ(found(), (std::array<size_t, 3>{0, 0, 1})) << "one of three";
    accept(two, ballot(1, one), 1, "a");
    deliver(1, "a");
    EXPECT_EQ(found(), nothing);
    deliver(1, "b");
    EXPECT_EQ(found(), (std::array<size_t, 3>{0, 0, 1})) << "another payload";
}

TEST_F(PaxosModelTest, ABallotHasOneValue) {
    accept(one, ballot(1, one), 1, "a");
    accept(two, ballot(1, one), 1, "b");
    EXPECT_EQ(found()[1], 1U);
}

TEST_F(PaxosModelTest, WhatIsChosenStays) {
    accept(one, ballot(1, one), 1, "a");
    accept(two, ballot(1, one), 1, "a");
    accept(three, ballot(2, three), 1, "b");
    EXPECT_EQ(found()[1], 1U);
    accept(two, ballot(3, two), 1, "a");
    EXPECT_EQ(found(), nothing) << "the same again";
}

TEST_F(PaxosModelTest, AnotherJournalsAcceptanceIsNoVotersOwn) {
    accept(one, ballot(1, one), 1, "a");
    models_.on_start(two, {}, 99);
    write(two,
          {.hard_state = paxos::HardState{ballot(1, one), 1, {.incarnation = 99, .rejoined = true}},
           .accepted = {{paxos::Slot(1), ballot(1, one), payload("a")}}});
    deliver(1, "a");
    EXPECT_EQ(found()[2], 1U);
}

TEST_F(PaxosModelTest, APromiseIsDurableAndIsKept) {
    const paxos::Promise empty{.granted = true, .first = paxos::Slot(1)};
    send_message(two, ballot(2, three), empty);
    EXPECT_EQ(found()[0], 1U) << "not written";
    promise(two, ballot(2, three));
    send_message(two, ballot(2, three), empty);
    EXPECT_EQ(found(), nothing);
    write(two, {.accepted = {{paxos::Slot(1), ballot(1, one), payload("a")}}});
    EXPECT_EQ(found()[0], 1U) << "accepted below it";
    promise(two, ballot(1, one));
    EXPECT_EQ(found()[0], 1U) << "taken back";
}

TEST_F(PaxosModelTest, APromiseKeepsNothingBack) {
    accept(two, ballot(1, one), 4, "a");
    promise(two, ballot(2, three));
    send_message(two, ballot(2, three), paxos::Promise{.granted = true, .first = paxos::Slot(5)});
    EXPECT_EQ(found(), nothing) << "not asked for";
    send_message(two, ballot(2, three),
                 paxos::Promise{.granted = true, .first = paxos::Slot(1), .start = paxos::Slot(4)});
    EXPECT_EQ(found(), nothing) << "it says that it has forgotten";
    send_message(two, ballot(2, three), paxos::Promise{.granted = true, .first = paxos::Slot(1)});
    EXPECT_EQ(found()[0], 1U);
}

TEST_F(PaxosModelTest, WhatIsReportedAsAcceptedIsDurable) {
    accept(two, ballot(1, one), 1, "a");
    send_message(two, ballot(1, one),
                 paxos::Accepted{.granted = true, .first = paxos::Slot(1), .count = 1});
    EXPECT_EQ(found(), nothing);
    send_message(two, ballot(1, one),
                 paxos::Accepted{.granted = true, .first = paxos::Slot(2), .count = 1});
    EXPECT_EQ(found()[0], 1U);
    send_message(two, ballot(1, one), paxos::Accepted{.granted = true, .durable = paxos::Slot(2)});
    EXPECT_EQ(found()[0], 1U);
}

}  // namespace
}  // namespace holdfast::sim
