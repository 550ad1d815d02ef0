// The calls of the token link. Their outputs come from a node, which may send anything.
#include "links/token_link.h"

#include <gtest/gtest.h>

#include "ledger/testing/asset_ledgers.h"

namespace holdfast::links::token_link {
namespace {

TEST(TokenLinkOutputs, TheContractComputesTheSameMailbox) {
    chain::Genesis genesis = ledger::testing::AssetLedger::genesis_of(1);
    genesis.alloc[address()].code = code();
    ledger::testing::TestChain home(genesis);
    const Address owner = ledger::links_address();
    const auto response = ledger::simulate(home.reader(), genesis, home.ledger().head(),
                                           {.to = address(), .data = encode_mailbox_of(owner)});
    EXPECT_EQ(response.value().output, ledger::abi::Encoder().address(mailbox_of(owner)).take());
}

class MoneyAsToken : public ::testing::Test {
  protected:
    using AssetLedger = ledger::testing::AssetLedger;

    MoneyAsToken() { home.link_with(away); }
    static chain::Genesis with_token_link() {
        chain::Genesis genesis = AssetLedger::genesis_of(1);
        genesis.alloc[address()].code = code();
        return genesis;
    }
    bool succeeds(const Address& to, Bytes data, uint64_t value = 0) {
        sent.push_back(ledger::testing::make_transaction({.from = 1,
                                                          .nonce = sent.size(),
                                                          .to = to,
                                                          .value = value,
                                                          .data = std::move(data),
                                                          .gas_limit = 3'000'000,
                                                          .tip = {}},
                                                         home.chain.genesis().chain_id));
        return home.chain.execute({sent.back()}).receipts.at(0).success;
    }
    bool sends(uint64_t value = 0) {
        return succeeds(address(), encode_send(order, home.now() + 100), value);
    }
    Bytes next_approval() {
        const auto response = ledger::simulate(
            home.chain.reader(), home.chain.genesis(), home.chain.ledger().head(),
            {.from = sender, .to = address(), .data = encode_next_approval(order)});
        return decode_next_approval(response.value().output, order, home.id).value();
    }
    U256 balance_on(AssetLedger& one) const {
        return one.chain.reader().account_at_head(sender).balance;
    }

    AssetLedger home{with_token_link()}, away{2};
    const Address sender = ledger::testing::account_address(1);
    const Order order{.value = 5, .to_ledger = away.id, .to = sender};
    std::vector<ledger::TransactionPtr> sent;
};

TEST_F(MoneyAsToken, LeavesOnlyByAnAllowance) {
    const U256 before = balance_on(home);
    EXPECT_FALSE(sends(5));
    EXPECT_FALSE(sends());
    ASSERT_TRUE(succeeds(approval_contract(order), next_approval()));
    EXPECT_TRUE(next_approval().empty());
    EXPECT_FALSE(sends(5));
    EXPECT_FALSE(succeeds(address(), encode_withdraw({.home = home.id}, 5)));
    EXPECT_TRUE(sends());
    EXPECT_EQ(balance_on(home), before - 5);
    EXPECT_FALSE(next_approval().empty());
}

TEST_F(MoneyAsToken, StaysIfItsCallsAreRepeatedOnABackupWithoutTheContract) {
    ASSERT_TRUE(succeeds(approval_contract(order), next_approval()));
    ASSERT_TRUE(sends());
    for (const uint32_t rules : {7U, 8U}) {
        AssetLedger backup(1, {.number = rules});
        const U256 before = balance_on(backup);
        EXPECT_EQ(backup.chain.execute(sent).receipts.size(), sent.size());
        EXPECT_EQ(balance_on(backup), before);
    }
}

TEST(TokenLinkOutputs, NoChangedByteOfATokenKeepsItsAsset) {
    Token token;
    token.origin = address();
    token.name = "Coin";
    token.uri = std::string(40, '\xff');
    const Bytes input = encode_wrapper_of(token);
    const ByteView output = ByteView(input).subspan(4);
    EXPECT_EQ(decode_token(output), token);
    for (size_t i = 0; i < output.size(); ++i) {
        EXPECT_FALSE(decode_token(output.first(i)));
        Bytes changed = to_bytes(output);
        changed[i] ^= 1;
        const auto other = decode_token(changed);
        EXPECT_TRUE(!other || other->asset() != token.asset()) << i;
    }
}

TEST(TokenLinkOutputs, ANodeCannotChooseWhatTheSenderApproves) {
    Order order{.token = ledger::testing::account_address(1), .value = 5};
    const auto is_accepted = [&](const Address& spender, uint64_t value) {
        const Bytes input =
            ledger::abi::call_to("approve(address,uint256)").address(spender).word(value).take();
        const Bytes output = ledger::abi::Encoder().word(32).bytes(input).take();
        return decode_next_approval(output, order, {}) == input;
    };
    EXPECT_TRUE(is_accepted(address(), 5));
    EXPECT_TRUE(is_accepted(address(), 0));
    EXPECT_FALSE(is_accepted(address(), 6));
    EXPECT_FALSE(is_accepted(Address{}, 5));
    order.is_unique = true;
    EXPECT_FALSE(is_accepted(address(), 0));
    order = {.value = 5};
    EXPECT_FALSE(is_accepted(address(), 5));
    EXPECT_FALSE(is_accepted(address(), 0));
}

}  // namespace
}  // namespace holdfast::links::token_link
