// When a leader gets a waiting transaction, and when the engine learns that it proposes nothing.
#include "node/leader_watch.h"

#include "node/testing/pool_part_test.h"

namespace holdfast::node::testing::leader_watch {

class LedEngine final : public consensus::Engine {
  public:
    LedEngine(const NodeId& leader, Numbers& reported) : leader_(leader), reported_(reported) {}
    void step(Instant /*now*/, consensus::Input input, consensus::Effects& /*out*/) override {
        reported_.push_back(std::get<consensus::Admin>(input).target.value);
    }
    [[nodiscard]] consensus::EngineStatus status() const override { return {.leader = leader_}; }
    [[nodiscard]] consensus::Probe probe() const override { return {}; }

  private:
    const NodeId& leader_;
    Numbers& reported_;
};

class LeaderWatchTest : public PoolPartTest, private EngineClient {
  protected:
    LeaderWatchTest() {
        context_.genesis.engine = chain::EngineKind::bft;
        host_.start(std::make_unique<LedEngine>(leader_, reported_), {}, Height{});
    }
    /// Wakes the watch at its deadlines only.
    void pass(Duration time) {
        const Instant end = clock_.now() + time;
        for (watch_.look(); clock_.now() < end; watch_.look())
            clock_.advance(std::min(watch_.deadline().value_or(end), end) - clock_.now());
    }

    NodeId leader_{2};
    Numbers reported_;
    Duration round_trip_{};
    Payloads payloads_{false};
    EngineHost host_{journal_, lanes_, clock_, *this};
    Pipeline pipeline_{context_, chain_.ledger(), payloads_, find_, [](PipelineItem&) {}};
    LeaderWatch watch_{context_, host_, intake_, pipeline_, [this](NodeId) { return round_trip_; }};

  private:
    void on_effect(const consensus::Effect& /*effect*/) override {}
};

TEST_F(LeaderWatchTest, OffersATransactionToTheLeaderAndReportsItOnceAfterTheRoundTrip) {
    round_trip_ = 200ms;
    add_to_pool(payment(1, 0));
    pass(19ms);
    EXPECT_EQ(sent<Transactions>().to, Numbers{});
    pass(1ms);
    EXPECT_EQ(sent<Transactions>().to, Numbers{2});
    pass(279ms);
    EXPECT_EQ(reported_, Numbers{});
    pass(1ms);
    EXPECT_EQ(reported_, Numbers{2});
    pass(5s);
    EXPECT_EQ(reported_, Numbers{2});
}

TEST_F(LeaderWatchTest, WaitsAgainForEachLeaderAndAfterEachBlock) {
    add_to_pool(payment(1, 0));
    pass(90ms);
    leader_ = NodeId(3);
    pass(90ms);
    ++context_.head.number;
    pass(99ms);
    EXPECT_EQ(reported_, Numbers{});
    pass(1ms);
    EXPECT_EQ(reported_, Numbers{3});
}

TEST_F(LeaderWatchTest, ReportsNoLeaderWithoutAnExecutableTransaction) {
    pass(1s);
    add_to_pool(payment(1, 1));
    pass(1s);
    EXPECT_EQ(reported_, Numbers{});
    EXPECT_EQ(sent<Transactions>().to, Numbers{});
}

TEST_F(LeaderWatchTest, KeepsWatchingWhileTransactionsPayTooLittle) {
    add_to_pool(payment(1, 0));
    const U256 fee = std::exchange(context_.next_base_fee, U256(UINT64_MAX));
    pass(1s);
    EXPECT_EQ(reported_, Numbers{});
    context_.next_base_fee = fee;
    pass(160ms);
    EXPECT_EQ(reported_, Numbers{2});
}

TEST_F(LeaderWatchTest, ReportsNeitherThisNodeNorALeaderThatTakesNoTurns) {
    add_to_pool(payment(1, 0));
    leader_ = context_.config.self;
    pass(1s);
    leader_ = NodeId(2);
    context_.genesis.engine = chain::EngineKind::raft;
    pass(1s);
    EXPECT_EQ(reported_, Numbers{});
}

}  // namespace holdfast::node::testing::leader_watch
