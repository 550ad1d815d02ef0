// The proposer alone: when the engine gets a payload, and what is in it.
#include "chain/errors.h"
#include "ledger/rules/rules_vote.h"
#include "node/testing/engines_test.h"
#include "node/testing/pool_part_test.h"

namespace holdfast::node::testing::proposer {

class ProposerTest : public PoolPartTest, private EngineClient {
  protected:
    ProposerTest() {
        const auto script = [this](const consensus::Input& input, consensus::Effects& /*out*/) {
            if (const auto* admin = std::get_if<consensus::Admin>(&input))
                lags_.push_back(admin->action == consensus::AdminAction::execution_lags);
            else
                ready_.push_back(std::get<consensus::PayloadReady>(input));
        };
        host_.start(std::make_unique<ScriptedEngine>(script), {}, Height{});
    }
    void request(std::vector<Buffer> ancestors = {}, size_t bytes_max = 1 << 20,
                 WallMillis time_min_ms = 0) {
        proposer_.on_need_payload({++request_id_, std::move(ancestors), bytes_max, time_min_ms});
    }
    /// Pools so many transactions of other nodes.
    List add(uint64_t count, size_t raw_bytes = 100) {
        List all;
        for (; count > 0; --count)
            add_to_pool(all.emplace_back(unsigned_payment(nonce_++, raw_bytes)));
        proposer_.poke();
        return all;
    }
    void pass(Duration time) {
        clock_.advance(time);
        proposer_.poke();
    }
    void after_a_block_of(size_t transactions) {
        proposer_.on_executed({.hashes = std::vector<Hash32>(transactions)});
    }
    /// The number of transactions in each payload so far.
    [[nodiscard]] Numbers proposed() const { return counts_; }

    uint64_t nonce_ = 0;
    consensus::RequestId request_id_;
    bool is_busy_ = false;
    Height others_at_;
    std::vector<bool> lags_;  ///< the reports to the engine
    std::string hold_;
    Numbers counts_;
    std::vector<consensus::PayloadReady> ready_;
    Payloads payloads_{false};
    EngineHost host_{journal_, lanes_, clock_, *this};
    Pipeline pipeline_{context_, chain_.ledger(), payloads_, find_, [](PipelineItem&) {}};
    Proposer proposer_{
        context_,
        payloads_,
        host_,
        intake_,
        pipeline_,
        {.busy = [this](size_t done) { return is_busy_ || pipeline_.depth() >= 16 + done; },
         .hold = [this] { return hold_; },
         .proposed = [this](const KnownPayload& it) { counts_.push_back(it.hashes.size()); },
         .others_at = [this] { return others_at_; }}};

  private:
    void on_effect(const consensus::Effect& /*effect*/) override {}
};

TEST_F(ProposerTest, ProposesWaitingTransactionsAtOnceAndKnowsItsPayload) {
    context_.config.fee_recipient = ledger::testing::plain_address(3);
    const List all = payments(2);
    submit_all(all);
    request();
    ASSERT_EQ(ready_.size(), 1U);
    EXPECT_EQ(ready_[0].request_id, request_id_);
    EXPECT_EQ(*ready_[0].payload, chain::encode_payload(chain::Payload{
                                      clock_.wall_millis(), context_.config.fee_recipient, all}));
    const auto known = payloads_.know(ready_[0].payload, [](const Hash32&) { return nullptr; });
    EXPECT_EQ(known->transactions, all);
    EXPECT_EQ(known->pooled, 2U);
    EXPECT_EQ(known->time_ms, clock_.wall_millis());
    EXPECT_EQ(known->fee_recipient, context_.config.fee_recipient);
    EXPECT_EQ(context_.counters.payloads_proposed, 1U);
    EXPECT_FALSE(proposer_.has_request());
    intake_.flush(false);
    EXPECT_TRUE(wire_.items.empty()) << "the peers get them with the payload";
}

TEST_F(ProposerTest, ProposesAnEmptyPayloadAnIntervalAfterTheRequestOrTheLastBlock) {
    pass(300ms);
    request();
    EXPECT_EQ(proposer_.deadline(), in(1s));
    pass(300ms);
    after_a_block_of(0);
    pass(1s - 1us);
    EXPECT_EQ(proposed(), Numbers{});
    pass(1us);
    EXPECT_EQ(proposed(), Numbers{0});
    EXPECT_FALSE(proposer_.deadline());
}

TEST_F(ProposerTest, WaitsAtMostASecondOnAPrivateLedger) {
    context_.genesis.parameters.empty_interval_ms = 60'000;
    request();
    EXPECT_EQ(proposer_.deadline(), in(60s));
    context_.genesis.engine = chain::EngineKind::hosted;
    EXPECT_EQ(proposer_.deadline(), in(1s));
}

TEST_F(ProposerTest, ForgetsOnlyTheRequestThatIsCancelled) {
    request();
    proposer_.on_cancel(request_id_.next());
    EXPECT_TRUE(proposer_.has_request());
    proposer_.on_cancel(request_id_);
    add(1);
    EXPECT_EQ(proposed(), Numbers{});
}

TEST_F(ProposerTest, ProposesNothingWhileItIsBusyOnHoldOrStopped) {
    add(1);
    is_busy_ = true;
    request();
    EXPECT_FALSE(proposer_.deadline());
    is_busy_ = false;
    hold_ = "too few certificates";
    pass(1s);
    EXPECT_EQ(proposer_.holding(), hold_);
    EXPECT_FALSE(proposer_.deadline());
    hold_.clear();
    context_.problem = "the disk has failed";
    pass(1s);
    EXPECT_EQ(proposed(), Numbers{});
    context_.problem.clear();
    pass(0s);
    EXPECT_EQ(proposed(), Numbers{1});
    EXPECT_EQ(proposer_.holding(), "");
}

TEST_F(ProposerTest, ReportsLastingLagOnceAndWithoutARequestUntilItIsLevel) {
    is_busy_ = true;
    others_at_ = context_.head.number + 2;
    pass(0s);
    is_busy_ = false;
    pass(100ms);
    is_busy_ = true;
    pass(150ms - 1us);
    EXPECT_EQ(lags_, std::vector<bool>{});
    pass(1us);
    for (const bool is_busy : {false, true, false, true}) {
        is_busy_ = is_busy;
        pass(300ms);
    }
    EXPECT_EQ(lags_, std::vector{true});
    ++context_.head.number;
    pass(0s);
    EXPECT_EQ(lags_, (std::vector{true, false}));
}

TEST_F(ProposerTest, IsReadyAgainASecondAfterItWasBusy) {
    is_busy_ = true;
    others_at_ = context_.head.number + 2;
    pass(0s);
    pass(250ms);
    is_busy_ = false;
    pass(1s - 1us);
    EXPECT_EQ(lags_, std::vector{true});
    pass(1us);
    pass(5s);
    EXPECT_EQ(lags_, (std::vector{true, false}));
}

TEST_F(ProposerTest, DoesNotWaitForBlocksThatOthersHaveExecuted) {
    pipeline_.deliver({Height(1), payload_of(add(2)), {}, {}});
    request();
    add(1);
    pass(100ms);
    EXPECT_EQ(proposed(), Numbers{});
    others_at_ = Height(1);
    pass(0s);
    EXPECT_EQ(proposed(), Numbers{1}) << "without the two of the waiting block";
}

TEST_F(ProposerTest, ProposesWhileItLagsButNotBeyondALimit) {
    others_at_ = Height(1000);
    for (uint64_t height = 1; height <= 300; ++height) {
        const size_t before = ready_.size();
        request();
        add(1);
        if (ready_.size() == before) break;
        pipeline_.deliver({Height(height), ready_.back().payload, {}, {}});
        pass(10ms);
    }
    EXPECT_EQ(proposed(), Numbers(256 + 2, 1))
        << "then the next waits for as many as are in flight";
    EXPECT_EQ(lags_, std::vector{true});
}

TEST_F(ProposerTest, ReportsNoLagWhileTheOthersAreAsBusyOrOnTheirWordAlone) {
    others_at_ = context_.head.number + 100;
    pass(1s);
    pass(1s);
    is_busy_ = true;
    for (uint64_t height = 1; height <= 16; ++height)
        pipeline_.deliver({Height(height), payload_of({}), {}, {}});
    others_at_ = context_.head.number + 7;
    pass(1s);
    pass(1s);
    EXPECT_EQ(lags_, std::vector<bool>{});
}

TEST_F(ProposerTest, KeepsWithinTheBytesOfTheEngineAndOfTheLedger) {
    add(3);
    const size_t two =
        chain::payload_overhead_bytes + 2 * (100 + chain::payload_transaction_overhead_bytes);
    request({}, two);
    request({}, two - 1);
    context_.genesis.parameters.payload_bytes_max = two;
    request();
    context_.genesis.engine = chain::EngineKind::pow;
    request();
    EXPECT_EQ(proposed(), (Numbers{2, 1, 2, 1})) << "a mined payload also names its parent";
}

TEST_F(ProposerTest, UsesNoEarlierTimeThanTheEngineAllows) {
    add(1);
    request({}, 1000, clock_.wall_millis() + 5);
    EXPECT_EQ(chain::decode_payload(*ready_.at(0).payload)->time_ms, clock_.wall_millis() + 5);
    EXPECT_EQ(ready_[0].time_ms, 0U);
}

TEST_F(ProposerTest, WaitsTenMillisecondsForAsManyTransactionsAsAreInFlight) {
    const Buffer ancestor = payload_of(add(3));
    request({ancestor});
    EXPECT_EQ(proposer_.deadline(), in(1s));
    pass(1ms);
    add(2);
    EXPECT_EQ(proposer_.deadline(), in(9ms));
    pass(9ms - 1us);
    EXPECT_EQ(proposed(), Numbers{});
    pass(1us);
    EXPECT_EQ(proposed(), Numbers{2});
    pass(4ms);
    request({ancestor});
    EXPECT_EQ(proposer_.deadline(), in(6ms)) << "from the last payload";
    add(1);
    EXPECT_EQ(proposed(), (Numbers{2, 3}));
    request();
    request({ancestor, ready_.at(1).payload});
    EXPECT_EQ(proposer_.deadline(), in(1s));
}

TEST_F(ProposerTest, WaitsForTheBlockThatIsExecutedAndCountsItOnce) {
    const Buffer delivered = payload_of(add(2));
    pipeline_.deliver({Height(1), delivered, {}, {}});
    request({delivered});
    add(1);
    pass(100ms);
    EXPECT_EQ(proposed(), Numbers{});
    add(1);
    EXPECT_EQ(proposed(), Numbers{2});
}

TEST_F(ProposerTest, DoesNotCountAnExecutedAncestorAsInFlight) {
    const Buffer ancestor = payload_of({payment(1, 0), payment(1, 1)});
    request({ancestor});
    proposer_.on_executed(*payloads_.know(ancestor, find_));
    add(1);
    EXPECT_EQ(proposed(), Numbers{1});
}

TEST_F(ProposerTest, WaitsBrieflyForHalfOfTheUsualNumber) {
    after_a_block_of(16);
    after_a_block_of(0);
    request();
    add(5);
    EXPECT_EQ(proposer_.deadline(), in(12 * 100us));
    add(1);
    EXPECT_EQ(proposed(), Numbers{6});
}

TEST_F(ProposerTest, NeverWaitsForMoreThan1024Transactions) {
    after_a_block_of(5000);
    add(1023);
    request();
    EXPECT_EQ(proposer_.deadline(), in(10ms));
    add(1);
    EXPECT_EQ(proposed(), Numbers{1024});
}

TEST_F(ProposerTest, DelaysTheCommitNoticeOnlyWithinTwoMillisecondsOfTheLastPayload) {
    submit(payment(1, 0));
    for (const Duration gap : {2ms - 1us, Duration(2ms)}) {
        pass(gap);
        request();
        EXPECT_EQ(ready_.back().notice_delay, gap < 2ms ? 2ms : 0ms);
    }
}

TEST_F(ProposerTest, GivesAMinerAPayloadAtOnceAndStillSendsItsTransactions) {
    context_.genesis.engine = chain::EngineKind::pow;
    context_.neighbours = {NodeId(2)};
    context_.rules = {};
    request();
    submit(payment(1, 0));
    request();
    EXPECT_EQ(proposed(), (Numbers{0, 1}));
    EXPECT_EQ(payloads_.size(), 1U);
    const auto known = payloads_.know(ready_.at(1).payload, find_);
    EXPECT_EQ(known->parent, context_.head_hash);
    EXPECT_EQ(ready_[1].time_ms,
              ledger::signalling_time(clock_.wall_millis(),
                                      ledger::next_to_signal(context_.rules, chain::final_rules)));
    intake_.flush(false);
    EXPECT_EQ(sent<Transactions>().to, Numbers{2});
}

TEST_F(ProposerTest, DropsWhatAPrivateNodeCanNeverPost) {
    const TransactionPtr fits = add(1, 964).front(), large = add(1, 965).front();
    request({}, 1000);
    EXPECT_EQ(intake_.pool().size(), 2U);
    context_.genesis.engine = chain::EngineKind::hosted;
    request({}, 1000);
    EXPECT_EQ(intake_.pool().all(), List{fits});
    EXPECT_EQ(intake_.pool().dropped_because(large->hash).value().code, chain::errc::tx_too_large);
}

}  // namespace holdfast::node::testing::proposer
