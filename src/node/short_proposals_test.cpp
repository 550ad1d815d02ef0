// Short proposals save bytes, and every way in which they can fail ends with the same blocks.
#include "node/testing/cluster_test.h"

namespace holdfast::node::testing {
namespace {

/// Node 1 leads, node 2 has the clients, and node 3 is watched.
class ShortProposalTest : public NodeTest {
  protected:
    static constexpr size_t transactions = 24, data_bytes = 23'000;

    void SetUp() override {
        make(3);
        start_all();
        tamper_ = [this](Wire::Item& item) {
            const Buffer bytes = item.bytes;
            Message message = decode_message(*bytes).value();
            if (item.to != NodeId(3) && item.from != NodeId(3)) return;
            if (change_) change_(message);
            item.bytes = encode_message(message);
            if (item.from == NodeId(1)) uploaded_ += item.bytes->size();
            if (std::holds_alternative<ShortProposal>(message)) ++short_ones_;
            if (auto* it = std::get_if<MissingRequest>(&message)) requests_.push_back(it->indexes);
        };
        propose();
    }
    void propose(size_t count = transactions) {
        uploaded_ = 0;
        for (size_t i = 0; i < count; ++i)
            ASSERT_TRUE(machine(2).node->submit(
                make_transaction(1, nonce_++, account(9), 1, Bytes(data_bytes))));
        run_until_idle();
    }
    static void lose_last_gossip(Message& message) {
        if (auto* gossip = std::get_if<Transactions>(&message)) gossip->raw.pop_back();
    }
    /// Node 3 misses a transaction, and its request is lost.
    void leave_incomplete() {
        change_ = [](Message& message) {
            lose_last_gossip(message);
            if (auto* request = std::get_if<MissingRequest>(&message)) request->number = 0;
        };
        propose();
        change_ = nullptr;
    }
    void request_all() {
        machine(1).node->on_message(NodeId(3),
                                    encode_message(MissingRequest{.number = 1, .indexes = {}}));
    }
    void expect_blocks(uint64_t count) {
        EXPECT_EQ(machine(3).engine->next(), Height(count + 1));
        expect_same_heads();
    }

    using Requests = std::vector<std::vector<uint32_t>>;
    std::function<void(Message&)> change_;
    uint64_t nonce_ = 0;
    size_t uploaded_ = 0, short_ones_ = 0;
    Requests requests_;
};

TEST_F(ShortProposalTest, only_the_first_large_payload_and_small_ones_travel_whole) {
    EXPECT_GT(uploaded_, transactions * data_bytes);
    propose();
    EXPECT_LT(uploaded_, transactions * 8 + 1000);
    propose(transactions / 2);
    EXPECT_EQ(short_ones_, 1U);
    expect_blocks(3);
}

TEST_F(ShortProposalTest, a_peer_that_may_have_an_older_program_gets_the_whole) {
    machine(1).node->on_neighbours({NodeId(2)});
    machine(1).node->on_neighbours({NodeId(2), NodeId(3)});
    propose();
    EXPECT_EQ(short_ones_, 0U);
    expect_blocks(2);
}

TEST_F(ShortProposalTest, gossip_on_the_workers_is_not_requested) {
    for (size_t i = 0; i < transactions; ++i)
        ASSERT_TRUE(
            machine(2).node->submit(make_transaction(2, i, account(9), 1, Bytes(data_bytes))));
    machine(2).node->on_idle();
    while (deliver() || machine(1).lanes.run_any()) continue;
    EXPECT_EQ(short_ones_, 1U);
    EXPECT_EQ(machine(3).engine->next(), Height(2));
    run_until_idle();
    EXPECT_EQ(requests_, Requests{});
    expect_blocks(2);
}

TEST_F(ShortProposalTest, only_a_missing_transaction_is_requested) {
    change_ = lose_last_gossip;
    propose();
    EXPECT_EQ(requests_, Requests{{transactions - 1}});
    EXPECT_LT(uploaded_, 2 * data_bytes);
    expect_blocks(2);
}

TEST_F(ShortProposalTest, a_prefix_that_finds_another_transaction_costs_one_request) {
    change_ = [](Message& message) {
        if (auto* it = std::get_if<ShortProposal>(&message)) it->prefixes[0] = it->prefixes[1];
    };
    propose();
    EXPECT_EQ(requests_, Requests(1));
    expect_blocks(2);
}

TEST_F(ShortProposalTest, a_lying_leader_gets_two_requests) {
    change_ = [](Message& message) {
        lose_last_gossip(message);
        if (auto* it = std::get_if<ShortProposal>(&message)) it->checksum = {};
    };
    propose();
    EXPECT_EQ(requests_.size(), 2U);
    EXPECT_EQ(machine(3).engine->next(), Height(2));
}

TEST_F(ShortProposalTest, a_byzantine_member_gets_two_replies) {
    propose();
    machine(1).node->on_message(
        NodeId(3), encode_message(MissingRequest{.number = 1, .indexes = {transactions}}));
    for (int i = 0; i < 5; ++i) request_all();
    EXPECT_EQ(wire_.items.size(), 2U);
}

TEST_F(ShortProposalTest, a_stopped_leader_does_not_reply) {
    propose();
    machine(1).node->stop({.code = errc::stopped, .detail = {}});
    request_all();
    EXPECT_TRUE(wire_.items.empty());
}

TEST_F(ShortProposalTest, later_messages_wait_for_the_reply) {
    leave_incomplete();
    propose(1);
    EXPECT_EQ(machine(3).engine->next(), Height(2));
    request_all();
    deliver();
    EXPECT_EQ(machine(3).engine->next(), Height(4));
}

TEST_F(ShortProposalTest, the_wait_has_limits_of_time_and_of_messages) {
    const ShortProposals& watched = machine(3).node->short_proposals();
    leave_incomplete();
    ASSERT_TRUE(watched.deadline());
    pass(600ms);
    EXPECT_FALSE(watched.deadline());
    leave_incomplete();
    ASSERT_TRUE(watched.deadline());
    for (int i = 0; i < 256; ++i)
        machine(3).node->on_message(NodeId(1), encode_message(EngineMessage{}));
    EXPECT_FALSE(watched.deadline());
}

}  // namespace
}  // namespace holdfast::node::testing
