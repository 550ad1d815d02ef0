// Golden results of rules 8: slots, gas and logs of issued assets and of installed code.
#include "ledger/contracts/links/links_install.h"
#include "ledger/testing/asset_ledgers.h"
#include "ledger/testing/golden_test.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

TEST(Golden, IssuedAssetsHaveTheirHashes) {
    AssetLedger home(0, {8}), far(1, {8});
    home.link_with(far);
    const IssuedAsset coin = home.asset(1), bond = far.asset(1, true);
    std::string text;
    const auto then = [&](std::string_view what) {
        text += fmt::format("{}\n{}{}", what, describe_block(home.chain.ledger().head_block()),
                            describe_block(far.chain.ledger().head_block()));
    };
    EXPECT_EQ(home.call(0, encode_install(Bytes{0})), "");
    EXPECT_EQ(home.issue(coin, 1, 100), "");
    EXPECT_EQ(far.issue(bond, 2, 1), "");
    then("issued");

    const chain::Bundle sale = home.begin(
        1, {home.move(1, far, 2, coin.name(), 60), far.move(2, home, 1, bond.name(), 1)});
    EXPECT_EQ(far.call(2, encode_agree(sale.name())), "");
    EXPECT_EQ(far.prepare(sale, home, 2), asset_not_described);
    EXPECT_EQ(far.describe(coin), "");
    EXPECT_EQ(home.describe(bond), "");
    EXPECT_EQ(far.prepare(sale, home, 2), "");
    home.complete(sale, far);
    then("exchanged");

    const Address seller = account_address(2), spender = account_address(3);
    EXPECT_EQ(far.call(2, encode_approve_asset(coin.name(), spender, 30)), "");
    EXPECT_EQ(far.call(3, encode_send_from(coin.name(), seller, spender, 20)), "");
    EXPECT_EQ(far.transfer(3, home, 3, coin, 20), "");
    EXPECT_EQ(home.redeem(coin, 3, 20), "");
    EXPECT_EQ(far.call(0, encode_assets_with(home.id, true, 0)), "");
    then("returned and redeemed");

    EXPECT_EQ(far.call(2, encode_approve_asset(far.id, spender, 30)), "");
    EXPECT_EQ(far.call(3, encode_send_from(far.id, seller, account_address(1), 20)), "");
    then("money sent by an allowance");
    expect_golden("golden_assets.txt", text);
}

}  // namespace
}  // namespace holdfast::ledger
