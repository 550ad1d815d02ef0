// A ledger on the state of another: that of a small one, which the test asks directly.
#include "dev/fork/forked_store.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "dev/fork/failure.h"
#include "dev/fork/forking.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::dev::fork {
namespace {

namespace json = boost::json;
namespace led = ledger::testing;

const Address contract = led::plain_address(0xc0de);
const Address funded = led::plain_address(0xf);  ///< by genesis; there, it is a contract too
const Hash32 slot_1{U256(1).to_big_endian()}, slot_2{U256(2).to_big_endian()};

/// Answers as a node would, from a few accounts.
class FakeState {
  public:
    std::string respond(const json::value& requested) {
        const std::string method(requested.at("method").as_string());
        const json::array& params = requested.at("params").as_array();
        const auto text = [&](size_t index) { return std::string(params.at(index).as_string()); };
        ++counts[method];
        json::object reply{{"id", requested.at("id")}};
        const bool is_contract =
            text(0) == to_hex0x(contract.view()) || text(0) == to_hex0x(funded.view());
        if (error)
            reply["error"] = *error;
        else if (method == "eth_getBalance")
            reply["result"] = is_contract ? "0x7" : "0x0";
        else if (method == "eth_getTransactionCount")
            reply["result"] = is_contract ? "0x1" : "0x0";
        else if (method == "eth_getCode")
            reply["result"] = is_contract ? "0x5f545f5260205ff3" : "0x";
        else if (method == "eth_getStorageAt")
            reply["result"] = text(1) == to_hex0x(slot_1.view()) ? "0x5" : "0x0";
        else if (method == "eth_getBlockByNumber")
            reply["result"] = {{"hash", to_hex0x(U256::parse(text(0))->to_big_endian())}};
        return json::serialize(reply);
    }
    Post post() {
        return [this](const std::string& body) -> Result<HttpReply> {
            ++requests;
            if (is_away) return fail(errc::unreachable, "connection refused");
            const json::value requested = json::parse(body);
            if (requested.is_object()) return HttpReply{.status = 200, .body = respond(requested)};
            std::string all;
            for (const json::value& one : requested.get_array())
                all += (all.empty() ? "" : ",") + respond(one);
            return HttpReply{.status = 200, .body = "[" + all + "]"};
        };
    }

    std::map<std::string, int> counts;
    int requests = 0;
    bool is_away = false;
    std::optional<json::object> error;  ///< the response to every call
};

class ForkedStoreTest : public ::testing::Test {
  protected:
    void SetUp() override {
        genesis.rules = chain::newest_rules;
        genesis.alloc[funded].balance = led::ether;
        ledger::ForkPoint point{.chain_id = 1, .hash = crypto::keccak256({}), .header = {}};
        point.header.number = Height(100);
        point.header.timestamp = genesis.timestamp;
        point.header.gas_limit = genesis.gas_limit;
        point.header.base_fee_per_gas = U256(1000);
        const auto node = std::make_shared<RemoteNode>(
            "http://other.example", RetryRules{.retries = 0}, remote.post(), Wait());
        ASSERT_TRUE(create(store, genesis, std::make_shared<RemoteState>(node, point)));
        open();
        remote.requests = 0;
    }
    void open() {
        ledger.reset();
        auto opened = ledger::Ledger::open(store, genesis);
        ASSERT_TRUE(opened);
        ledger = std::move(*opened);
    }
    ledger::Executed execute(std::vector<ledger::TransactionPtr> transactions) {
        return ledger->execute({.height = ledger->head().next(),
                                .time_ms = genesis.timestamp * 1000 + ledger->head().value,
                                .fee_recipient = {},
                                .payload_hash = {},
                                .origin = {},
                                .checkpoint = {},
                                .transactions = std::move(transactions)});
    }
    [[nodiscard]] ledger::LedgerView reader() const { return ledger::LedgerView(store.snapshot()); }
    [[nodiscard]] U256 balance(const Address& address) const {
        return reader().account_at_head(address).balance;
    }

    FakeState remote;
    chain::Genesis genesis = led::make_genesis();
    ForkedStore store{std::make_unique<env::MemoryStore>()};
    std::unique_ptr<ledger::Ledger> ledger;
};

TEST_F(ForkedStoreTest, ReadsAnAccountWithOneRequestAndOnlyOnce) {
    for (int i = 0; i < 3; ++i) {
        EXPECT_EQ(balance(contract), U256(7));
        EXPECT_EQ(balance(led::plain_address(1)), U256{});
        EXPECT_EQ(reader().code(contract, reader().head()).value().size(), 8U);
    }
    EXPECT_EQ(remote.requests, 2);
}

TEST_F(ForkedStoreTest, FundedAccountsKeepTheirNoncesAndLoseTheirCode) {
    const chain::Account account = reader().account_at_head(funded);
    EXPECT_EQ(account.balance, led::ether);
    EXPECT_EQ(account.nonce, 1U);
    EXPECT_EQ(account.code_hash, chain::new_account().code_hash);
}

TEST_F(ForkedStoreTest, ReadsSlotsOfContractsOnly) {
    EXPECT_EQ(reader().slot(contract, slot_1, Height(100)).value(), U256(5));
    EXPECT_EQ(reader().slot(contract, slot_2, Height(100)).value(), U256{});
    EXPECT_EQ(reader().slot(led::plain_address(1), slot_1, Height(100)).value(), U256{});
    EXPECT_EQ(remote.counts["eth_getStorageAt"], 2);
}

TEST_F(ForkedStoreTest, ContinuesAtTheNextBlockAndKeepsWhatItChanges) {
    const auto executed =
        execute({led::make_transaction({.to = contract, .value = U256(3), .gas_limit = 50'000}),
                 led::make_transaction({.nonce = 1, .to = led::plain_address(1)})});
    EXPECT_TRUE(executed.left_out.empty());
    EXPECT_EQ(executed.block.header.number, Height(101));
    EXPECT_EQ(executed.block.header.parent_hash, crypto::keccak256({}));
    EXPECT_EQ(balance(contract), U256(10));
    EXPECT_EQ(reader().account(contract, Height(100)).value().balance, U256(7));
}

TEST_F(ForkedStoreTest, CanBeRolledBackAndContinueAgain) {
    for (int round = 0; round < 3; ++round) {
        const Hash32 root = ledger->head_block().header.state_root;
        for (uint64_t nonce = 0; nonce < 3; ++nonce)
            EXPECT_TRUE(
                execute(
                    {led::make_transaction(
                        {.nonce = nonce, .to = contract, .value = U256(3), .gas_limit = 50'000})})
                    .left_out.empty());
        EXPECT_EQ(balance(contract), U256(16));
        ASSERT_TRUE(ledger->roll_back(Height(100)));
        EXPECT_EQ(ledger->head_block().header.state_root, root);
        EXPECT_EQ(balance(contract), U256(7));
    }
}

TEST_F(ForkedStoreTest, WhatIsDeletedHereStaysDeleted) {
    env::Batch batch;
    const Bytes key = to_bytes(crypto::keccak256(contract.view()).view());
    EXPECT_EQ(balance(contract), U256(7));
    store.write({{env::Column::accounts, key, std::nullopt}});
    EXPECT_EQ(balance(contract), U256{});
    store.scan(env::Column::accounts, key, [&](ByteView found, ByteView) {
        EXPECT_FALSE(equal(found, key));
        return true;
    });
}

TEST_F(ForkedStoreTest, KnowsTheHashesOfEarlierBlocks) {
    const auto slot_of = [](uint64_t number) { return Hash32{U256(number).to_big_endian()}; };
    const Address kept =
        fixed_from_hex<Address>("0000f90827f1c53a10cb7a02335b175320002935").value();
    EXPECT_EQ(reader().slot(kept, slot_of(99), Height(100)).value(), U256(99));
    EXPECT_EQ(reader().slot(kept, slot_of(0), Height(100)).value(), U256(0));
    EXPECT_EQ(reader().slot(kept, slot_of(100), Height(100)).value(), U256{});
    EXPECT_EQ(remote.counts["eth_getStorageAt"], 0);
    remote.is_away = true;
    std::ignore = reader().slot(kept, slot_of(50), Height(100));
    const auto failure = take_failure();
    ASSERT_TRUE(failure);
    EXPECT_EQ(failure->code, errc::unreachable);
}

TEST_F(ForkedStoreTest, AFailedFetchIsReportedAndTriedAgain) {
    remote.is_away = true;
    EXPECT_EQ(balance(contract), U256{});
    EXPECT_EQ(balance(led::plain_address(1)), U256{});
    EXPECT_EQ(remote.requests, 1);
    const auto failure = take_failure();
    ASSERT_TRUE(failure);
    EXPECT_EQ(failure->code, errc::unreachable);
    EXPECT_TRUE(failure->detail.contains("http://other.example: connection refused"));
    remote.is_away = false;
    EXPECT_EQ(balance(contract), U256(7));
    EXPECT_FALSE(take_failure());
}

TEST_F(ForkedStoreTest, ABlockThatLackedStateIsNotStored) {
    const auto pay = led::make_transaction({.to = contract, .value = U256(3), .gas_limit = 50'000});
    remote.is_away = true;
    execute({pay});
    EXPECT_TRUE(take_failure());
    remote.is_away = false;
    open();
    EXPECT_EQ(ledger->head(), Height(100));
    EXPECT_EQ(balance(contract), U256(7));
    EXPECT_TRUE(execute({pay}).left_out.empty());
    EXPECT_EQ(balance(contract), U256(10));
}

TEST_F(ForkedStoreTest, ReportsWhichSettingKeepsOldState) {
    const json::object named{{"code", -32000},
                             {"message", "any words"},
                             {"holdfast", json::object{{"code", "ledger.unknown_height"}}}};
    const json::object of_older_node{
        {"code", -32000}, {"message", "header not found: state is kept from block 90 to 346"}};
    for (const json::object& error : {named, of_older_node}) {
        remote.error = error;
        EXPECT_EQ(balance(contract), U256{});
        const auto failure = take_failure();
        ASSERT_TRUE(failure);
        EXPECT_EQ(failure->code, errc::no_old_state);
        EXPECT_TRUE(failure->detail.contains("store.old_states")) << failure->detail;
    }
}

TEST_F(ForkedStoreTest, HasNoProofs) {
    const auto proof = reader().proof(contract, {}, Height(100));
    ASSERT_FALSE(proof);
    EXPECT_EQ(proof.error().code, ledger::errc::forked);
}

}  // namespace
}  // namespace holdfast::dev::fork
