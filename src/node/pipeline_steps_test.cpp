// Payloads and the pipeline alone: which lane does which step, and what becomes of each block.
#include "node/testing/pool_part_test.h"

namespace holdfast::node::testing::pipeline_steps {

class DecodedPayloads : public PoolPartTest {
  protected:
    static TransactionPtr garbage(size_t bytes = 100) { return unsigned_payment(0, bytes); }
    std::shared_ptr<KnownPayload> know(List transactions) {
        return payloads_.know(payload_of(std::move(transactions)), find_);
    }
    void recover(const std::shared_ptr<KnownPayload>& payload, env::Lane lane = env::Lane::verify) {
        Payloads::recover(context_, payload, find_, lane, [this] { ++done_; });
    }

    size_t done_ = 0;
    Payloads payloads_{false};
};

TEST_F(DecodedPayloads, AreKnownByTheirBufferUntilTheyAreForgotten) {
    const List all = payments(2);
    add_to_pool(all[1]);
    const auto payload = know(all);
    EXPECT_EQ(payload->hashes, (std::vector{all[0]->hash, all[1]->hash}));
    EXPECT_EQ(payload->transactions, (List{nullptr, all[1]}));
    EXPECT_EQ(payload->pooled, 1U);
    EXPECT_EQ(payloads_.know(payload->bytes, find_), payload);
    payloads_.forget(payload->bytes);
    EXPECT_NE(payloads_.know(payload->bytes, find_), payload);
}

TEST_F(DecodedPayloads, AreAtMost512) {
    std::vector<std::shared_ptr<KnownPayload>> held;
    for (int i = 0; i < 512; ++i) held.push_back(know({}));
    EXPECT_EQ(payloads_.size(), 512U);
    know({});
    EXPECT_EQ(payloads_.size(), 1U);
}

TEST_F(DecodedPayloads, NameTheirParentOnlyIfTheyAreLongEnough) {
    Payloads mined(true);
    const auto parent = mined.know(make_buffer(to_bytes(context_.head_hash.view())), find_);
    EXPECT_EQ(parent->parent, context_.head_hash);
    EXPECT_FALSE(parent->well_formed);
    EXPECT_EQ(mined.know(make_buffer(Bytes(31, 1)), find_)->parent, Hash32{});
}

TEST_F(DecodedPayloads, AreHashedOnALaneFrom128Kilobytes) {
    constexpr size_t bytes =
        (128 << 10) - chain::payload_overhead_bytes - chain::payload_transaction_overhead_bytes;
    EXPECT_TRUE(know({garbage(bytes - 1)})->is_hashed());
    const TransactionPtr large = garbage(bytes);
    add_to_pool(large);
    const auto payload = know({large});
    EXPECT_FALSE(payload->is_hashed());
    recover(payload);
    run_lanes();
    EXPECT_EQ(payload->transactions, List{large});
    EXPECT_EQ(done_, 1U);
}

TEST_F(DecodedPayloads, RecoverEachSenderOnceInJobsOf64) {
    const List all = payments(66);
    const auto payload = know(all);
    add_to_pool(all[0]);
    recover(payload, env::Lane::execute);
    recover(payload);
    EXPECT_EQ(lanes_.waiting(env::Lane::verify), 2U);
    lanes_.run_any();
    EXPECT_EQ(done_, 0U);
    lanes_.run_any();
    EXPECT_EQ(done_, 2U);
    EXPECT_EQ(context_.counters.signatures_recovered, 65U);
    EXPECT_EQ(std::ranges::count(payload->transactions, nullptr), 0);
}

TEST_F(DecodedPayloads, DoNotTryABadSignatureAgain) {
    const auto payload = know(List(64, garbage()));
    recover(payload, env::Lane::execute);
    EXPECT_TRUE(lanes_.run_one(env::Lane::execute));
    recover(payload);
    EXPECT_EQ(done_, 2U);
    EXPECT_FALSE(lanes_.run_any());
}

TEST_F(DecodedPayloads, RecoverALoneSmallTransactionWithoutAWorker) {
    const auto small = know({garbage(1024)});
    recover(small);
    recover(small);
    EXPECT_EQ(done_, 2U);
    EXPECT_EQ(context_.counters.signatures_recovered, 1U);
    recover(know({garbage(1025)}));
    recover(know({garbage()}), env::Lane::execute);
    EXPECT_EQ(done_, 2U);
}

class PipelineSteps : public DecodedPayloads {
  protected:
    Buffer deliver(uint64_t height, List transactions = {}) {
        const Buffer payload = payload_of(std::move(transactions));
        pipeline_.deliver({.position = Height(height),
                           .payload = payload,
                           .origin = {.proposer = NodeId(2), .epoch = 0, .view = 9},
                           .checkpoint = {4, 5}});
        return payload;
    }
    /// From the pool, so that no sender has to be recovered.
    List pooled(uint64_t count) {
        List all;
        for (; count > 0; --count) add_to_pool(all.emplace_back(unsigned_payment(nonce_++)));
        return all;
    }
    /// The next block, as a peer has executed it.
    SyncBlock from_peer() {
        const TransactionPtr paid = payment(1, 0);
        ledger::testing::TestChain peer(five_members());
        const auto executed = peer.execute({paid});
        return {.header = executed.block.header,
                .checkpoint = {6},
                .certificate = chain::certificate_of(peer.attested(Height(1))),
                .transactions = {paid->raw}};
    }
    [[nodiscard]] Numbers heights() const {
        Numbers all;
        for (const PipelineItem& item : finished_) all.push_back(item.ordered.height.value);
        return all;
    }

    uint64_t nonce_ = 0;
    std::vector<PipelineItem> finished_;
    Pipeline pipeline_{context_, chain_.ledger(), payloads_, find_, [this](PipelineItem& item) {
                           finished_.push_back(item);
                           if (item.executed) context_.head = item.executed->block.header;
                       }};
};

TEST_F(PipelineSteps, PutsAllThatWasDeliveredIntoTheBlock) {
    const Buffer payload = deliver(1, {garbage(), payment(1, 0)});
    EXPECT_EQ(pipeline_.unexecuted(), std::vector{payload});
    run_lanes();
    const chain::Block& block = finished_.at(0).executed->block;
    const chain::Extra extra = chain::extra_of(block.header).value();
    EXPECT_EQ(extra.origin, (chain::Origin{.proposer = NodeId(2), .epoch = 0, .view = 9}));
    EXPECT_EQ(extra.time_ms, 1'700'000'001'000U);
    EXPECT_EQ(extra.payload_hash, crypto::sha256(*payload));
    EXPECT_EQ(block.header.beneficiary, ledger::testing::plain_address(7));
    EXPECT_EQ(block.transactions.size(), 1U);
    EXPECT_EQ(finished_[0].ordered.checkpoint, (Bytes{4, 5}));
    EXPECT_EQ(payloads_.size() + pipeline_.depth(), 0U);
}

TEST_F(PipelineSteps, TakesThePayloadHashOfTheEngine) {
    pipeline_.deliver({Height(1), payload_of({}), {}, {}, context_.head_hash});
    run_lanes();
    EXPECT_EQ(chain::extra_of(context_.head).value().payload_hash, context_.head_hash);
}

TEST_F(PipelineSteps, RecoversOnTheExecutionLaneOnlyIfNothingElseWaits) {
    deliver(1, payments(2, 1));
    deliver(2, payments(2, 2));
    EXPECT_EQ(lanes_.waiting(env::Lane::execute), 1U);
    EXPECT_TRUE(lanes_.run_one(env::Lane::verify));
    run_lanes();
    EXPECT_EQ(heights(), (Numbers{1, 2}));
}

TEST_F(PipelineSteps, ExecutesABlockFromAPeerInPlaceOfTheDeliveredOne) {
    const SyncBlock block = from_peer();
    pipeline_.deliver_synced(block, std::make_shared<chain::MemberSet>(context_.members));
    deliver(1);
    EXPECT_EQ(pipeline_.next_height(), Height(2));
    EXPECT_TRUE(pipeline_.unexecuted().empty());
    run_lanes();
    ASSERT_EQ(heights(), Numbers{1});
    const PipelineItem& item = finished_[0];
    EXPECT_EQ(item.executed->block.hash, chain::header_hash(block.header));
    EXPECT_EQ(item.ordered.checkpoint, Bytes{6});
    EXPECT_TRUE(item.certificate && item.certified_by);
    EXPECT_EQ(item.by_first_rules, block.header.extra_preimage.empty());
}

TEST_F(PipelineSteps, DoesNotCountACertificateOfOtherMembers) {
    pipeline_.deliver_synced(from_peer(), std::make_shared<chain::MemberSet>());
    run_lanes();
    EXPECT_FALSE(finished_.at(0).certified_by);
}

TEST_F(PipelineSteps, DoesNotCountACertificateIfExecutionGivesAnotherBlock) {
    SyncBlock block = from_peer();
    block.transactions.clear();
    pipeline_.deliver_synced(block, std::make_shared<chain::MemberSet>(context_.members));
    run_lanes();
    EXPECT_FALSE(finished_.at(0).certified_by);
}

TEST_F(PipelineSteps, IsSlowAfterABlockOf200Milliseconds) {
    for (const Duration took : {Duration(200ms), 200ms - 1us}) {
        deliver(pipeline_.next_height().value);
        clock_.advance(took);
        run_lanes();
        EXPECT_EQ(pipeline_.is_slow(), took == 200ms);
    }
}

TEST_F(PipelineSteps, RunsABlockOf128TransactionsOnALaneOfItsOwn) {
    lanes_.stalled = env::Lane::run;
    deliver(1, pooled(127));
    run_lanes();
    deliver(2, pooled(128));
    run_lanes();
    EXPECT_EQ(heights(), Numbers{1});
    clock_.advance(200ms);
    EXPECT_TRUE(lanes_.run_one(env::Lane::run));
    run_lanes();
    EXPECT_EQ(finished_.at(1).executed->receipts.size(), 128U);
    EXPECT_TRUE(pipeline_.is_slow()) << "the time of the run counts";
}

TEST_F(PipelineSteps, KeepsOnlyTheBlockThatIsExecutedWhenItIsCleared) {
    deliver(1, payments(2));
    pipeline_.clear();
    EXPECT_EQ(pipeline_.depth(), 0U);
    deliver(1);
    deliver(2);
    pipeline_.clear();
    run_lanes();
    EXPECT_EQ(heights(), Numbers{1});
}

TEST_F(PipelineSteps, ExecutesNothingMoreOnceTheNodeHasStopped) {
    deliver(1);
    deliver(2);
    context_.problem = "the disk has failed";
    run_lanes();
    EXPECT_EQ(heights(), Numbers{1});
}

TEST_F(PipelineSteps, DropsABlockThatASnapshotHasReplacedBeforeItsJobRan) {
    deliver(1);
    deliver(2);
    execute();
    pipeline_.on_jumped();
    EXPECT_EQ(pipeline_.depth(), 2U);
    run_lanes();
    EXPECT_EQ(heights(), Numbers{2});
    EXPECT_EQ(payloads_.size(), 0U);
}

TEST_F(PipelineSteps, WaitsForTheNewHeadIfASnapshotHasOvertakenItsJob) {
    for (uint64_t height = 1; height <= 3; ++height) deliver(height);
    chain_.execute({});
    chain_.execute({});
    run_lanes();
    EXPECT_EQ(heights(), Numbers{});
    see_head();
    pipeline_.on_jumped();
    run_lanes();
    EXPECT_EQ(heights(), Numbers{3});
}

TEST_F(PipelineSteps, ContinuesAboveARollbackButNotAboveAFinalBlock) {
    context_.genesis.engine = chain::EngineKind::pow;
    for (uint64_t height = 1; height <= 3; ++height) deliver(height);
    pipeline_.finalize_upto(Height(1));
    EXPECT_EQ(pipeline_.next_height(), Height(4));
    pipeline_.roll_back(Height(2));
    EXPECT_EQ(pipeline_.next_height(), Height(3));
    EXPECT_EQ(pipeline_.unexecuted().size(), 3U);
}

}  // namespace holdfast::node::testing::pipeline_steps
