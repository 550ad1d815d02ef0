// Images are values, and their identity has all that decides a later step.
#include "sim/payments/ledger_image.h"

#include <gtest/gtest.h>

#include "ledger/contracts/links/links.h"
#include "sim/payments/setting.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim::payments {
namespace {

class LedgerImageTest : public ::testing::Test {
  protected:
    [[nodiscard]] Hash32 identity(const LedgerImage& image) const {
        return image.identity(setting.names);
    }
    const ScenarioSetup setting{scenarios(2, 1).front(), chain::newest_rules};
    const LedgerImage& start = setting.starts.front();
    const Bytes begin = ledger::encode_begin(setting.bundles.front());
};

TEST_F(LedgerImageTest, ACallLeavesTheOldImageAsItWas) {
    const LedgerImage begun = start.after_call(payer, begin).value();
    EXPECT_EQ(begun.balance(account(payer)), U256(7));
    EXPECT_EQ(start.balance(account(payer)), U256(10));
    EXPECT_FALSE(begun.after_call(payer, begin)) << "it succeeds without an effect";
    EXPECT_FALSE(start.after_call(relayer, begin)) << "it reverts";
}

TEST_F(LedgerImageTest, HeightsAreNoPartOfTheIdentity) {
    const LedgerImage at_once = start.after_call(payer, begin).value();
    const LedgerImage later = start.at_time(start.time_s()).after_call(payer, begin).value();
    ASSERT_NE(at_once.record(setting.names[0]).since, later.record(setting.names[0]).since);
    EXPECT_EQ(identity(at_once), identity(later));
}

TEST_F(LedgerImageTest, TimeAndEverySlotArePartOfTheIdentity) {
    EXPECT_NE(identity(start), identity(start.at_time(start.time_s() + 1)));
    const LedgerImage agreed = start.after_call(payer, ledger::encode_agree({})).value();
    EXPECT_NE(identity(start), identity(agreed));
}

TEST(LayeredStore, TheHighestLayerDecides) {
    constexpr env::Column column = env::Column::meta;
    const auto low = std::make_shared<LayeredStore>(nullptr);
    low->write({{column, {1}, Bytes{1}}, {column, {2}, Bytes{1}}, {column, {4}, Bytes{1}}});
    LayeredStore high(low);
    high.write({{column, {2}, Bytes{2}}, {column, {3}, Bytes{2}}});
    high.erase_range(column, Bytes{4}, Bytes{5});
    Bytes found;
    high.scan(column, Bytes{2}, [&](ByteView key, ByteView value) {
        append(found, key);
        append(found, value);
        return true;
    });
    EXPECT_EQ(found, (Bytes{2, 2, 3, 2}));
    EXPECT_EQ(high.get(column, Bytes{1}), Bytes{1});
    EXPECT_FALSE(high.get(column, Bytes{4}));
    EXPECT_EQ(low->get(column, Bytes{4}), Bytes{1});
}

}  // namespace
}  // namespace holdfast::sim::payments
