// The calls of the token link. Their outputs come from a node, which may send anything.
#include "links/token_link.h"

#include <gtest/gtest.h>

#include "ledger/contracts/links/links_install.h"
#include "ledger/testing/asset_ledgers.h"
#include "ledger/testing/test_code.h"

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

// A restart from a backup can lose the contract, and any party can send its calls again.
TEST(TokenLinkAddress, TakesNoMoneyBeforeTheInstallation) {
    ASSERT_EQ(address(), ledger::token_link_address)
        << "the code has changed: " << to_hex0x(address().view());
    for (const uint32_t rules : {7U, 8U}) {
        chain::Genesis genesis = ledger::testing::AssetLedger::genesis_of(1);
        genesis.rules.number = rules;
        ledger::testing::TestChain home(genesis);
        const auto sent = ledger::testing::send(0, 0, address(), encode_send({}, 1), 5);
        EXPECT_EQ(home.execute({sent}).receipts.at(0).success, rules == 7);
        EXPECT_EQ(home.reader().account_at_head(address()).balance, U256(rules == 7 ? 5 : 0));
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
    Order order;
    order.value = 5;
    const auto is_accepted = [&](const Address& spender, uint64_t value) {
        const Bytes input =
            ledger::abi::call_to("approve(address,uint256)").address(spender).word(value).take();
        const Bytes output = ledger::abi::Encoder().word(32).bytes(input).take();
        return decode_next_approval(output, order) == input;
    };
    EXPECT_TRUE(is_accepted(address(), 5));
    EXPECT_TRUE(is_accepted(address(), 0));
    EXPECT_FALSE(is_accepted(address(), 6));
    EXPECT_FALSE(is_accepted(Address{}, 5));
    order.is_unique = true;
    EXPECT_FALSE(is_accepted(address(), 0));
}

}  // namespace
}  // namespace holdfast::links::token_link
