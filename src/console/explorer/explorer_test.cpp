// What the pages say about a real ledger in memory, and that no contract can change or stall them.
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "chain/transactions/contract_address.h"
#include "chain/transactions/transaction_name.h"
#include "console/explorer/history.h"
#include "console/explorer/html.h"
#include "console/explorer/known_abi.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/links/links.h"
#include "ledger/testing/test_code.h"
#include "private/sealing/post_event.h"

namespace holdfast::console::explorer {
namespace {

namespace led = ledger::testing;
using evm::Opcode;

/// What a reader sees.
std::string without_tags(const Page& page) {
    std::string text;
    bool is_in_tag = false;
    for (const char c : page.frame.main) {
        if (!is_in_tag && c != '<') text += c;
        is_in_tag = c == '<' || (is_in_tag && c != '>');
    }
    return text;
}
std::string short_name(const Address& address) {
    return shortened(crypto::with_checksum(address));
}

/// Code that runs `first`, and then returns these bytes or reverts with them.
Bytes code_returning(Bytes first, const Bytes& response, Opcode end = Opcode::return_output) {
    constexpr size_t response_at = 200;
    const auto size = static_cast<int>(response.size());
    append(first, led::assemble({size, int{response_at}, 0, Opcode::codecopy, size, 0, end}));
    first.resize(response_at);
    append(first, response);
    return first;
}
/// Logs a transfer of 1,250 from `from` to `to`, whatever it is asked.
Bytes transferring(const Address& from, const Address& to) {
    const Hash32 topic = ledger::abi::topic("Transfer(address,address,uint256)");
    return led::assemble({1250, 0, Opcode::mstore, to, from, *U256::from_big_endian(topic.view()),
                          32, 0, static_cast<Opcode>(0xa3)});
}

class Explorer : public ::testing::Test {
  protected:
    Hash32 send(const std::optional<Address>& to, Bytes data = {}, U256 value = {}) {
        const auto transaction = led::make_transaction({.nonce = nonce++,
                                                        .to = to,
                                                        .value = value,
                                                        .data = std::move(data),
                                                        .gas_limit = 5'000'000});
        chain.execute({transaction});
        return transaction->hash;
    }
    Address deploy(const Bytes& code) {
        send(std::nullopt, led::creation_of(code));
        return chain::contract_address(alice, nonce - 1);
    }
    const Context& context(std::string_view query = "") {
        reader = chain.reader();
        return made.emplace(Context{.reader = reader,
                                    .genesis = chain.genesis(),
                                    .texts = Texts::in("en"),
                                    .links = links,
                                    .page_query = parse_page_query(query),
                                    .here_from = reader.lowest_block()});
    }
    Page find(std::string_view typed, std::string_view query = "") {
        return search_page(context(query), typed, {});
    }
    template <size_t N, class Tag>
    Page find(const FixedBytes<N, Tag>& name, std::string_view query = "") {
        return find(to_hex0x(name.view()), query);
    }
    static ::testing::AssertionResult shows_text(const Page& page, const std::string& part) {
        const std::string text = without_tags(page);
        if (text.contains(part)) return ::testing::AssertionSuccess();
        return ::testing::AssertionFailure() << "no \"" << part << "\" in: " << text;
    }

    led::TestChain chain{led::genesis_with_contracts()};
    ledger::LedgerView reader = chain.reader();
    Links links{"lang=en"};
    std::optional<Context> made;
    const Address alice = led::account_address(0), bob = led::account_address(50);
    uint64_t nonce = 0;
};

TEST_F(Explorer, FollowsAPaymentUntilItIsCertified) {
    const Hash32 hash = send(bob, {}, led::ether * U256(3) / U256(2));
    EXPECT_TRUE(
        shows_text(find(hash), short_name(alice) + " paid 1.5 ether to " + short_name(bob)));
    EXPECT_TRUE(shows_text(find(hash), "waits for signatures"));
    EXPECT_TRUE(find(hash).frame.is_live);
    chain.certify_head();
    EXPECT_TRUE(shows_text(find(hash), "3 of 3 members signed"));
    EXPECT_FALSE(find(hash).frame.is_live);
    EXPECT_TRUE(shows_text(find("1"), "Signed by members1, 2 and 3"));
    EXPECT_TRUE(shows_text(find("1"), "Proposed bymember 1"));
}

TEST_F(Explorer, ShowsANameAndWhyItsRepeatHasFailed) {
    const Hash32 name = chain::name_of_reference("invoice-17");
    const Bytes tag = chain::with_name({}, name);
    const Hash32 reverted = send(deploy(led::assemble({0, 0, Opcode::revert})), tag);
    const Hash32 first = send(bob, tag, led::ether);
    const std::string paid = short_name(alice) + " paid 1 ether to " + short_name(bob);
    EXPECT_TRUE(shows_text(find(first), paid));
    EXPECT_TRUE(shows_text(find("3"), paid));
    EXPECT_TRUE(shows_text(find(first), to_hex0x(name.view())));
    EXPECT_TRUE(shows_text(find(send(bob, tag, led::ether)), "the same name, in block 3"));
    EXPECT_TRUE(shows_text(find(send(bob, tag, U256(1))), "this name in block 3, with another"));
    EXPECT_FALSE(shows_text(find(reverted), "NameUsed"));
}

TEST_F(Explorer, WaitsForNoCertificateOnADevelopmentNetwork) {
    const Hash32 hash = send(bob);
    Context network = context();
    network.is_node = false;
    const Page page = transaction_page(network, hash, {});
    EXPECT_TRUE(shows_text(page, "In block 1"));
    EXPECT_FALSE(page.frame.is_live || shows_text(page, "Certified") || shows_text(page, "Proof"));
}

TEST_F(Explorer, ReportsWhyATransactionIsInNoBlock) {
    const auto late = led::send(0, 3, bob, {}, led::ether);
    const auto page = [&](const Unconfirmed& known) {
        return transaction_page(context(), late->hash, known);
    };
    EXPECT_EQ(page({}).status, 404U);
    EXPECT_TRUE(
        shows_text(page({.pending = late}), "Pending: " + short_name(alice) + " pays 1 ether"));
    EXPECT_TRUE(shows_text(page({.pending = late}), "waits for the sender's nonce 0"));
    EXPECT_TRUE(
        shows_text(page({.pending = late, .rolled_back = Height(7)}), "Block 7 was rolled back"));
    const Error replaced{{"transaction.replaced"}, to_hex0x(Hash32{}.view())};
    EXPECT_TRUE(shows_text(page({.dropped = replaced}), "replaced it with 0x000000…0000"));
}

TEST_F(Explorer, FindsWhatPeoplePaste) {
    const std::string hash = to_hex0x(send(bob).view()), address = crypto::with_checksum(bob);
    for (int i = 1; i < 1'029; ++i) chain.execute({});
    for (const char* typed : {"1029", "1,029", " 1 029 ", "#1029", "0x405"})
        EXPECT_EQ(find(typed).frame.title, "Block 1,029") << typed;
    const std::string block = to_hex(reader.block_hash(Height(7))->view());
    for (const std::string& typed : {block, "0x" + block.substr(0, 31)})
        EXPECT_EQ(find(typed).frame.title, "Block 7") << typed;
    for (const std::string& typed : {hash.substr(0, 34), hash.substr(2, 9), shortened(hash)})
        EXPECT_EQ(find(typed).frame.title, "Transaction " + shortened(hash)) << typed;
    for (const std::string& typed : {address, address.substr(0, 22), short_name(bob)})
        EXPECT_EQ(find(typed).frame.title, "Account " + short_name(bob)) << typed;
    EXPECT_TRUE(shows_text(find("0x00000000000000"), "Validators contract"));
    EXPECT_EQ(parse_page_query("lang=zh&q=1%2C029+%zz%").typed, "1,029 %zz%");
}

TEST_F(Explorer, RefusesNonsenseInWords) {
    std::string mistyped = crypto::with_checksum(alice);
    mistyped[2] = mistyped[2] == '1' ? '2' : '1';
    const std::vector<std::pair<std::string, std::string>> all{
        {"", "Type the number"},
        {"<img src=x>", "Type the number"},
        {"1,2", "Type the number"},
        {std::string(300, 'a'), "Type the number"},
        {"abc", "at least 6 digits"},
        {"0xabcdef12", "matches 0xabcdef12"},
        {"18446744073709551615", "does not exist yet"},
        {mistyped, "wrong checksum"},
        {std::string(64, 'e'), "no transaction and no block"}};
    for (const auto& [typed, why] : all) {
        EXPECT_EQ(find(typed).status, 404U) << typed;
        EXPECT_TRUE(shows_text(find(typed), why));
    }
}

TEST_F(Explorer, PagesThroughEachTransactionOfAnAccountOnce) {
    std::vector<Hash32> expected;
    for (const int count : {1, 0, 70, 3}) {
        std::vector<ledger::TransactionPtr> block;
        for (int i = 0; i < count; ++i) {
            const bool is_for_bob = i % 7 != 1;
            block.push_back(
                led::make_transaction({.nonce = nonce++, .to = is_for_bob ? bob : alice}));
            if (is_for_bob) expected.insert(expected.begin(), block.back()->hash);
        }
        chain.execute(block);
    }
    for (const uint64_t blocks_max : {1U, 100U}) {
        std::vector<Hash32> found;
        HistorySearch search{.from = Height(4), .account = bob, .blocks_max = blocks_max};
        for (bool has_more = true; has_more;) {
            const History page = history(context(), search);
            for (const Executed& one : page.found) found.push_back(one.transaction->hash);
            search.from = page.next;
            search.index = page.index;
            has_more = page.end != History::End::genesis;
        }
        EXPECT_EQ(found, expected);
    }
    EXPECT_TRUE(find(bob).frame.main.contains("?lang=en&amp;from=3&amp;index=43"));
    EXPECT_TRUE(shows_text(find("3", "from=50"), "51 to 70 of 70"));
    EXPECT_TRUE(shows_text(find("3", "from=99999"), "70 to 70 of 70"));
    chain.certify_all();
    chain.ledger().prune(Height(4));
    EXPECT_TRUE(shows_text(find(bob), "does not have older blocks"));
    EXPECT_TRUE(shows_text(blocks_page(context(), {}), "does not have older blocks"));
    EXPECT_EQ(find("3").status, 404U);
}

TEST_F(Explorer, ShowsTheNameOfATokenAsTextNextToItsAddress) {
    const std::string name = "<script>{1}\u202e\xff" + std::string(10'000, 'x');
    const Bytes response = ledger::abi::Encoder().word(32).bytes(view_of(name)).take();
    const Address token = deploy(code_returning(transferring(alice, bob), response));
    const Hash32 hash = send(token, {1});
    EXPECT_TRUE(
        shows_text(find(hash), "paid 1,250 units of &lt;script&gt;{1}[U+202E]&#xfffd;x... " +
                                   short_name(token) + " to " + short_name(bob)));
    for (const Page& page : {find(hash), find(token), find(bob), blocks_page(context(), {})}) {
        EXPECT_TRUE(shows_text(page, "&lt;script&gt;"));
        for (const std::string& bad : {std::string("<script>"), std::string("\u202e"),
                                       std::string("\xff"), std::string(201, 'x')})
            EXPECT_FALSE(page.frame.main.contains(bad));
    }
}

TEST_F(Explorer, NeverReportsThatAnAccountPaidWhichDidNotSign) {
    const Address token = deploy(transferring(bob, alice));
    EXPECT_TRUE(
        shows_text(find(send(token, {1})), short_name(alice) + " moved 1,250 units of token"));
}

TEST_F(Explorer, GivesUpOnAContractThatNeverResponds) {
    const Address endless = deploy(led::assemble({Opcode::jumpdest, 0, Opcode::jump}));
    EXPECT_TRUE(shows_text(find(endless), "not verified"));
    EXPECT_TRUE(shows_text(find(send(endless, {1})), "It ran out of gas"));
}

TEST_F(Explorer, ReportsWhyACallFailedAndWhere) {
    const Address inner =
        deploy(code_returning({}, ledger::abi::encode_revert("<b>no"), Opcode::revert));
    const Address outer = deploy(led::caller_of(Opcode::call));
    const Hash32 hash = send(outer, led::call_data_for(inner, {}));
    EXPECT_TRUE(
        shows_text(find(hash), "Failed: " + short_name(alice) + " calls " + short_name(outer)));
    EXPECT_TRUE(shows_text(find(hash), "Why it failed&lt;b&gt;no"));
    EXPECT_TRUE(shows_text(find(hash, "show=calls"), "Failed " + short_name(inner)));
    for (uint64_t i = 0; i <= ledger::history_blocks; ++i) chain.execute({});
    chain.certify_all();
    EXPECT_TRUE(shows_text(find(hash), "its block is too old"));
}

TEST_F(Explorer, NamesNativeContractsAndTheirFunctions) {
    Bytes data = to_bytes(ByteView(ledger::abi::selector("removeMember(uint64)")));
    append(data, ledger::abi::word_of(3).view());
    const Page page = find(send(ledger::validators_address(), data));
    EXPECT_TRUE(shows_text(page, "removeMember of Validators contract"));
    EXPECT_TRUE(shows_text(page, "id 3"));
    EXPECT_TRUE(shows_text(page, "Why it failed"));
}

TEST_F(Explorer, ShowsNoPaymentInCallsThatMadeNone) {
    const Address undoing = deploy(
        led::assemble({0, 0, 0, 0, 1, bob, Opcode::gas, Opcode::call, 0, 0, Opcode::revert}));
    EXPECT_TRUE(shows_text(find(send(undoing, {1}, 1), "show=calls"),
                           "Undone " + short_name(bob) + " with"));
    const Address keeping =
        deploy(led::assemble({0, 0, 0, 0, 1, bob, Opcode::gas, Opcode::callcode}));
    const Page page = find(send(keeping, {1}, 1), "show=calls");
    EXPECT_TRUE(shows_text(page, short_name(bob) + " (delegated call)Details"));
}

TEST_F(Explorer, ShowsTheStatusOfABundleNextToItsPayments) {
    const Hash32 here = chain.reader().genesis();
    const chain::Bundle bundle{
        .deadline = chain.genesis().timestamp + 600,
        .moves = {{Hash32{{1}}, bob, here, alice, here, 1},
                  {here, alice, here, bob, here, led::ether * U256(1'000'000)}}};
    const Page page = find(send(ledger::links_address(), ledger::encode_refuse(bundle)));
    EXPECT_TRUE(shows_text(page, "Proposed paymentsRefused here: nothing was paid"));
    EXPECT_TRUE(shows_text(page, "1,000,000 ether of this ledger"));
}

TEST_F(Explorer, CallsOnlyAPostToItsInboxSealed) {
    const U256 topic = *U256::from_big_endian(ledger::abi::topic(sealing::post_event).view());
    const auto announcing = [&](int kind) {
        return deploy(led::assemble({0x100 + kind, topic, 0, 0, static_cast<Opcode>(0xa2)}));
    };
    const Address inbox = announcing(0), other = announcing(2);
    EXPECT_TRUE(
        shows_text(find(send(inbox, {1, 0, 7})), short_name(inbox) + " with 3 B of sealed data"));
    EXPECT_FALSE(shows_text(find(send(inbox, {9, 9, 9})), "ealed"));
    EXPECT_TRUE(shows_text(find(send(other, {1, 2})), "called " + short_name(other) + "Executed"));
}

TEST_F(Explorer, ShowsAuthorizations) {
    auto pending = std::make_shared<chain::RecoveredTransaction>(*led::send(0, 0, bob));
    pending->transaction.authorizations.push_back(
        {.code_address = bob, .signature = pending->transaction.signature});
    const Page page = transaction_page(context(), pending->hash, {.pending = pending});
    EXPECT_TRUE(shows_text(page, "asks to run the code of " + short_name(bob)));
}

TEST_F(Explorer, ShowsATokenAmongContractsThatBurnAllGas) {
    const Address good =
        deploy(code_returning(transferring(alice, bob), to_bytes(ledger::abi::word_of(2).view())));
    send(good, {1});
    // With one byte of data it logs a transfer. With more, it jumps to an invalid place.
    Bytes burning = led::assemble({1, Opcode::calldatasize, Opcode::sub, 0, Opcode::jumpi});
    append(burning, transferring(alice, bob));
    for (int i = 0; i < 15; ++i) send(deploy(burning), {1});
    EXPECT_TRUE(shows_text(find(bob), "paid 12.5 token " + short_name(good)));
    EXPECT_TRUE(shows_text(find(bob), "0.02 token " + short_name(good)));
}

TEST(Amounts, HaveTheDecimalsOfTheirToken) {
    EXPECT_EQ(amount_text(123'456'750, 2), "1,234,567.5");
    EXPECT_EQ(amount_text(5, 3), "0.005");
    EXPECT_EQ(amount_text(1'000, 0), "1,000");
    EXPECT_EQ(amount_text(0, 18), "0");
}

std::string sources_in(const std::filesystem::path& folder) {
    std::ostringstream all;
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder))
        if (file.is_regular_file() && !file.path().string().ends_with("_test.cpp"))
            all << std::ifstream(file.path()).rdbuf();
    return all.str();
}

// A missing key would stop the node.
TEST(ExplorerTexts, AreExactlyThoseThatThePagesUse) {
    const std::string code = sources_in(HOLDFAST_TEST_DIR);
    std::set<std::string> used, defined;
    for (size_t at = 0; (at = code.find("\"explorer.", at)) != std::string::npos; ++at)
        used.insert(code.substr(at + 1, code.find('"', at + 1) - at - 1));
    used.erase("explorer.css");
    for (const auto& [key, text] : Texts::in("en").all())
        if (key.starts_with("explorer.")) defined.insert(key);
    EXPECT_EQ(used, defined);
}

TEST(NativeAbi, HasOnlySignaturesOfTheLedger) {
    const std::string code = sources_in("src/ledger");
    for (const solidity::Entry& entry : native_abi().entries())
        EXPECT_TRUE(code.contains('"' + entry.signature() + '"')) << entry.signature();
}

}  // namespace
}  // namespace holdfast::console::explorer
