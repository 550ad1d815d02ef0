// The calls of Otterscan while a user looks at blocks, transactions and addresses.
#include "api/testing/test_server.h"
#include "api/wire/json.h"
#include "chain/transactions/contract_address.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

using enum evm::Opcode;
using led::assemble;

class Otterscan : public ServerTest {
  protected:
    Otterscan() : ServerTest(led::genesis_with_contracts()) {}

    ledger::TransactionPtr mine(const ledger::TransactionPtr& transaction) {
        backend.submit(transaction, {});
        backend.mine();
        return transaction;
    }
    Address deploy(const Bytes& code) {
        mine(led::send(0, nonce, std::nullopt, led::creation_of(code)));
        return chain::contract_address(led::account_address(0), nonce++);
    }
    json::value requested(std::string_view method, const auto& hash) {
        return result(method, param(hex(hash)));
    }
    uint64_t nonce = 0;
    const Address payee = led::plain_address(5);
};

TEST_F(Otterscan, ReportsWhatHappenedInsideATransaction) {
    const Address inner = deploy(assemble({0, 0, revert}));
    // One wei to an account, one to a contract that rejects it, and a new contract without code.
    const Address outer = deploy(assemble(
        {0, 0, 0, 0, 1, payee, gas, call, 0, 0, 0, 0, 1, inner, gas, call, 0, 0, 0, create}));
    const auto sent = mine(led::send(1, 0, outer, {1, 2, 3}, U256(5)));
    const json::value inside = requested("ots_getInternalOperations", sent->hash);
    ASSERT_EQ(inside.as_array().size(), 2U) << inside;
    EXPECT_EQ(inside.at(0), json::value({{"type", 0},
                                         {"from", json::string(hex(outer))},
                                         {"to", json::string(hex(payee))},
                                         {"value", "0x1"}}));
    EXPECT_EQ(inside.at(1).at("type"), 2);
    EXPECT_EQ(inside.at(1).at("to"), json::value(hex(chain::contract_address(outer, 1))));

    const json::value trace = requested("ots_traceTransaction", sent->hash);
    ASSERT_EQ(trace.as_array().size(), 4U) << trace;
    EXPECT_EQ(trace.at(0), json::value({{"type", "CALL"},
                                        {"depth", 0},
                                        {"from", json::string(hex(led::account_address(1)))},
                                        {"to", json::string(hex(outer))},
                                        {"value", "0x5"},
                                        {"input", "0x010203"},
                                        {"output", "0x"}}));
    EXPECT_EQ(trace.at(2).at("to"), json::value(hex(inner)));
    EXPECT_EQ(trace.at(2).at("depth"), 1);
    EXPECT_EQ(requested("ots_getTransactionError", sent->hash), "0x");
    // Reverts with the byte 7.
    const Address refusing = deploy(assemble({7, 0, mstore, 1, 31, revert}));
    EXPECT_EQ(requested("ots_getTransactionError", mine(led::send(1, 1, refusing))->hash), "0x07");
    EXPECT_EQ(error("ots_traceTransaction", param(hex(Hash32{}))), "-32000 transaction not found");
}

TEST_F(Otterscan, ShowsBlocksInPages) {
    EXPECT_EQ(result("ots_getApiLevel"), 8);
    for (uint64_t i = 0; i < 3; ++i)
        backend.submit(led::make_transaction(
                           {.from = i, .to = payee, .data = Bytes(9, 7), .gas_limit = 30'000}),
                       {});
    backend.mine();
    const json::value details = result("ots_getBlockDetails", "[1]");
    const json::value plain = result("eth_getBlockByNumber", R"(["0x1",false])");
    EXPECT_EQ(details.at("block").at("transactionCount"), 3);
    EXPECT_EQ(details.at("block").at("hash"), plain.at("hash"));
    EXPECT_TRUE(details.at("block").at("logsBloom").is_null());
    EXPECT_FALSE(details.at("block").as_object().contains("transactions"));
    EXPECT_EQ(details.at("issuance").at("issuance"), "0x0");
    U256 fees;
    const json::value receipts = result("eth_getBlockReceipts", R"(["0x1"])");
    for (const json::value& receipt : receipts.as_array())
        fees += U256::parse(receipt.at("gasUsed").as_string().c_str()).value() *
                U256::parse(receipt.at("effectiveGasPrice").as_string().c_str()).value();
    EXPECT_EQ(details.at("totalFees"),
              json::value(json_quantity(fees).substr(1, json_quantity(fees).size() - 2)));
    EXPECT_EQ(
        result("ots_getBlockDetailsByHash", param(std::string_view(plain.at("hash").as_string()))),
        details);
    EXPECT_TRUE(result("ots_getBlockDetails", "[9]").is_null());
    // Otterscan calls this first, and again for each new block.
    const json::value header = result("erigon_getHeaderByNumber", "[1]");
    EXPECT_EQ(header, result("erigon_getHeaderByNumber", R"(["latest"])"));
    for (const auto& [name, value] : header.as_object()) EXPECT_EQ(value, plain.at(name)) << name;
    EXPECT_TRUE(header.at("hash").is_string());
    EXPECT_FALSE(header.as_object().contains("transactions"));
    EXPECT_TRUE(result("erigon_getHeaderByNumber", "[9]").is_null());

    const auto page = [&](int number) {
        return result("ots_getBlockTransactions", fmt::format("[1,{},2]", number));
    };
    const json::value newest = page(0), oldest = page(1);
    ASSERT_EQ(newest.at("fullblock").at("transactions").as_array().size(), 2U);
    EXPECT_EQ(newest.at("fullblock").at("transactions").at(1).at("transactionIndex"), "0x2");
    EXPECT_EQ(newest.at("fullblock").at("transactions").at(1).at("input"), "0x07070707");
    EXPECT_EQ(newest.at("receipts").at(1).at("transactionIndex"), "0x2");
    EXPECT_TRUE(newest.at("receipts").at(0).at("logs").is_null());
    ASSERT_EQ(oldest.at("fullblock").at("transactions").as_array().size(), 1U);
    EXPECT_EQ(oldest.at("receipts").at(0).at("transactionIndex"), "0x0");
    EXPECT_TRUE(page(2).at("receipts").as_array().empty());
}

TEST_F(Otterscan, FindsTransactionsByWhoHadToDoWithThem) {
    std::vector<std::string> sent;
    for (uint64_t i = 0; i < 4; ++i) {
        sent.push_back(
            hex(mine(led::make_transaction({.from = 3, .nonce = i, .to = payee}))->hash));
        backend.mine();
    }
    const auto search = [&](const char* method, int block, int size) {
        const json::value found =
            result(method, fmt::format(R"(["{}",{},{}])", hex(payee), block, size));
        std::string reported;
        for (const json::value& transaction : found.at("txs").as_array())
            reported += std::to_string(
                std::ranges::find(sent, std::string(transaction.at("hash").as_string())) -
                sent.begin());
        EXPECT_EQ(found.at("receipts").as_array().size(), reported.size());
        if (found.at("firstPage").as_bool()) reported += " first";
        if (found.at("lastPage").as_bool()) reported += " last";
        return reported;
    };
    // Block 1 has the first, block 3 the second and so on.
    EXPECT_EQ(search("ots_searchTransactionsBefore", 0, 3), "321 first");
    EXPECT_EQ(search("ots_searchTransactionsBefore", 3, 3), "0 last");
    EXPECT_EQ(search("ots_searchTransactionsBefore", 0, 25), "3210 first last");
    EXPECT_EQ(search("ots_searchTransactionsAfter", 0, 3), "210 last");
    EXPECT_EQ(search("ots_searchTransactionsAfter", 5, 3), "3 first");
    EXPECT_EQ(error("ots_searchTransactionsAfter", fmt::format(R"(["{}",0,0])", hex(payee))),
              "-32602 invalid argument 2: a page has 1 to 255 transactions");

    const auto by_nonce = [&](uint64_t number) {
        return result("ots_getTransactionBySenderAndNonce",
                      fmt::format(R"(["{}",{}])", hex(led::account_address(3)), number));
    };
    EXPECT_EQ(by_nonce(2), json::value(sent[2]));
    EXPECT_TRUE(by_nonce(4).is_null());
}

TEST_F(Otterscan, SearchesNoFurtherThanItMayAndReportsIt) {
    mine(led::make_transaction({.from = 3, .to = payee}));
    for (int i = 0; i < 10'000; ++i) backend.mine();
    EXPECT_EQ(error("ots_searchTransactionsBefore", fmt::format(R"(["{}",0,5])", hex(payee))),
              "-32000 api.not_found_so_far: nothing between there and block 1, and one request "
              "searches no further api.not_found_so_far");
    EXPECT_EQ(result("ots_searchTransactionsBefore", fmt::format(R"(["{}",2,5])", hex(payee)))
                  .at("txs")
                  .as_array()
                  .size(),
              1U);
}

TEST_F(Otterscan, KnowsWhoMadeAContract) {
    const Address direct = deploy(assemble({0, 0, 0, create}));
    const auto sent = mine(led::send(2, 0, direct));
    const Address indirect = chain::contract_address(direct, 1);
    const auto creator = [&](const Address& contract) {
        return result("ots_getContractCreator", param(hex(contract)));
    };
    EXPECT_EQ(creator(direct).at("creator"), json::value(hex(led::account_address(0))));
    EXPECT_TRUE(creator(indirect).is_null()) << "it has no code";
    EXPECT_TRUE(creator(payee).is_null());
    EXPECT_EQ(result("ots_hasCode", fmt::format(R"(["{}","latest"])", hex(direct))), true);
    EXPECT_EQ(result("ots_hasCode", fmt::format(R"(["{}","0x0"])", hex(direct))), false);
    // Creates a contract with code: the byte 0, which is STOP.
    const Address maker = deploy(assemble({U256(0x60016000f3), 0, mstore, 5, 27, 0, create}));
    const auto making = mine(led::send(2, 1, maker));
    EXPECT_EQ(creator(chain::contract_address(maker, 1)),
              json::value({{"hash", json::string(hex(making->hash))},
                           {"creator", json::string(hex(maker))}}));
}

}  // namespace
}  // namespace holdfast::api::testing
