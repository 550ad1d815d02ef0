// No answer makes a client pay again: not after a lost answer, at a member that is cut off, or for
// a block that is deleted.
#include "api/testing/test_server.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

/// A store whose index begins at `first`, as after a snapshot.
class WithoutEarlyHashes final : public env::StateView {
  public:
    WithoutEarlyHashes(ledger::LedgerView whole, Height first)
        : whole_(std::move(whole)), first_(first) {}
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        if (column == env::Column::meta && text_of(key) == ledger::keys::lowest_block)
            return ledger::encode_number(first_.value);
        const auto place =
            column == env::Column::hashes ? whole_.place_of(*Hash32::from(key)) : std::nullopt;
        return place && place->height < first_ ? std::nullopt : whole_.view().get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        whole_.view().scan(column, from, visit);
    }

  private:
    ledger::LedgerView whole_;
    Height first_;
};

class LaggingBackend final : public TestBackend {
  public:
    using TestBackend::TestBackend;
    [[nodiscard]] Status check_current() const override {
        return is_cut_off ? fail(node::errc::no_leader) : Status();
    }
    [[nodiscard]] ledger::LedgerView reader() const override {
        if (first_block == 0) return TestBackend::reader();
        return ledger::LedgerView(std::make_shared<WithoutEarlyHashes>(TestBackend::reader(),
                                                                       Height(first_block.load())));
    }
    void linearizable(std::function<void(Result<Height>)> done) override {
        if (reads_refused > 0) {
            --reads_refused;
            return done(fail(node::errc::no_leader));
        }
        if (is_a_block_behind.exchange(false)) mine();
        TestBackend::linearizable(std::move(done));
    }
    std::atomic<int> reads_refused = 0;
    std::atomic<bool> is_a_block_behind = false;
    std::atomic<bool> is_cut_off = false;
    std::atomic<uint64_t> first_block = 0;
};

class SafeRetries : public ServerTest {
  protected:
    static constexpr const char *at_once = "eth_sendRawTransaction",
                                *waiting = "eth_sendRawTransactionSync";

    void SetUp() override { serve(true); }
    void TearDown() override { server.reset(); }
    /// A new server has no blocks in its cache.
    void serve(bool safe_retries) {
        server.reset();
        server = Server::start({.listen = "127.0.0.1:0", .safe_retries = safe_retries}, member, {})
                     .value();
        http = std::make_unique<Socket>(server->port());
    }
    static ledger::TransactionPtr payment(uint64_t nonce, uint64_t to = 5) {
        return led::make_transaction({.from = 3, .nonce = nonce, .to = led::plain_address(to)});
    }
    ledger::TransactionPtr paid(uint64_t nonce) {
        result(at_once, bytes_param(payment(nonce)));
        member.mine();
        return payment(nonce);
    }
    static std::string bytes_param(const ledger::TransactionPtr& one) {
        return param(to_hex0x(one->raw));
    }
    static std::string hash_param(const ledger::TransactionPtr& one) {
        return param(hex(one->hash));
    }
    static std::string count_params(std::string_view tag) {
        return fmt::format(R"(["{}","{}"])", to_hex0x(payment(0)->sender.view()), tag);
    }
    json::value rpc_with(const std::string& header, std::string_view method,
                         std::string_view params) {
        const auto body =
            fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}","params":{}}})", method, params);
        return json::parse(http->request("POST", "/", body, header + "\r\n").body);
    }
    json::value named_error(std::string_view method, std::string_view params) {
        return rpc(method, params).at("error").at("holdfast");
    }
    ReceivedResponse post_to_rest(const ledger::TransactionPtr& one, bool wait) {
        return http->request("POST", "/v1/transactions",
                             fmt::format(R"({{"raw":"{}","wait":{}}})", to_hex0x(one->raw), wait));
    }

    LaggingBackend member{led::genesis_with_contracts()};
};

TEST_F(SafeRetries, TheSameBytesGetTheSameHash) {
    const json::value hash = result(at_once, bytes_param(payment(0)));
    EXPECT_EQ(result(at_once, bytes_param(payment(0))), hash);
    EXPECT_TRUE(post_to_rest(payment(0), false).body.contains("transaction.already_known"));
    member.mine();
    serve(true);
    EXPECT_EQ(result(at_once, bytes_param(payment(0))), hash);
    EXPECT_TRUE(post_to_rest(payment(0), false).body.contains("transaction.already_known"));
    EXPECT_EQ(named_error(at_once, bytes_param(payment(0, 6))).at("code"),
              "transaction.nonce_too_low");
}

TEST_F(SafeRetries, ANonceWaitsForAcknowledgedBlocksAlsoDuringAnElection) {
    result(at_once, bytes_param(payment(0)));
    member.is_a_block_behind = true;
    member.reads_refused = 2;
    EXPECT_EQ(result("eth_getTransactionCount", count_params("latest")), "0x1");
    result("eth_getTransactionCount", count_params("pending"));
    result("eth_fillTransaction",
           fmt::format(R"([{{"from":"{0}","to":"{0}"}}])", to_hex0x(payment(0)->sender.view())));
    EXPECT_EQ(member.linearizable_calls, 3);

    rpc_with("Holdfast-Consistency: linearizable", "eth_getTransactionCount",
             count_params("pending"));
    rpc_with("Holdfast-Consistency: latest", "eth_getTransactionCount", count_params("pending"));
    result("eth_getTransactionCount", count_params("0x1"));
    EXPECT_EQ(member.linearizable_calls, 4) << "only the first of them waits, and only once";
}

TEST_F(SafeRetries, AReadWaitsForTheBlockThatItNames) {
    result(at_once, bytes_param(payment(0)));
    member.is_a_block_behind = true;
    EXPECT_EQ(result("eth_getTransactionCount", count_params("0x1")), "0x1");
    result(at_once, bytes_param(payment(1)));
    member.is_a_block_behind = true;
    EXPECT_TRUE(result("eth_getLogs", R"([{"fromBlock":"0x1","toBlock":"0x2"}])").is_array());
    EXPECT_EQ(member.linearizable_calls, 2);

    EXPECT_EQ(error("eth_getBalance", count_params("0x3")), "-32000 header not found");
    member.is_cut_off = true;
    EXPECT_EQ(named_error("eth_getBalance", count_params("0x3")).at("code"), "node.no_leader");
}

TEST_F(SafeRetries, AnEstimateWaitsForAcknowledgedBlocksIfItCan) {
    const std::string request =
        fmt::format(R"([{{"from":"{0}","to":"{0}"}}])", to_hex0x(payment(0)->sender.view()));
    EXPECT_EQ(result("eth_estimateGas", request), "0x5208");
    EXPECT_EQ(member.linearizable_calls, 1);
    member.is_cut_off = true;
    EXPECT_EQ(result("eth_estimateGas", request), "0x5208");
}

TEST_F(SafeRetries, AnUnknownFilterNamesTheRemedyBehindABalancer) {
    const std::string message = error("eth_getFilterChanges", param("0x12"));
    EXPECT_TRUE(message.starts_with("-32000 filter not found")) << message;
    EXPECT_TRUE(message.contains("keep each client at one node")) << message;
}

TEST_F(SafeRetries, WithoutTheSettingResponsesAreThoseOfGeth) {
    serve(false);
    member.is_cut_off = true;
    result(at_once, bytes_param(payment(0)));
    EXPECT_EQ(named_error(at_once, bytes_param(payment(0))).at("code"),
              "transaction.already_known");
    EXPECT_TRUE(result("eth_getTransactionReceipt", hash_param(payment(0))).is_null());
    member.mine();
    EXPECT_EQ(named_error(at_once, bytes_param(payment(0))).at("code"),
              "transaction.nonce_too_low");
    EXPECT_EQ(result("eth_blockNumber"), "0x1");
}

TEST_F(SafeRetries, ACutOffMemberRefusesWhatItCannotKnow) {
    member.is_cut_off = true;
    const auto next = payment(0);
    const std::string from = to_hex0x(next->sender.view());
    const std::vector<std::pair<std::string, std::string>> calls{
        {"eth_blockNumber", "[]"},
        {"eth_getBlockByNumber", param("0x1")},
        {"eth_getBlockByHash", hash_param(next)},
        {"eth_getHeaderByNumber", param("0x1")},
        {"eth_getBlockReceipts", param("0x1")},
        {"eth_getBlockTransactionCountByNumber", param("0x1")},
        {"eth_getTransactionByBlockNumberAndIndex", R"(["0x1","0x0"])"},
        {"ots_getBlockDetails", "[1]"},
        {"trace_transaction", hash_param(next)},
        {"trace_block", param("0x1")},
        {"eth_getTransactionCount", fmt::format(R"(["{}","pending"])", from)},
        {"eth_fillTransaction", fmt::format(R"([{{"from":"{0}","to":"{0}"}}])", from)},
        {"eth_getTransactionBySenderAndNonce", fmt::format(R"(["{}","0x0"])", from)},
        {"eth_getTransactionReceipt", hash_param(next)},
        {"eth_getTransactionByHash", hash_param(next)},
        {"eth_getRawTransactionByHash", hash_param(next)},
        {"holdfast_transactionStatus", hash_param(next)},
        {at_once, bytes_param(next)},
        {waiting, bytes_param(next)}};
    for (const auto& [method, params] : calls)
        EXPECT_EQ(named_error(method, params).at("code"), "node.no_leader") << method;
    EXPECT_EQ(http->request("GET", "/v1/transactions/" + hex(next->hash)).status, 503);
    EXPECT_EQ(http->request("GET", "/v1/blocks/1").status, 503);
    for (const bool wait : {false, true}) EXPECT_EQ(post_to_rest(next, wait).status, 503);
    EXPECT_EQ(member.submitted, 0);

    member.mines_at_once = true;
    for (const auto& [method, params] : calls)
        EXPECT_TRUE(
            rpc_with("Holdfast-Consistency: latest", method, params).as_object().contains("result"))
            << method;
}

TEST_F(SafeRetries, ACutOffMemberStillReportsWhatItKnows) {
    const auto old = paid(0);
    serve(true);
    member.is_cut_off = true;
    EXPECT_EQ(result("eth_getTransactionCount", param(to_hex0x(old->sender.view()))), "0x1");
    EXPECT_EQ(result("eth_getBlockByNumber", param("latest")).at("number"), "0x1");
    EXPECT_EQ(result("eth_getBlockByNumber", param("0x1")).at("number"), "0x1");
    EXPECT_EQ(http->request("GET", "/v1/blocks/1").status, 200);
    const json::value receipt = result("eth_getTransactionReceipt", hash_param(old));
    EXPECT_EQ(result(waiting, bytes_param(old)), receipt);
    EXPECT_EQ(result(at_once, bytes_param(old)), receipt.at("transactionHash"));
}

TEST_F(SafeRetries, DeletedIsNotUnknown) {
    const auto old = paid(0);
    paid(1);
    member.prune(Height(2));
    for (const bool safe_retries : {false, true}) {
        serve(safe_retries);
        for (const char* method : {"eth_getTransactionReceipt", "eth_getTransactionByHash"}) {
            EXPECT_EQ(rpc(method, hash_param(old)).at("error").at("code"), 4444);
            EXPECT_EQ(named_error(method, hash_param(old)).at("blockNumber"), "0x1");
            EXPECT_TRUE(result(method, hash_param(payment(0, 6))).is_null());
        }
        EXPECT_EQ(named_error(waiting, bytes_param(old)).at("blockNumber"), "0x1");
        EXPECT_EQ(named_error(waiting, bytes_param(payment(0, 6))).at("code"),
                  "transaction.nonce_too_low");
        EXPECT_EQ(result("holdfast_transactionStatus", hash_param(old)).at("status"), "pruned");
        EXPECT_EQ(http->request("GET", "/v1/transactions/" + hex(old->hash)).status, 410);
        EXPECT_EQ(post_to_rest(old, true).status, 410);
    }
    EXPECT_EQ(param(result(at_once, bytes_param(old)).as_string()), hash_param(old));
    EXPECT_TRUE(
        http->request("GET", "/console/find?q=" + hex(old->hash)).body.contains("is in block 1,"));
}

TEST_F(SafeRetries, AfterASnapshotTheNodeReportsWhereItsHistoryBegins) {
    const auto skipped = paid(0);
    paid(1);
    member.first_block = 2;
    serve(true);
    for (const char* method : {at_once, waiting}) {
        const json::value unsure = named_error(method, bytes_param(skipped));
        EXPECT_EQ(unsure.at("historyFrom"), "0x2");
        EXPECT_FALSE(unsure.as_object().contains("blockNumber"));
        EXPECT_EQ(named_error(method, bytes_param(payment(1, 6))).at("code"),
                  "transaction.nonce_too_low");
    }
    EXPECT_TRUE(result("eth_getTransactionReceipt", hash_param(payment(2))).is_null());

    member.drop(skipped->hash, {.code = mempool::errc::nonce_too_low});
    EXPECT_EQ(result("holdfast_transactionStatus", hash_param(skipped)),
              json::parse(R"({"status":"unknown","historyFrom":"0x2"})"));
    EXPECT_EQ(named_error("eth_getTransactionReceipt", hash_param(skipped)).at("historyFrom"),
              "0x2");
}

TEST_F(SafeRetries, EachResponseNamesTheInstance) {
    const std::string name = hex(member.genesis_hash());
    EXPECT_TRUE(post("{}").has("Holdfast-Instance: " + name));
    EXPECT_TRUE(http->request("GET", "/nowhere").has("Holdfast-Instance: " + name));
    EXPECT_EQ(result("holdfast_status").at("instance").as_string(), name);
}

TEST_F(SafeRetries, Web3pyGetsDataOfCallsOnlyForReverts) {
    const auto has_data = [&](const std::string& agent, const char* method,
                              const std::string& params) {
        return rpc_with("User-Agent: " + agent, method, params)
            .at("error")
            .as_object()
            .contains("data");
    };
    const auto poor = fmt::format(R"([{{"from":"{0}","to":"{0}","value":"0x1"}}])",
                                  to_hex0x(led::plain_address(9).view()));
    for (const char* method : {"eth_call", "eth_estimateGas"}) {
        EXPECT_TRUE(has_data("viem", method, poor));
        EXPECT_FALSE(has_data("web3.py/7", method, poor));
        EXPECT_EQ(rpc_with("User-Agent: web3.py/7", method, poor).at("error").at("holdfast"),
                  rpc(method, poor).at("error").at("data"));
        EXPECT_TRUE(has_data("web3.py/7", method, R"([{"data":"0x60015ffd"}])"));
    }
    EXPECT_TRUE(has_data("web3.py/7", at_once, param("0x01")));
}

}  // namespace
}  // namespace holdfast::api::testing
