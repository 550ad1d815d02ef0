// Time-outs follow the round trip to the nearest quorum, and nothing else.
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

/// Node 1 of five. The test answers for the others.
class DistancesTest : public NodeTest {
  protected:
    DistancesTest() {
        make(5);
        machine(1).restore = [this](const RestoreArguments&) {
            return std::make_unique<ScriptedEngine>([this](const auto& input, consensus::Effects&) {
                if (const auto* tuned = std::get_if<consensus::TimingChanged>(&input))
                    tuned_.push_back(*tuned);
            });
        };
        machine(1).start();
    }
    void run(Duration time) {
        Node& node = *machine(1).node;
        for (const Instant end = clock_.now() + time; clock_.now() < end; clock_.advance(1ms)) {
            while (!responses_.empty() && responses_.begin()->first <= clock_.now()) {
                const auto [from, response] = responses_.extract(responses_.begin()).mapped();
                node.on_message(from, encode_message(response));
            }
            node.on_tick();
            for (const Wire::Item& item : std::exchange(wire_.items, {})) receive(item);
        }
    }
    void receive(const Wire::Item& item) {
        const auto round_trip = round_trips_.find(item.to.value);
        if (round_trip == round_trips_.end()) return;
        const Instant at = std::max(clock_.now(), suspended_until_) + round_trip->second;
        const Message message = decode_message(*item.bytes).value();
        if (const auto* echo = std::get_if<Echo>(&message); echo && !old_.contains(item.to.value))
            responses_.emplace(at, Response{item.to, Echo{echo->number + off_by_, true}});
        else
            responses_.emplace(at, Response{item.to, health::Heartbeat{}});
    }
    Duration round_trip() { return machine(1).status().round_trip; }

    using Response = std::pair<NodeId, Message>;
    std::map<uint64_t, Duration> round_trips_;  ///< of the nodes that are up
    std::set<uint64_t> old_;                    ///< nodes that answer no echo
    Instant suspended_until_;
    uint64_t off_by_ = 0;
    std::multimap<Instant, Response> responses_;
    std::vector<consensus::TimingChanged> tuned_;
};

TEST_F(DistancesTest, HalfOfATimeOutRemainsAfterARoundTrip) {
    round_trips_ = {{2, 20ms}, {3, 500ms}, {4, 700ms}, {5, 900ms}};
    run(10s);
    EXPECT_EQ(round_trip(), 500ms);
    ASSERT_FALSE(tuned_.empty());
    EXPECT_EQ(tuned_.back().election_timeout, 500ms + 150ms);
    EXPECT_EQ(tuned_.back().heartbeat, 50ms);

    round_trips_[3] = 60ms;
    run(4s);
    EXPECT_EQ(round_trip(), 60ms);
    EXPECT_EQ(tuned_.back().election_timeout, 300ms);

    round_trips_[3] = 400ms;
    run(6s);
    EXPECT_EQ(round_trip(), 400ms) << "earlier samples are forgotten";
}

TEST_F(DistancesTest, FarMembersCountOnlyWhileTheQuorumNeedsThem) {
    round_trips_ = {{2, 2ms}, {3, 2ms}, {4, 800ms}, {5, 900ms}};
    run(10s);
    EXPECT_TRUE(tuned_.empty());
    round_trips_.erase(3);
    run(5s);
    EXPECT_EQ(round_trip(), 800ms);
    round_trips_[3] = 2ms;
    run(5s);
    EXPECT_EQ(round_trip(), 2ms);
}

TEST_F(DistancesTest, OlderReleasesGiveLateMembersNoInfluence) {
    round_trips_ = {{2, 2ms}, {3, 2ms}, {4, 1900ms}, {5, 1900ms}};
    old_ = {3};
    run(15s);
    EXPECT_TRUE(tuned_.empty());
}

TEST_F(DistancesTest, APauseIsNoDistance) {
    round_trips_ = {{2, 2ms}, {3, 2ms}, {4, 2ms}, {5, 2ms}};
    suspended_until_ = clock_.now() + 1500ms;
    run(10s);
    EXPECT_TRUE(tuned_.empty());
}

TEST_F(DistancesTest, RepliesThatAreTooLateOrToAnotherRequestDoNotCount) {
    round_trips_ = {{2, 2100ms}, {3, 2100ms}, {4, 2100ms}, {5, 2100ms}};
    run(15s);
    round_trips_ = {{2, 400ms}, {3, 400ms}, {4, 400ms}, {5, 400ms}};
    off_by_ = 100;
    run(10s);
    EXPECT_TRUE(tuned_.empty());
    off_by_ = 0;
    run(5s);
    EXPECT_EQ(round_trip(), 400ms);
}

}  // namespace
}  // namespace holdfast::node
