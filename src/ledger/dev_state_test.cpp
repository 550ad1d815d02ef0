// State that developers set leaves the store valid.
#include "ledger/dev_state.h"

#include "ledger/simulate/simulate.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger::testing {
namespace {

TEST(DevOverrides, IsPartOfItsBlock) {
    TestChain chain;
    const Address someone = plain_address(7);
    const Hash32 slot{};
    const AccountOverride account{
        .address = someone, .nonce = 3, .code = Bytes{0x5f}, .slots = {{slot, U256(9)}}};
    const auto foreseen = LedgerView(with_dev_overrides(chain.store->snapshot(), {account}));
    EXPECT_EQ(foreseen.slot(someone, slot, Height(0)).value(), U256(9));
    EXPECT_EQ(chain.reader().slot(someone, slot, Height(0)).value(), U256());

    OrderedPayload payload = chain.payload({});
    payload.given = std::make_shared<const DevOverrides>(
        DevOverrides{.block = {.gas_limit = 7'000'000}, .accounts = {account}});
    EXPECT_EQ(chain.ledger().execute(payload).block.header.gas_limit, 7'000'000U);
    chain.execute({});
    chain.expect_sound();
    const LedgerView reader = chain.reader();
    EXPECT_EQ(reader.slot(someone, slot, Height(1)).value(), U256(9));
    EXPECT_EQ(reader.account(someone, Height(1))->nonce, 3U);
    // The state that it was added to shows it from then on, but has another root.
    EXPECT_EQ(reader.slot(someone, slot, Height(0)).value(), U256(9));
    EXPECT_EQ(reader.account(someone, Height(0))->nonce, 3U);
    EXPECT_EQ(reader.code(someone, Height(0)).value(), account.code);
    EXPECT_EQ(reader.proof(someone, {}, Height(0))->account, chain::new_account());
    const auto kept = overrides_at(reader.view(), Height(1));
    ASSERT_EQ(kept.size(), 1U);
    EXPECT_EQ(kept[0].code, account.code);
    EXPECT_EQ(kept[0].slots, account.slots);

    EXPECT_TRUE(chain.ledger().roll_back(Height(0)));
    chain.expect_sound();
    EXPECT_TRUE(overrides_at(chain.reader().view(), Height(1)).empty());
}

}  // namespace
}  // namespace holdfast::ledger::testing
