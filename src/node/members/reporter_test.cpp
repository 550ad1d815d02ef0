// Reports of offences, as a node sends them.
#include "node/members/reporter.h"

#include <algorithm>
#include <ranges>

#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class PayingDevice final : public crypto::AccountDevice {
  public:
    [[nodiscard]] const crypto::PublicKey& public_key() const override { return public_key_; }
    [[nodiscard]] Result<crypto::RecoverableSignature> sign(const Hash32& digest) const override {
        return crypto::sign(digest, account_key(1));
    }

  private:
    crypto::PublicKey public_key_ = crypto::public_key(account_key(1)).value();
};

class ReporterTest : public ::testing::Test {
  protected:
    ReporterTest() {
        context_.config.self = NodeId(1);
        context_.config.report_key = account_key(1);
        context_.members = genesis_.members;
    }
    void accuse(uint64_t view) {
        chain::Evidence evidence;
        evidence.offender = NodeId(3);
        for (chain::SignedStatement* one : {&evidence.first, &evidence.second})
            one->statement = {
                .kind = chain::StatementKind::skip, .epoch = 0, .view = view, .digest = {}};
        evidence.second.statement.kind = chain::StatementKind::finalize;
        reporter_.on_accuse(chain::encode(evidence));
    }
    [[nodiscard]] std::vector<uint64_t> nonces() const {
        std::vector<uint64_t> all;
        all.reserve(submitted_.size());
        for (const auto& one : submitted_) all.push_back(one->transaction.nonce);
        return all;
    }

    chain::Genesis genesis_ = make_genesis(4);
    FakeClock clock_;
    Wire wire_;
    Machine machine_{genesis_, 1, wire_, clock_};
    std::optional<journal::Journal> journal_{machine_.device};
    Context context_{
        .config = {},
        .ports =
            {machine_.transport, machine_.lanes, clock_, machine_.store, *journal_, machine_, {}},
        .instance = chain::genesis_hash(genesis_),
        .members = {},
        .head = {},
        .head_hash = {},
        .rules = {},
        .genesis = genesis_,
        .next_base_fee = {}};
    std::vector<TransactionPtr> submitted_;
    int dropped_ = 0;  ///< of them, the first ones
    Payer payer_{
        context_,
        {.submit =
             [this](const TransactionPtr& transaction) {
                 submitted_.push_back(transaction);
                 return Status{};
             },
         .next_nonce =
             [this](const Address&) { return submitted_.size() - static_cast<size_t>(dropped_); },
         .is_waiting =
             [this](const Hash32& hash) {
                 return std::ranges::any_of(
                     submitted_ | std::views::drop(dropped_),
                     [&](const TransactionPtr& one) { return one->hash == hash; });
             }}};
    Reporter reporter_{context_, payer_};
};

TEST_F(ReporterTest, ReportsThatAreDueTogetherFollowEachOther) {
    for (uint64_t view = 1; view <= 3; ++view) accuse(view);
    clock_.advance(1s);
    reporter_.on_tick();
    EXPECT_EQ(nonces(), (std::vector<uint64_t>{0, 1, 2}));
}

TEST_F(ReporterTest, WaitsForADeviceThatSigns) {
    context_.config.report_key = crypto::AccountKey(std::make_shared<PayingDevice>());
    for (uint64_t view = 1; view <= 3; ++view) accuse(view);
    clock_.advance(1s);
    reporter_.on_tick();
    EXPECT_EQ(submitted_.size(), 0U);
    while (machine_.lanes.run_one(env::Lane::sign)) continue;
    EXPECT_EQ(nonces(), (std::vector<uint64_t>{0, 1, 2}));
}

TEST_F(ReporterTest, SendsAReportAgainThatThePoolHasDropped) {
    accuse(1);
    accuse(2);
    reporter_.on_tick();
    clock_.advance(11s);
    reporter_.on_tick();
    EXPECT_EQ(nonces(), (std::vector<uint64_t>{0, 1})) << "both are still waiting";
    dropped_ = 2;
    clock_.advance(11s);
    reporter_.on_tick();
    EXPECT_EQ(nonces(), (std::vector<uint64_t>{0, 1, 0, 1}));
}

TEST_F(ReporterTest, OffersMoreForATransactionThatBecameTooCheap) {
    context_.next_base_fee = U256(10);
    accuse(1);
    reporter_.on_tick();
    context_.next_base_fee = U256(30);
    clock_.advance(11s);
    accuse(2);
    reporter_.on_tick();
    ASSERT_EQ(submitted_.size(), 3U);
    EXPECT_EQ(submitted_[1]->transaction.nonce, 0U);
    EXPECT_EQ(submitted_[1]->transaction.max_priority_fee_per_gas, U256(3));
    EXPECT_EQ(submitted_[1]->transaction.max_fee_per_gas, U256(63));
}

TEST_F(ReporterTest, WaitsForNoTurnThatWouldComeTooLate) {
    context_.config.self = NodeId(4);
    accuse(1);
    clock_.advance(1s);
    reporter_.on_tick();
    EXPECT_EQ(submitted_.size(), 0U);
    context_.genesis.bft.epoch_blocks = 3;
    context_.genesis.bft.evidence_epochs_max = 3;
    accuse(2);
    clock_.advance(100ms);
    reporter_.on_tick();
    EXPECT_EQ(submitted_.size(), 1U);
}

TEST_F(ReporterTest, BringsNothingThatTheLedgerWouldRefuseAsTooOld) {
    context_.genesis.bft.epoch_blocks = 3;
    context_.genesis.bft.evidence_epochs_max = 3;
    accuse(1);
    context_.head.number = Height(12);
    reporter_.on_tick();
    EXPECT_EQ(submitted_.size(), 0U);
    EXPECT_EQ(reporter_.deadline(), std::nullopt);
}

TEST_F(ReporterTest, CostsNothingWhereGasIsFree) {
    accuse(1);
    reporter_.on_tick();
    context_.next_base_fee = U256(7);
    accuse(2);
    reporter_.on_tick();
    ASSERT_EQ(submitted_.size(), 2U);
    EXPECT_EQ(submitted_[0]->transaction.max_fee_per_gas, U256(0));
    EXPECT_EQ(submitted_[0]->transaction.max_priority_fee_per_gas, U256(0));
    EXPECT_EQ(submitted_[1]->transaction.max_fee_per_gas, U256(15));
    EXPECT_EQ(submitted_[1]->transaction.max_priority_fee_per_gas, U256(1));
}

}  // namespace
}  // namespace holdfast::node
