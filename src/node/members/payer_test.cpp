// What a node pays for its own calls, and when it offers more.
#include "node/members/payer.h"

#include "node/testing/part_context_test.h"

namespace holdfast::node::payer_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

struct AccountInDevice final : crypto::AccountDevice {
    [[nodiscard]] const crypto::PublicKey& public_key() const override { return key; }
    [[nodiscard]] Result<crypto::RecoverableSignature> sign(const Hash32& digest) const override {
        if (is_broken) return fail(errc::stopped, "unplugged");
        return crypto::sign(digest, ledger::testing::secret_key(1));
    }
    crypto::PublicKey key = crypto::public_key(ledger::testing::secret_key(1)).value();
    bool is_broken = false;
};

PaidCall call(uint8_t number) {
    return {.to = ledger::validators_address(), .data = {number}, .gas = 50'000};
}

struct PayerAlone : ::testing::Test, PartContext {
    PayerAlone() {
        pool_keeps = true;
        context.next_base_fee = U256(100);
    }
    void use_device() { context.config.report_key = crypto::AccountKey(device); }
    size_t pay_after(Duration time, uint64_t base_fee) {
        clock.advance(time);
        context.next_base_fee = U256(base_fee);
        EXPECT_TRUE(payer.pay(call(1)));
        run_lanes();
        return paid.size();
    }
    std::shared_ptr<AccountInDevice> device = std::make_shared<AccountInDevice>();
};

TEST_F(PayerAlone, OffersTwiceTheBaseFeeAndSendsEachCallOnce) {
    PaidCall elsewhere = call(1);
    elsewhere.to = ledger::faults_address();
    for (const PaidCall& one : {call(1), call(2), call(1), elsewhere}) EXPECT_TRUE(payer.pay(one));
    ASSERT_EQ(paid.size(), 3U);
    const chain::Transaction& second = paid[1]->transaction;
    EXPECT_EQ(paid[1]->sender, ledger::testing::account_address(1));
    EXPECT_EQ(second.nonce, 1U);
    EXPECT_EQ(second.to, ledger::validators_address());
    EXPECT_EQ(second.data, Bytes{2});
    EXPECT_EQ(second.gas_limit, 50'000U);
    EXPECT_EQ(second.max_priority_fee_per_gas, U256(1));
    EXPECT_EQ(second.max_fee_per_gas, U256(201));
}

TEST_F(PayerAlone, WithoutAnAccountFailsAndLogsNothing) {
    context.config.report_key.reset();
    EXPECT_EQ(payer.pay(call(1)).error().code, errc::no_account);
    payer.try_pay(call(1), "a call");
    EXPECT_TRUE(lines.empty());
}

TEST_F(PayerAlone, LogsARefusalAndTriesAgain) {
    pool_refuses = true;
    EXPECT_EQ(payer.pay(call(1)).error().code, errc::overloaded);
    payer.try_pay(call(1), "a call");
    pool_refuses = false;
    payer.try_pay(call(1), "a call");
    EXPECT_EQ(logged(LogLevel::warn, "a call"), 1);
    EXPECT_EQ(paid.size(), 1U);
}

TEST_F(PayerAlone, RemembersACallThatItSentAgainAfterADrop) {
    pay_after(0s, 100);
    paid.clear();
    EXPECT_EQ(pay_after(0s, 101), 1U);
    EXPECT_EQ(pay_after(0s, 102), 1U);
}

TEST_F(PayerAlone, OffersMoreEveryTenSecondsIfTheBaseFeeHasMoreThanDoubled) {
    pay_after(0s, 100);
    EXPECT_EQ(pay_after(10s, 200), 1U);
    EXPECT_EQ(pay_after(9s, 201), 1U);
    EXPECT_EQ(pay_after(1s, 201), 2U);
    EXPECT_EQ(pay_after(10s, 402), 2U);
    ASSERT_EQ(pay_after(10s, 403), 3U);
    EXPECT_EQ(paid[2]->transaction.nonce, 0U);
    EXPECT_EQ(paid[2]->transaction.max_priority_fee_per_gas, U256(7));
    EXPECT_EQ(paid[2]->transaction.max_fee_per_gas, U256(813));
}

TEST_F(PayerAlone, LooksAtPricesOnceASecond) {
    pay_after(0s, 100);
    EXPECT_EQ(pay_after(9500ms, 300), 1U);
    EXPECT_EQ(pay_after(1s - moment, 300), 1U);
    EXPECT_EQ(pay_after(moment, 300), 2U);
}

TEST_F(PayerAlone, OffersNothingMoreForACallThatLeftThePool) {
    EXPECT_TRUE(payer.pay(call(2)));
    paid.clear();
    ASSERT_EQ(pay_after(10s, 300), 1U);
    EXPECT_EQ(paid[0]->transaction.data, Bytes{1});
}

TEST_F(PayerAlone, GivesADeviceOneCallAfterTheOther) {
    use_device();
    for (const PaidCall& one : {call(1), call(1), call(2), call(2)}) EXPECT_TRUE(payer.pay(one));
    EXPECT_EQ(lanes.waiting(env::Lane::sign), 1U);
    EXPECT_TRUE(paid.empty());
    run_lanes();
    ASSERT_EQ(paid.size(), 2U);
    EXPECT_EQ(paid[1]->transaction.nonce, 1U);
    EXPECT_EQ(paid[1]->sender, ledger::testing::account_address(1));
    EXPECT_EQ(pay_after(0s, 100), 2U);
}

TEST_F(PayerAlone, LetsADeviceSignAHigherOffer) {
    use_device();
    pay_after(0s, 100);
    ASSERT_EQ(pay_after(10s, 201), 2U);
    EXPECT_EQ(paid[1]->transaction.nonce, 0U);
    EXPECT_EQ(paid[1]->transaction.max_fee_per_gas, U256(405));
}

TEST_F(PayerAlone, LogsWhatADeviceOrThePoolRefuses) {
    use_device();
    device->is_broken = true;
    EXPECT_EQ(pay_after(0s, 100), 0U);
    EXPECT_EQ(logged(LogLevel::warn, "unplugged"), 1);
    device->is_broken = false;
    pool_refuses = true;
    EXPECT_EQ(pay_after(0s, 100), 0U);
    EXPECT_EQ(logged(LogLevel::warn, "node.overloaded"), 1);
}

}  // namespace
}  // namespace holdfast::node::payer_test
