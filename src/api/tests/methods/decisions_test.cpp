// What the API says between a decision of the operators and its effect.
#include "api/testing/test_server.h"
#include "ledger/testing/parameter_votes.h"
#include "ledger/testing/spread_ledgers.h"

namespace holdfast::api::testing {
namespace {

class DecidedParameters : public ServerTest {
  protected:
    DecidedParameters() : ServerTest(make_genesis()) {}
    static chain::Genesis make_genesis() {
        chain::Genesis genesis = led::make_genesis();
        genesis.rules = chain::newest_rules;
        return genesis;
    }
};

TEST_F(DecidedParameters, AreListedAsLaterUntilTheNextBlockHasThem) {
    constexpr uint64_t gas_limit = 20'000'000;
    const Bytes call = led::approved_decision(
        backend.genesis_hash(), 1, {.from = Height(3), .changes = {{"gasLimit", U256(gas_limit)}}},
        {led::secret_key(1), led::secret_key(2)});
    backend.submit(led::make_transaction(
                       {.to = ledger::parameters_address(), .data = call, .gas_limit = 1'000'000}),
                   {});
    backend.mine();
    const json::value before = result("holdfast_parameters");
    EXPECT_EQ(before.at("now"), before.at("first"));
    EXPECT_EQ(before.at("later"),
              json::parse(R"([{"fromBlock":3,"parameters":{"gasLimit":20000000}}])"));
    backend.mine();
    const json::value after = result("holdfast_parameters");
    EXPECT_EQ(after.at("block"), 3);
    EXPECT_EQ(after.at("now").at("gasLimit"), gas_limit);
    EXPECT_EQ(after.at("later"), json::array());
}

using DecidedRules = DecidedParameters;

TEST_F(DecidedRules, AreThoseOfTheStoreIfTheStatusIsOlder) {
    backend.mine();
    backend.status(
        [](const node::NodeStatus& status) { EXPECT_LT(status.rules, chain::newest_rules); });
    EXPECT_EQ(result("holdfast_rules").at("rules"), chain::newest_rules.number);
}

class DecidedHomes : public led::HomesTest {
  protected:
    struct PartBackend : TestBackend {
        explicit PartBackend(led::TestChain& of) : TestBackend(of.genesis()), part(of) {}
        [[nodiscard]] ledger::LedgerView reader() const override { return part.reader(); }
        led::TestChain& part;
    };
    json::value request_to_first_part(uint64_t account) {
        PartBackend backend(parts[0]->chain);
        ServerConfig config;
        config.listen = config.operator_listen = "127.0.0.1:0";
        const auto server = Server::start(std::move(config), backend, {}).value();
        const std::string request =
            fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"holdfast_home","params":["{}"]}})",
                        to_hex0x(led::account_address(account).view()));
        return json::parse(Socket(server->port()).request("POST", "/", request).body).at("result");
    }
};

TEST_F(DecidedHomes, AnAccountIsHereUntilItHasMoved) {
    ASSERT_EQ(pay(*parts[0], 1, led::plain_address(1), {}), "");
    spread_all({0, 128, 0});
    const json::value here(to_hex0x(parts[0]->id.view())), there(to_hex0x(parts[1]->id.view()));
    const json::value before = request_to_first_part(1);
    EXPECT_EQ(before.at("isHere"), true);
    EXPECT_EQ(before.at("home"), here);
    EXPECT_EQ(before.at("belongs"), there);
    bring_all_home();
    const json::value after = request_to_first_part(1);
    EXPECT_EQ(after.at("isHere"), false);
    EXPECT_EQ(after.at("home"), there);
}

}  // namespace
}  // namespace holdfast::api::testing
