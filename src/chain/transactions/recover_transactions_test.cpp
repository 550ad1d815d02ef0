// A transaction in a list has the same result as alone, whatever its neighbours are.
#include <gtest/gtest.h>

#include "chain/errors.h"
#include "chain/transactions/transaction.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

constexpr uint64_t chain_id = 7;

Bytes signed_transfer(uint64_t nonce) {
    Transaction transaction;
    transaction.type = TxType::dynamic_fee;
    transaction.chain_id = chain_id;
    transaction.nonce = nonce;
    transaction.gas_limit = 21'000;
    transaction.to = Address{};
    crypto::SecretKey key;
    key.bytes.fill(static_cast<uint8_t>(1 + nonce % 200));
    EXPECT_TRUE(sign_transaction(transaction, key));
    return encode_transaction(transaction);
}

TEST(RecoverTransactions, EachIsAsIfItWereAlone) {
    std::vector<Bytes> raw;
    for (uint64_t nonce = 0; nonce < 19; ++nonce) raw.push_back(signed_transfer(nonce));
    raw[3].clear();
    raw[5].resize(20);
    raw[7].back() ^= 1;  // another s: another signer, or none
    const TxRules rules{.chain_id = chain_id};
    const std::vector<ByteView> views(raw.begin(), raw.end());

    const auto together = recover_transactions(views, rules);
    ASSERT_EQ(together.size(), raw.size());
    for (size_t i = 0; i < raw.size(); ++i) {
        const auto alone = recover_transaction(raw[i], rules);
        ASSERT_EQ(together[i].has_value(), alone.has_value()) << i;
        if (!alone) {
            EXPECT_EQ(together[i].error(), alone.error()) << i;
            continue;
        }
        EXPECT_EQ(together[i]->sender, alone->sender) << i;
        EXPECT_EQ(together[i]->hash, alone->hash) << i;
        EXPECT_EQ(together[i]->raw, alone->raw) << i;
        EXPECT_EQ(together[i]->transaction, alone->transaction) << i;
    }
    EXPECT_TRUE(recover_transactions({}, rules).empty());
}

}  // namespace
}  // namespace holdfast::chain
