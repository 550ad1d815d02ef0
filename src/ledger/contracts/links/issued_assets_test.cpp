// Issued assets on one ledger: supply, allowances, lists, calls by contracts, and installed code.
#include "ledger/contracts/links/links_calls.h"
#include "ledger/contracts/links/links_install.h"
#include "ledger/testing/asset_ledgers.h"
#include "ledger/testing/test_code.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class IssuedAssetsTest : public ::testing::Test {
  protected:
    [[nodiscard]] std::vector<Bytes> all_calls() const {
        return {encode_issue(coin.id, false, first, 2),
                encode_redeem(coin.id, false, first, 1),
                encode_describe(bond),
                encode_approve_asset(coin.name(), second, 1),
                encode_send_from(coin.name(), first, second, 0),
                encode_approve_asset(home.id, first, 1),
                encode_send_from(home.id, first, second, 1),
                encode_allowance(coin.name(), first, second),
                encode_description_of(coin.name()),
                abi::call_to(this_ledger_signature).take(),
                encode_assets_of(first, false, 0),
                encode_assets_with(home.id, true, 0),
                encode_install(counter)};
    }
    /// Calls the links contract from an installed contract.
    bool call_by(Opcode kind, const Bytes& data) {
        EXPECT_EQ(home.call(0, encode_install(caller_of(kind))), "");
        const auto sent = send(0, home.nonce(0), installed_address(caller_of(kind)),
                               call_data_for(links_address(), data));
        return home.chain.execute({sent}).receipts.at(0).success;
    }

    AssetLedger home{0};
    const IssuedAsset coin = home.asset(1), bond = home.asset(1, true);
    const Address first = account_address(1), second = account_address(2);
};

TEST_F(IssuedAssetsTest, TheNameIsWhatEthereumLibrariesCompute) {
    Address issuer;
    issuer.bytes.back() = 2;
    const IssuedAsset asset{
        .home = abi::word_of(1), .issuer = issuer, .id = abi::word_of(3), .is_unique = true};
    EXPECT_EQ(to_hex0x(asset.name().view()),
              "0x155e899221490d972c216adc0e1829af91f49a7f50e0170376109d0d0e77a508");
    EXPECT_EQ(decode_description(encode_description(asset)), asset);
}

TEST_F(IssuedAssetsTest, OnlyTheIssuerChangesTheSupply) {
    ASSERT_EQ(home.issue(coin, 1, 100), "");
    EXPECT_EQ(home.call(1, encode_redeem(coin.id, false, first, 1)), asset_not_described);
    EXPECT_EQ(home.call(1, encode_issue(coin.id, false, first, 5)), "") << "another asset";
    EXPECT_EQ(home.redeem(coin, 1, 101), "insufficient funds");
    EXPECT_EQ(home.redeem(coin, 1, 30), "");
    EXPECT_EQ(home.holding(coin, 1), U256(70));
    EXPECT_EQ(home.supply(coin), U256(70));
}

TEST_F(IssuedAssetsTest, TheSupplyHasALimit) {
    ASSERT_EQ(home.issue(coin, 1, (U256(1) << 255) - 1), "");
    EXPECT_EQ(home.issue(coin, 2, 1), "more than can be counted");
    EXPECT_EQ(home.issue(coin, 2, U256{} - 1), "more than can be counted");
    EXPECT_EQ(home.issue(bond, 1, 2), asset_exists_already);
    ASSERT_EQ(home.issue(bond, 1, 1), "");
    EXPECT_EQ(home.issue(bond, 2, 1), asset_exists_already);
    ASSERT_EQ(home.redeem(bond, 1, 1), "");
    EXPECT_EQ(home.issue(bond, 2, 1), "");
}

TEST_F(IssuedAssetsTest, ADescriptionCreatesNothingAndIsLoggedOnce) {
    EXPECT_EQ(home.output_of(encode_description_of(bond.name())), Bytes(4 * abi::word_bytes));
    for (const size_t logs : {1U, 0U}) {
        const auto sent = send(0, home.nonce(0), links_address(), encode_describe(bond));
        EXPECT_EQ(home.chain.execute({sent}).receipts.at(0).logs.size(), logs);
    }
    EXPECT_EQ(home.output_of(encode_description_of(bond.name())),
              abi::Encoder().hash(home.id).address(bond.issuer).hash(bond.id).word(1).take());
    EXPECT_EQ(home.output_of(encode_describe(bond)), to_bytes(bond.name().view()));
    Hash32 alias = bond.name();
    alias.bytes.back() ^= 1;
    EXPECT_EQ(home.call_view(encode_description_of(alias)), U256{});
    EXPECT_EQ(home.supply(bond), U256{});
    EXPECT_EQ(home.issue(bond, 1, 1), "");
}

TEST_F(IssuedAssetsTest, AnAllowanceIsForOneSpenderAndOneAsset) {
    const auto take = [&](uint64_t by, const IssuedAsset& asset, uint64_t amount) {
        return home.call(by, encode_send_from(asset.name(), first, account_address(3), amount));
    };
    const Bytes allowed = encode_allowance(coin.name(), first, second);
    ASSERT_EQ(home.issue(coin, 1, 100), "");
    ASSERT_EQ(home.issue(bond, 1, 1), "");
    ASSERT_EQ(home.call(1, encode_approve_asset(coin.name(), second, 30)), "");
    EXPECT_EQ(take(3, coin, 1), "insufficient allowance");
    EXPECT_EQ(take(2, bond, 1), "insufficient allowance");
    EXPECT_EQ(take(2, coin, 20), "");
    EXPECT_EQ(take(2, coin, 11), "insufficient allowance");
    EXPECT_EQ(home.call_view(allowed), U256(10));

    ASSERT_EQ(home.call(1, encode_approve_asset(coin.name(), second, U256{} - 1)), "");
    EXPECT_EQ(home.call(2, encode_send_from(coin.name(), first, first, 80)), "");
    EXPECT_EQ(take(2, coin, 81), "insufficient funds");
    EXPECT_EQ(take(2, coin, 80), "");
    EXPECT_EQ(home.call_view(allowed), U256{} - 1);
    EXPECT_EQ(home.holding(coin, 3), U256(100));
}

TEST_F(IssuedAssetsTest, AnAllowanceOfMoneyPaysFromAccountToAccount) {
    const Address receiver = account_address(1'000);
    const auto money_of = [&](const Address& account) {
        return home.chain.reader().account_at_head(account).balance;
    };
    const auto take = [&](const Address& to, const U256& amount) {
        return home.call(2, encode_send_from(home.id, first, to, amount));
    };
    const U256 before = money_of(first);
    EXPECT_EQ(take(receiver, 1), "insufficient allowance");
    ASSERT_EQ(home.call(1, encode_approve_asset(home.id, second, 30)), "");
    for (const Address& trap : {second, links_address()})
        EXPECT_EQ(take(trap, 1), "send this ledger's own money as always");
    EXPECT_EQ(take(receiver, 20), "");
    EXPECT_EQ(take(receiver, 11), "insufficient allowance");
    EXPECT_EQ(take(first, 10), "");

    ASSERT_EQ(home.call(1, encode_approve_asset(home.id, second, U256{} - 1)), "");
    EXPECT_EQ(take(receiver, before), "insufficient funds");
    EXPECT_EQ(home.call(1, encode_send(home.id, receiver, 1)),
              "send this ledger's own money as always");
    EXPECT_EQ(money_of(first), before - 20);
    EXPECT_EQ(money_of(receiver), U256(20));
}

TEST_F(IssuedAssetsTest, ListsComeInPagesAndKeepUniqueAssetsApart) {
    std::vector<TransactionPtr> all;
    for (uint64_t i = 0; i <= asset_page_max; ++i)
        all.push_back(send(AssetLedger::issuer, i, links_address(),
                           encode_issue(abi::word_of(i), true, first, 1)));
    home.chain.ledger().execute(home.chain.payload(std::move(all)));
    ASSERT_EQ(home.issue(home.asset(2), 1, 0), "");
    for (int i = 0; i < 2; ++i) {
        ASSERT_EQ(home.issue(coin, 1, 5), "");
        ASSERT_EQ(home.redeem(coin, 1, 5), "");
    }
    const auto page = [&](bool is_unique, uint64_t from) {
        return decode_asset_page(home.output_of(encode_assets_of(first, is_unique, from))).value();
    };
    EXPECT_EQ(page(false, 0), (AssetPage{1, {coin.name()}}));
    EXPECT_EQ(page(true, 0).assets.size(), asset_page_max);
    EXPECT_EQ(page(true, asset_page_max),
              (AssetPage{asset_page_max + 1, {home.asset(asset_page_max, true).name()}}));
    EXPECT_TRUE(page(true, UINT64_MAX).assets.empty());
}

TEST(AssetPages, AMalformedPageOrAnEmptyDescriptionIsNull) {
    AssetPage page{.count = asset_page_max + 1, .assets = std::vector<Hash32>(asset_page_max)};
    Bytes bytes = encode_asset_page(page);
    EXPECT_EQ(decode_asset_page(bytes), page);
    bytes.push_back(0);
    EXPECT_FALSE(decode_asset_page(bytes));
    page.assets.emplace_back();
    EXPECT_FALSE(decode_asset_page(encode_asset_page(page))) << "more than fits a page";
    EXPECT_FALSE(decode_asset_page(encode_asset_page({.count = 1, .assets = {{}, {}}})));
    EXPECT_FALSE(decode_description({}));
}

TEST_F(IssuedAssetsTest, MalformedArgumentsAreRefused) {
    for (Bytes data : all_calls()) {
        data.push_back(0);
        EXPECT_EQ(home.call(1, data), "malformed arguments");
    }
    Bytes no_flag = encode_describe(coin);
    no_flag.back() = 2;
    EXPECT_EQ(home.call(1, no_flag), "malformed arguments");
    EXPECT_EQ(home.describe({}), "malformed arguments") << "a home of zero reads as none";
}

TEST_F(IssuedAssetsTest, OlderRulesHaveNoneOfTheFunctions) {
    AssetLedger old(1, {7});
    for (const Bytes& data : all_calls()) EXPECT_EQ(old.call(1, data), unknown_function);
}

TEST_F(IssuedAssetsTest, NoCallSucceedsWithTooLittleGas) {
    for (const Bytes& data : all_calls()) {
        const LedgerView reader = home.chain.reader();
        const auto run = [&](uint64_t gas) {
            return simulate(reader, home.chain.genesis(), reader.head(),
                            {.from = first, .to = links_address(), .gas_limit = gas, .data = data});
        };
        const uint64_t needed = run(1'000'000).value().gas_used;
        for (uint64_t gas = 21'000; gas < needed; gas += contract_gas::slot_read) {
            const auto done = run(gas);
            EXPECT_TRUE(!done || (!done->success && done->output.empty())) << gas;
        }
        EXPECT_EQ(home.call(1, data), "");
    }
}

TEST_F(IssuedAssetsTest, AContractIssuesOnlyByAPlainCallAndInItsOwnName) {
    const Bytes issue = encode_issue(coin.id, false, first, 5);
    for (const Opcode kind : {Opcode::staticcall, Opcode::delegatecall, Opcode::callcode})
        EXPECT_FALSE(call_by(kind, issue));
    EXPECT_FALSE(call_by(Opcode::staticcall, encode_describe(coin)));
    EXPECT_FALSE(call_by(Opcode::staticcall, encode_approve_asset(coin.name(), first, 0)));
    EXPECT_FALSE(call_by(Opcode::staticcall, encode_install(counter)));
    EXPECT_TRUE(call_by(Opcode::staticcall, encode_assets_of(first, false, 0)));
    EXPECT_TRUE(call_by(Opcode::call, issue));
    IssuedAsset issued = coin;
    issued.issuer = installed_address(caller_of(Opcode::call));
    EXPECT_EQ(home.listed(AssetList::of_account(first, false)), std::vector{issued.name()});
}

TEST_F(IssuedAssetsTest, AContractUsesAnAllowanceOfMoneyOnlyByAPlainCall) {
    using enum Opcode;
    const Address receiver = account_address(1'000);
    // An unlimited allowance is not written, so the payment is the call's only change.
    const auto allow = [&](const Address& spender) {
        EXPECT_EQ(home.call(1, encode_approve_asset(home.id, spender, U256{} - 1)), "");
    };
    allow(account_address(0));
    for (const Opcode kind : {staticcall, delegatecall, callcode, call}) {
        allow(installed_address(caller_of(kind)));
        EXPECT_EQ(call_by(kind, encode_send_from(home.id, first, receiver, 5)), kind == call);
    }
    EXPECT_EQ(home.chain.account(receiver).balance, U256(5));
}

TEST_F(IssuedAssetsTest, InstallingKeepsTheMoneyAndTheStorageAtTheAddress) {
    const Address address = installed_address(counter);
    for (int i = 0; i < 3; ++i) {
        home.chain.execute({send(0, home.nonce(0), address, {}, 10)});
        EXPECT_EQ(home.call(1, encode_install(counter)), "");
    }
    EXPECT_EQ(home.balance(address), U256(30));
    EXPECT_EQ(home.chain.reader().slot(address, {}, home.chain.ledger().head()).value(), U256(2));
    home.chain.expect_sound();
}

TEST_F(IssuedAssetsTest, InstalledCodeHasTheLimitsOfAnyContract) {
    EXPECT_EQ(home.call(1, encode_install({})), "no contract can have this code");
    EXPECT_EQ(home.call(1, encode_install(Bytes{0xef, 1, 0})), "no contract can have this code");
    EXPECT_EQ(home.call(1, encode_install(Bytes(chain::code_bytes_usual + 1))),
              "the code is too large");
}

TEST_F(IssuedAssetsTest, OnlyInstallingNeedsTheRoleDeployer) {
    chain::Genesis genesis = AssetLedger::genesis_of(1);
    genesis.alloc[rights_address()] = first_rights({account_address(0)}, deployer_role);
    AssetLedger strict(genesis);
    EXPECT_EQ(strict.issue(strict.asset(1), 1, 5), "");
    EXPECT_EQ(strict.call(1, encode_install(counter)), needs_deployer) << "even an operator";
    EXPECT_EQ(strict.call(0, encode_install(counter)), "");
    EXPECT_EQ(strict.call(1, encode_install(counter)), "") << "it is there already";
}

}  // namespace
}  // namespace holdfast::ledger
