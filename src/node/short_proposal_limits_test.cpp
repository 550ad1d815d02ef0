// Short proposals at one node: each limit and timeout of the sender and of the receiver.
#include "env/limits.h"
#include "node/testing/pool_part_test.h"

namespace holdfast::node::testing::short_proposal_limits {

/// With four peers, a proposal is shortened if that saves a quarter of a megabyte for each.
class ShortProposalPart : public PoolPartTest {
  protected:
    static constexpr size_t worth_it = 1 << 18;

    ShortProposalPart() {
        for (uint64_t nonce = 0; nonce < 4; ++nonce)
            all_.push_back(unsigned_payment(nonce, worth_it / 4));
    }
    /// Returns the engine's message, which has a byte before and a byte after the payload.
    Buffer propose(const List& transactions) {
        const Buffer payload = payload_of(transactions);
        std::vector<Hash32> hashes;
        for (const TransactionPtr& one : transactions) hashes.push_back(one->hash);
        part_.on_proposed(payload, hashes);
        Bytes message{7};
        append(message, *payload);
        message.push_back(8);
        return make_buffer(std::move(message));
    }
    bool goes_short(uint64_t to, const Buffer& message) {
        part_.send(NodeId(to), message);
        const size_t whole = sent<EngineMessage>().to.size();
        last_ = sent<ShortProposal>();
        EXPECT_EQ(whole + last_.to.size(), 1U);
        return whole == 0;
    }
    void welcome_from(uint64_t id) { EXPECT_TRUE(part_.take(NodeId(id), ShortWelcome{})); }
    void whole_from(uint64_t id, const Bytes& bytes) {
        part_.take(NodeId(id), EngineMessage{bytes});
    }
    void pass(Duration time) {
        clock_.advance(time);
        part_.on_tick();
    }
    /// The number of included transactions in each response.
    Numbers request(uint64_t from, uint64_t number, std::vector<uint32_t> indexes = {}) {
        part_.take(NodeId(from), MissingRequest{number, std::move(indexes)});
        last_ = sent<ShortProposal>();
        Numbers counts;
        for (const ShortProposal& one : last_.messages) counts.push_back(one.included.size());
        return counts;
    }

    List all_;
    SentMessages<ShortProposal> last_;
    std::vector<Bytes> delivered_;
    ShortProposals part_{context_, intake_,
                         [this](NodeId, const Buffer& bytes) { delivered_.push_back(*bytes); }};
};

using ShortSender = ShortProposalPart;

TEST_F(ShortSender, ShortensOnceForEachPeerThatWelcomesIt) {
    welcome_from(2);
    const Buffer message = propose(all_);
    EXPECT_FALSE(goes_short(3, message));
    EXPECT_FALSE(goes_short(2, make_buffer(Bytes(message->size()))));
    EXPECT_TRUE(goes_short(2, message));
    EXPECT_EQ(part_.original(), nullptr);
    EXPECT_FALSE(goes_short(2, message));
}

TEST_F(ShortSender, ShortensOnlyIfThatSavesAMegabyte) {
    welcome_from(2);
    all_[3] = unsigned_payment(3, worth_it / 4 - 1);
    EXPECT_FALSE(goes_short(2, propose(all_)));
    all_.push_back(unsigned_payment(4));
    EXPECT_EQ(submit(all_[4]), "");
    EXPECT_FALSE(goes_short(2, propose(all_))) << "its own transactions save nothing";
    all_.push_back(unsigned_payment(5));
    ASSERT_TRUE(goes_short(2, propose(all_)));
    ASSERT_EQ(last_.messages[0].included.size(), 1U);
    EXPECT_EQ(to_bytes(last_.messages[0].included[0]), all_[4]->raw);
}

TEST_F(ShortSender, ShortensAMessageOnlyIfItsEnvelopeIsSmall) {
    welcome_from(2);
    Bytes message = *propose(all_);
    message.resize(message.size() - 2 + envelope_bytes_max - chain::payload_overhead_bytes + 1);
    EXPECT_FALSE(goes_short(2, make_buffer(Bytes(message))));
    message.pop_back();
    EXPECT_TRUE(goes_short(2, make_buffer(Bytes(message))));
}

TEST_F(ShortSender, GivesEachPeerItsOwnEnvelopeAlsoInResponses) {
    welcome_from(2);
    welcome_from(3);
    const Buffer message = propose(all_);
    EXPECT_TRUE(goes_short(2, message));
    ASSERT_TRUE(goes_short(3, payload_of(all_)));
    EXPECT_TRUE(last_.messages[0].after.empty());
    ASSERT_EQ(request(2, 1), Numbers{4});
    part_.take(NodeId(5), last_.messages[0]);
    EXPECT_TRUE(delivered_ == std::vector<Bytes>{*message});
}

TEST_F(ShortSender, EncodesALargeBroadcastOnce) {
    const Buffer large = make_buffer(Bytes(4096)), other = make_buffer(Bytes(4096, 1));
    for (const Buffer& one : {large, make_buffer(Bytes(4095)), large, other})
        part_.send(NodeId(2), one);
    const auto all = sent<EngineMessage>();
    EXPECT_EQ(all.bytes.at(0), all.bytes.at(2));
    EXPECT_EQ(to_bytes(all.messages.at(3).bytes), *other);
}

TEST_F(ShortSender, ForgetsAWelcomeAfterFiveSecondsOrADisconnection) {
    for (const uint64_t id : {2U, 3U, 4U}) welcome_from(id);
    context_.neighbours = {NodeId(2), NodeId(3)};
    part_.on_neighbours();
    pass(5s - 1us);
    const Buffer message = propose(all_);
    EXPECT_FALSE(goes_short(4, message));
    EXPECT_TRUE(goes_short(2, message));
    pass(1us);
    EXPECT_FALSE(goes_short(3, message));
}

TEST_F(ShortSender, RespondsToItsReceiversForFiveSeconds) {
    welcome_from(2);
    EXPECT_TRUE(goes_short(2, propose(all_)));
    pass(5s - 1us);
    EXPECT_EQ(request(3, 1), Numbers{});
    EXPECT_EQ(request(2, 2), Numbers{});
    EXPECT_EQ(request(2, 1, {0, 3, 4}), Numbers{2});
    pass(1us);
    EXPECT_EQ(request(2, 1), Numbers{});
}

TEST_F(ShortSender, KeepsTheNewest64Proposals) {
    welcome_from(2);
    EXPECT_TRUE(goes_short(2, propose(all_)));
    for (int i = 0; i < 63; ++i) propose(all_);
    EXPECT_EQ(request(2, 1, {0}), Numbers{1});
    propose(all_);
    EXPECT_EQ(request(2, 1, {0}), Numbers{});
}

TEST_F(ShortSender, KeepsNoMoreThanFourFullPayloads) {
    welcome_from(2);
    EXPECT_TRUE(goes_short(2, propose(all_)));
    const List full(128, unsigned_payment(0, chain::payload_bytes_max / 128 - 5));
    List exact = full;
    exact[0] = unsigned_payment(0, full[0]->raw.size() + 128 - chain::payload_overhead_bytes);
    ASSERT_EQ(payload_of(exact)->size(), chain::payload_bytes_max);
    for (int i = 0; i < 3; ++i) propose(exact);
    EXPECT_EQ(request(2, 1, {0}), Numbers{1});
    propose(exact);
    EXPECT_EQ(request(2, 1, {0}), Numbers{});
}

/// The pool lacks transaction 1 of the proposal.
class ShortReceiver : public ShortProposalPart {
  protected:
    using Requests = std::vector<std::vector<uint32_t>>;

    ShortReceiver() {
        welcome_from(2);
        message_ = propose(all_);
        goes_short(2, message_);
        for (const size_t i : {0U, 2U, 3U}) add_to_pool(all_[i]);
    }
    void receive(uint64_t number = 1, uint64_t from = 3) {
        ShortProposal proposal = last_.messages.at(0);
        proposal.number = number;
        part_.take(NodeId(from), proposal);
    }
    Requests requests() {
        Requests all;
        for (const MissingRequest& one : sent<MissingRequest>().messages)
            all.push_back(one.indexes);
        return all;
    }

    Buffer message_;
};

TEST_F(ShortReceiver, WelcomesReachableMembersOnceASecondAfterLargeMessages) {
    context_.connectivity.unreachable = {NodeId(4)};
    whole_from(3, Bytes(worth_it - 1));
    EXPECT_EQ(sent<ShortWelcome>().to, Numbers{});
    whole_from(3, Bytes(worth_it));
    pass(1s - 1us);
    whole_from(3, Bytes(worth_it));
    EXPECT_EQ(sent<ShortWelcome>().to, (Numbers{2, 3, 5}));
    pass(1us);
    add_to_pool(all_[1]);
    receive();
    EXPECT_EQ(sent<ShortWelcome>().to, (Numbers{2, 3, 5}));
}

TEST_F(ShortReceiver, RequestsTheMissingThenAllAndThenGivesUp) {
    receive();
    whole_from(3, {1});
    whole_from(4, {2});
    receive();
    EXPECT_EQ(delivered_, std::vector<Bytes>{Bytes{2}});
    receive();
    EXPECT_EQ(requests(), (Requests{{1}, {}}));
    EXPECT_EQ(delivered_, (std::vector{Bytes{2}, Bytes{1}}));
    EXPECT_FALSE(part_.deadline());
}

TEST_F(ShortReceiver, WaitsForARoundTripAndHalfASecond) {
    context_.connectivity.round_trip = 100ms;
    receive(1);
    whole_from(3, {1});
    pass(1us);
    receive(2);
    EXPECT_EQ(part_.deadline(), in(600ms - 1us));
    pass(600ms - 2us);
    EXPECT_TRUE(delivered_.empty());
    pass(1us);
    EXPECT_EQ(delivered_, std::vector<Bytes>{Bytes{1}});
    EXPECT_EQ(part_.deadline(), in(1us));
}

TEST_F(ShortReceiver, DeliversInOrderIfALaterProposalIsCompleteFirst) {
    receive(1);
    receive(2);
    whole_from(3, {1});
    add_to_pool(all_[1]);
    receive(2);
    EXPECT_TRUE(delivered_.empty());
    receive(1);
    EXPECT_TRUE(delivered_ == (std::vector{*message_, *message_, Bytes{1}}));
}

TEST_F(ShortReceiver, Holds256MessagesOfAPeer) {
    receive();
    for (int i = 0; i < 255; ++i) whole_from(3, {1});
    EXPECT_EQ(delivered_.size(), 0U);
    whole_from(3, {1});
    EXPECT_EQ(delivered_.size(), 256U);
}

TEST_F(ShortReceiver, HoldsTheBytesOfTwoFullMessages) {
    receive();
    for (int i = 0; i < 2; ++i) whole_from(3, Bytes(env::sent_bytes_max));
    EXPECT_EQ(delivered_.size(), 0U);
    whole_from(3, {1});
    EXPECT_EQ(delivered_.size(), 3U);
}

TEST_F(ShortReceiver, Waits20MillisecondsForGossipOnTheWorkers) {
    gossip(payments(2));
    receive();
    EXPECT_EQ(part_.deadline(), in(20ms));
    EXPECT_EQ(requests(), Requests{});
    pass(20ms);
    run_lanes();
    EXPECT_EQ(requests(), Requests{{1}});
}

TEST_F(ShortReceiver, Lets256ProposalsWaitForGossipAtATime) {
    gossip(payments(2));
    for (uint64_t number = 1; number <= 256; ++number) receive(number);
    EXPECT_EQ(requests().size(), 0U);
    receive(1, 4);
    EXPECT_EQ(requests().size(), 1U);
    run_lanes();
    EXPECT_EQ(requests().size(), 256U);
    gossip(payments(2, 2));
    receive(1, 5);
    EXPECT_EQ(requests().size(), 0U);
}

}  // namespace holdfast::node::testing::short_proposal_limits
