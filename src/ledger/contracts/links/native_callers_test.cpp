// A simulation can name any caller. Native contracts rely on their balance, so as callers they can
// read the links contract, but not pay through it.
#include "ledger/contracts/links/links_calls.h"
#include "ledger/testing/asset_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class NativeCallers : public ::testing::Test {
  protected:
    void SetUp() override {
        home.link_with(far);
        const chain::Move out = payment(account_address(1), far.id);
        ASSERT_EQ(home.call(1, encode_begin(bundle_of({out}))), "");
    }
    [[nodiscard]] chain::Move payment(const Address& from, const Hash32& to_ledger) const {
        return {.from_ledger = home.id,
                .from = from,
                .to_ledger = to_ledger,
                .to = plain_address(1),
                .asset = home.id,
                .amount = 5};
    }
    [[nodiscard]] chain::Bundle bundle_of(std::vector<chain::Move> moves) const {
        return {.deadline = home.chain.genesis().timestamp + 100, .moves = std::move(moves)};
    }
    std::string refusal(const Address& from, Bytes data) {
        const auto result =
            simulate(home.chain.reader(), home.chain.genesis(), home.chain.ledger().head(),
                     {.from = from, .to = links_address(), .data = std::move(data)});
        return result.value().success ? "" : abi::decode_revert(result->output).value();
    }

    AssetLedger home{0}, far{1};
    const std::array<Address, 2> natives{links_address(), validators_address()};
};

TEST_F(NativeCallers, AgreeToNoBundle) {
    for (const Address& native : natives) {
        const chain::Move move = payment(native, home.id);
        EXPECT_EQ(refusal(native, encode_begin(bundle_of({move, move}))),
                  "somebody does not agree");
    }
}

TEST_F(NativeCallers, NeitherApproveNorRepay) {
    for (const Address& native : natives)
        for (const Bytes& data :
             {encode_approve_asset(home.id, account_address(1), 5),
              encode_repay({.ledger = far.id, .asset = home.id, .number = 0, .amount = 5})})
            EXPECT_EQ(refusal(native, data), "a native contract cannot pay");
}

TEST_F(NativeCallers, Read) {
    for (const Address& native : natives)
        EXPECT_EQ(refusal(native, abi::call_to(this_ledger_signature).take()), "");
}

}  // namespace
}  // namespace holdfast::ledger
