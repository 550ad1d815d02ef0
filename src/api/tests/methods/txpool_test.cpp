// The pool as explorers and wallets read it.
#include "api/testing/test_server.h"
#include "crypto/typed_address.h"

namespace holdfast::api::testing {
namespace {

class Pool : public ServerTest {
  protected:
    void put(const led::TxFields& fields) { backend.submit(led::make_transaction(fields), {}); }
    static std::string named(uint64_t account) {
        return crypto::with_checksum(led::account_address(account));
    }
};

TEST_F(Pool, ShowsWhoWaitsForWhat) {
    const json::value empty{{"pending", json::object()}, {"queued", json::object()}};
    EXPECT_EQ(result("txpool_content"), empty);
    EXPECT_EQ(result("txpool_inspect"), empty);
    for (const uint64_t nonce : {0UL, 1UL, 3UL}) put({.from = 0, .nonce = nonce});
    put({.from = 1, .nonce = 2});
    put({.from = 2, .to = led::plain_address(10), .value = U256(7), .cap = U256(2) * led::gwei});
    const json::value content = result("txpool_content");
    EXPECT_EQ(content.at("pending").as_object().size(), 2U);
    EXPECT_EQ(content.at("pending").at(named(0)).as_object().size(), 2U);
    EXPECT_EQ(content.at("queued").at(named(0)).at("3").at("nonce"), "0x3");
    EXPECT_EQ(content.at("queued").at(named(1)).at("2").at("from"),
              json::value(hex(led::account_address(1))));
    const json::value seen = result("txpool_inspect");
    EXPECT_EQ(seen.at("pending").at(named(2)).at("0"),
              json::value(crypto::with_checksum(led::plain_address(10)) +
                          ": 7 wei + 21000 gas × 2000000000 wei"));
    EXPECT_EQ(seen.at("queued").at(named(0)).at("3"),
              "contract creation: 0 wei + 21000 gas × 100000000000 wei");
}

TEST_F(Pool, IsShownWholeOrNotAtAll) {
    const Bytes large(120'000, 1);
    for (uint64_t i = 0; i < 220; ++i)
        put({.from = i % 4,
             .nonce = i / 4,
             .to = led::plain_address(1),
             .data = large,
             .gas_limit = 6'000'000});
    EXPECT_EQ(error("txpool_content"),
              "-32000 api.pool_too_large: more than 48 MiB: ask for one sender with "
              "txpool_contentFrom api.pool_too_large");
    EXPECT_EQ(result("txpool_inspect").at("pending").as_object().size(), 4U);
}

TEST_F(Pool, OfOneSenderIsShownWholeOrNotAtAll) {
    const Bytes large(120'000, 1);
    for (uint64_t i = 0; i < 220; ++i)
        put({.nonce = i, .to = led::plain_address(1), .data = large, .gas_limit = 6'000'000});
    EXPECT_EQ(error("txpool_contentFrom", param(named(0))).substr(0, 200),
              "-32000 api.pool_too_large: more than 48 MiB: use txpool_inspect api.pool_too_large");
}

TEST_F(Pool, IsNotGuessedByAnOverloadedNode) {
    backend.overloaded = true;
    for (const char* method : {"txpool_content", "txpool_inspect"})
        EXPECT_TRUE(error(method).ends_with(" node.overloaded")) << method;
}

}  // namespace
}  // namespace holdfast::api::testing
