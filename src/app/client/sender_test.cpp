// Amounts on the command line, signatures that the ledger accepts, races, and lost answers.
#include "app/client/sender.h"

#include <mutex>

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "api/wire/rpc_error.h"
#include "app/config/development.h"
#include "crypto/hash.h"
#include "mempool/mempool.h"

namespace holdfast::app {
namespace {

std::string some_receipt() {
    return fmt::format(R"({{"transactionHash": "{0}", "blockHash": "{0}", "blockNumber": "0x1",
                           "gasUsed": "0x5208", "status": "0x1", "logs": []}})",
                       to_hex0x(Hash32{}.view()));
}

TEST(Amount, IsWholeWeiInAnyUnit) {
    EXPECT_EQ(parse_amount("1"), U256(1));
    EXPECT_EQ(parse_amount("1gwei"), U256(1'000'000'000));
    EXPECT_EQ(parse_amount("1.5ether"), ether(3) / U256(2));
    EXPECT_EQ(parse_amount("0.000000000000000001ether"), U256(1));
    EXPECT_EQ(parse_amount(".5gwei"), U256(500'000'000));
    EXPECT_EQ(parse_amount("10000ether"), ether(10'000));
    for (const U256& wei : {U256(7), ether(3) / U256(2), U256(20'250'000'000), U256()})
        EXPECT_EQ(parse_amount(amount_text(wei)), wei) << "printed amounts can be read again";
}

TEST(Amount, IsRefusedWhenItIsNone) {
    for (const char* bad : {"", "-1", "1.5", "0x10", "1e18", "ether", " ether", "1.5.5ether",
                            "0.0000000000000000001ether", "1Ether", "+1", "."})
        EXPECT_FALSE(parse_amount(bad)) << bad;
    EXPECT_FALSE(parse_amount(std::string(80, '9'))) << "over 256 bits";
}

TEST(Amount, IsShownInTheUnitThatSuitsIt) {
    EXPECT_EQ(amount_text(U256(0)), "0 ether");
    EXPECT_EQ(amount_text(ether(12)), "12 ether");
    EXPECT_EQ(amount_text(*parse_amount("1.5ether")), "1.5 ether");
    EXPECT_EQ(amount_text(*parse_amount("0.001ether")), "0.001 ether");
    EXPECT_EQ(amount_text(*parse_amount("20.25gwei")), "20.25 gwei");
    EXPECT_EQ(amount_text(U256(7)), "7 wei");
    EXPECT_EQ(amount_text(ether(1) + U256(1)), "1.000000000000000001 ether");
}

TEST(Sign, GivesWhatTheLedgerRecovers) {
    const DevelopmentAccount& account = development_accounts()[2];
    chain::Transaction transaction;
    transaction.chain_id = development_chain_id;
    transaction.gas_limit = 21'000;
    transaction.max_fee_per_gas = U256(100);
    transaction.to = development_accounts()[3].address;
    const auto done = sign(transaction, account.key);
    ASSERT_TRUE(done);
    const auto recovered =
        chain::recover_transaction(done->raw, {.chain_id = development_chain_id});
    ASSERT_TRUE(recovered) << describe(recovered.error());
    EXPECT_EQ(recovered->sender, account.address);
    EXPECT_EQ(recovered->hash, done->hash);
}

/// A server at which another program sends with the same key.
class NonceRace : public ::testing::Test {
  protected:
    using Params = const api::Call&;

    NonceRace() {
        for (const char* name : {"eth_chainId", "eth_gasPrice", "eth_estimateGas"})
            offer(name, [](Params) { return quantity(development_chain_id); });
        offer("eth_getTransactionCount", [this](Params) { return quantity(next_nonce_); });
        offer("eth_getTransactionReceipt", [](Params) { return some_receipt(); });
        offer("ots_getTransactionBySenderAndNonce",
              [](Params) { return '"' + to_hex0x(Hash32{}.view()) + '"'; });
        offer("eth_getRawTransactionByHash",
              [this](Params) { return '"' + to_hex0x(rival_) + '"'; });
    }
    void offer(const char* name, const std::function<api::RpcResult(Params)>& respond) {
        const auto run = [this, respond](api::Service&, Params call) {
            const std::scoped_lock guard(lock_);
            return respond(call);
        };
        methods_.by_name[name] = {.name = name, .params_max = 2, .run = api::OwnMethod(run)};
    }
    static std::string quantity(uint64_t number) {
        return '"' + U256(number).to_hex_quantity() + '"';
    }
    void let_rival_use_nonce() {
        chain::Transaction rival;
        rival.chain_id = development_chain_id;
        rival.nonce = next_nonce_++;
        rival.gas_limit = 21'000;
        rival.to = payer_.address;
        rival_ = sign(rival, payer_.key).value().raw;
    }
    Result<Sent> pay(uint64_t wait_ms = 60'000) {
        api::testing::TestBackend backend;
        const auto server =
            api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods_}, backend, {})
                .value();
        RpcClient client(fmt::format("127.0.0.1:{}", server->port()));
        const auto make = [&] { return prepare(client, payer_.address, {}, U256(1), {}); };
        return build_and_send(client, payer_.key, make, wait_ms);
    }

    const DevelopmentAccount& payer_ = development_accounts()[2];
    uint64_t next_nonce_ = 0;

  private:
    std::mutex lock_;
    api::OwnMethods methods_;
    Bytes rival_;
};

TEST_F(NonceRace, IsWonAfterManyLosses) {
    constexpr uint64_t losses = 6;
    offer("eth_sendRawTransaction", [this](Params) -> api::RpcResult {
        if (next_nonce_ == losses) return std::string(R"("0x")");
        let_rival_use_nonce();
        return api::rpc_fail(Error{mempool::errc::replacement_underpriced, {}});
    });
    const auto sent = pay();
    ASSERT_TRUE(sent) << describe(sent.error());
    EXPECT_EQ(sent->transaction.nonce, losses);
}

TEST_F(NonceRace, BetweenEqualPaymentsHasTwoHashes) {
    offer("eth_sendRawTransaction", [](Params) { return std::string(R"("0x")"); });
    const Signed first = pay().value().transaction, second = pay().value().transaction;
    EXPECT_EQ(first.nonce, second.nonce);
    EXPECT_NE(first.hash, second.hash) << "otherwise one receipt confirms both";
}

// With proof of work, a block with the accepted payment can replace the block with the rival.
TEST_F(NonceRace, IsNotLostBeforeTheRivalIsFinal) {
    int accepted = 0, receipts_after_count = 0;
    bool has_counted = false;
    offer("eth_sendRawTransaction", [&](Params) {
        if (++accepted == 1) let_rival_use_nonce();
        return std::string(R"("0x")");
    });
    offer("eth_getTransactionCount", [&](Params call) {
        has_counted = accepted > 0;
        return quantity(*call.params().at(1) == "finalized" ? 0 : next_nonce_);
    });
    offer("eth_getTransactionReceipt", [&](Params) {
        return has_counted && ++receipts_after_count > 1 ? some_receipt() : "null";
    });
    ASSERT_TRUE(pay());
    EXPECT_EQ(accepted, 1);
}

/// A user who reads that the payment was refused pays again.
class LostResponse : public NonceRace {
  protected:
    /// The first call fails.
    void offer_late(const char* name, Errc first, const std::string& later) {
        offer(name, [=, calls = 0](Params) mutable -> api::RpcResult {
            if (++calls == 1) return api::rpc_fail(Error{first, {}});
            return later;
        });
    }
    static constexpr Errc silent{"gateway.ledger_silent"};
};

TEST_F(LostResponse, ToARequestForTheReceiptIsNoRefusal) {
    offer("eth_sendRawTransaction", [](Params) { return std::string(R"("0x")"); });
    for (const Errc error : {silent, api::errc::overloaded}) {
        offer_late("eth_getTransactionReceipt", error, some_receipt());
        EXPECT_TRUE(pay()) << error.name;
    }
}

TEST_F(LostResponse, AMalformedReceiptLeavesTheOutcomeOpen) {
    offer("eth_sendRawTransaction", [](Params) { return std::string(R"("0x")"); });
    offer("eth_getTransactionReceipt", [](Params) { return std::string("{}"); });
    const auto sent = pay(1);
    ASSERT_FALSE(sent);
    EXPECT_EQ(sent.error().code, errc::no_receipt);
    EXPECT_TRUE(sent.error().detail.starts_with("0x")) << sent.error().detail;
}

TEST_F(LostResponse, ToThePaymentEndsWithItsHashAndTheCause) {
    for (const Errc error : {silent, api::errc::timeout, errc::rpc_refused, errc::rpc_malformed}) {
        offer_late("eth_sendRawTransaction", error, R"("0x")");
        const auto sent = pay(0);
        ASSERT_FALSE(sent);
        EXPECT_EQ(sent.error().code, errc::no_receipt);
        EXPECT_TRUE(sent.error().detail.starts_with("0x")) << sent.error().detail;
        EXPECT_TRUE(sent.error().detail.contains(error.name)) << sent.error().detail;
    }
}

TEST_F(LostResponse, MakesTheSameBytesGoOutAgain) {
    std::vector<std::string> seen;
    offer("eth_sendRawTransaction", [&](Params call) -> api::RpcResult {
        seen.emplace_back(call.params().at(0)->as_string());
        ++next_nonce_;
        return api::rpc_fail(Error{seen.size() < 3 ? silent : mempool::errc::already_known, {}});
    });
    offer("eth_getTransactionReceipt",
          [&](Params) { return seen.size() < 3 ? "null" : some_receipt(); });
    const auto sent = pay();
    ASSERT_TRUE(sent) << describe(sent.error());
    EXPECT_EQ(seen, std::vector(3, to_hex0x(sent->transaction.raw)));
}

TEST_F(LostResponse, IsNotAssumedIfTheNodeRefuses) {
    offer_late("eth_sendRawTransaction", mempool::errc::pool_full, R"("0x")");
    const auto sent = pay();
    ASSERT_FALSE(sent);
    EXPECT_EQ(sent.error().code, errc::rpc_refused);
}

}  // namespace
}  // namespace holdfast::app
