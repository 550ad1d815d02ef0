// One state, in each format in which clients export it.
#include "app/config/state_file.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "app/backup/verify.h"
#include "app/config/data_folder.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init.h"
#include "env/memory_store.h"
#include "ledger/ledger.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

// A contract that has 0x2a in slot 1, and an account with a balance.
constexpr std::string_view listed = R"({"config":{"chainId":1337,"qbft":{}},"alloc":{
 "0x00000000000000000000000000000000000000aa":{"balance":"0x10","nonce":"0x1","code":"0x6001",
  "storage":{"0x01":"0x2a","0x02":"0x00"},"comment":"Besu's files have such"},
 "00000000000000000000000000000000000000bb":{"balance":"1000000000000000000000"}}})";
constexpr std::string_view code_hash =
    "0x5ee5d5d1d1ca0ae6c4a9dbbf2e8bb9f7a2bcf8a2a2bd6c0a1f3a1d7c4f1b7f7e";

class StateFile : public testing::Test {
  protected:
    Result<ImportedState> import(std::string_view text,
                                 chain::LedgerAge age = chain::LedgerAge::begins) {
        EXPECT_TRUE(storage::write_file(folder / "state", view_of(text), 0644));
        env::MemoryStore store;
        return import_state_file(folder / "state", store, age);
    }
    /// What geth prints of an account.
    static std::string dumped(std::string_view more) {
        return fmt::format(R"({{"balance":"16","nonce":1,"root":"0x00","code":"0x6001",)"
                           R"("storage":{{"0x{:064x}":"2a"}}{}}})",
                           1, more);
    }
    TestFolder folder;
    static constexpr std::string_view rich =
        R"({"balance":"1000000000000000000000","nonce":0,)"
        R"("address":"0x00000000000000000000000000000000000000bb"})";
};

TEST_F(StateFile, IsReadInEachForm) {
    const auto wanted = import(listed);
    ASSERT_TRUE(wanted) << describe(wanted.error());
    EXPECT_EQ(wanted->in_genesis.supply.to_decimal(), "1000000000000000000016");
    EXPECT_EQ(wanted->accounts, 2U);
    const std::string root = to_hex0x(wanted->in_genesis.root.view());
    const std::string contract =
        dumped(R"(,"address":"0x00000000000000000000000000000000000000aa")");
    const auto lines = import(fmt::format("{{\"root\":\"{}\"}}\n{}\n{}\n", root, contract, rich));
    ASSERT_TRUE(lines) << describe(lines.error());
    EXPECT_EQ(lines->in_genesis, wanted->in_genesis);
    EXPECT_EQ(lines->accounts, wanted->accounts);
    const auto object =
        import(fmt::format("{{\n \"root\": \"{}\",\n \"accounts\": "
                           "{{\"0x00000000000000000000000000000000000000aa\": {},"
                           "\n \"0x00000000000000000000000000000000000000bb\": {}}}\n}}",
                           root.substr(2), dumped(""), rich));
    ASSERT_TRUE(object) << describe(object.error());
    EXPECT_EQ(*object, *lines);
}

// The root is that of @ethereumjs/mpt.
TEST_F(StateFile, MayHaveARootThatCoversEmptyAccounts) {
    std::string lines =
        R"({"root":"0x4d23496cc734e3321178bc5328ce2b8d3be1f3cb79d825b3bd330391e8848a86"})";
    EXPECT_TRUE(import(lines + "\n").error().detail.contains("--cache.preimages"));
    for (const int i : {1, 2, 3, 4, 5})
        lines +=
            fmt::format("\n{{\"balance\":\"{}\",\"address\":\"0x{:040x}\"}}", i == 3 ? 7 : 0, i);
    const auto imported = import(lines);
    ASSERT_TRUE(imported) << describe(imported.error());
    EXPECT_EQ(imported->accounts, 1U);
    EXPECT_TRUE(
        import(lines.substr(0, lines.rfind('\n'))).error().detail.contains("--cache.preimages"));
}

TEST_F(StateFile, ReportsWhatIsWrongWithIt) {
    const auto error_detail = [&](std::string_view text) {
        const auto imported = import(text);
        return imported ? "nothing" : describe(imported.error());
    };
    EXPECT_TRUE(error_detail(R"({"alloc":{"0x12":{}}})").contains("neither an address nor a key"));
    EXPECT_TRUE(error_detail(fmt::format(R"({{"root":"0x00","accounts":{{"x":{}}}}})", rich))
                    .contains("says that its root is 0x00"));
    EXPECT_TRUE(error_detail(fmt::format(R"({{"accounts":{{"0x{:040x}":{{"codeHash":"{}"}}}}}})", 1,
                                         code_hash))
                    .contains("lacks the code"));
    EXPECT_TRUE(error_detail("{\"alloc\":{").starts_with("genesis.malformed"));
    EXPECT_TRUE(
        error_detail(R"({"alloc":{"0x00000000000000000000000000000000000000bb":{"balance":"1"},
        "00000000000000000000000000000000000000bb":{"balance":"1"}}})")
            .contains("of which 1 are different"));
}

TEST_F(StateFile, IsReadAsEditorsSaveIt) {
    const auto wanted = import(listed);
    ASSERT_TRUE(wanted);
    EXPECT_EQ(import("\xef\xbb\xbf" + std::string(listed)), wanted);
    const std::string lines = fmt::format("\xef\xbb\xbf{{}}\r\n{}\r\n", rich);
    EXPECT_TRUE(import(lines)) << describe(import(lines).error());
    EXPECT_TRUE(describe(import(std::string_view("{\0}\0", 4)).error())
                    .ends_with("saved as UTF-16: save it as UTF-8"));
}

// Nodes that join a ledger later need the accounts that it started with, even wrong ones.
TEST_F(StateFile, OfALedgerThatBeginsHasNoMistypedAddress) {
    const std::string_view mistyped =
        R"({"alloc":{"0x5aAeb6053F3F94C9b9A09f33669435E7Ef1BeAed":{"balance":"1"}}})";
    EXPECT_TRUE(import(mistyped, chain::LedgerAge::runs));
    const auto refused = import(mistyped);
    ASSERT_FALSE(refused);
    EXPECT_TRUE(refused.error().detail.contains("its checksum is wrong"));
}

TEST_F(StateFile, OfALedgerThatBeginsIsUnderstoodCompletely) {
    const std::string address = fmt::format(R"("0x{:040x}")", 0xaa);
    const std::string accounts = "{" + address + R"(:{"balance":"1"}})";
    const auto with = [&](std::string_view field) {
        return fmt::format(R"({{"alloc":{{{}:{{"balance":"1",{}}}}}}})", address, field);
    };
    const std::vector<std::pair<std::string, std::string_view>> files{
        {R"({"name":"other"})", "has no account"},
        {R"({"alloc":{}})", "has no account"},
        {std::string(rich), "has no account"},
        {accounts, R"(is outside of "alloc")"},
        {R"({"genesis":{"alloc":)" + accounts + "}}", R"(inside of "genesis")"},
        {R"({"result":{"accounts":)" + accounts + "}}", R"(inside of "result")"},
        {R"({"alloc":[]})", R"("alloc" is an array)"},
        {R"({"alloc":)" + accounts + R"(,"Accounts":{}})", R"(write "Accounts" as "accounts")"},
        {R"({"alloc":{)" + address + R"(:"5"}})", "is a string, and must be an object"},
        {fmt::format("{{\"address\":{},\"nonce\":1}}\n{}\n", address, rich), "line 1 has"},
        {with(R"("Code":"0x60")"), R"(write "Code" as "code")"},
        {with(R"("storge":{})"), R"("storge" is unknown)"},
        {with(R"("code":["0x60"])"), R"("code" is an array)"},
        {with(R"("storage":[])"), R"("storage" is an array)"},
        {with(R"("storage":{"0x1":10})"), "slot 0x1 is a number"},
        {with(R"("storage":{"0x1":"0x2","01":"0x2"})"), "slot 0x1 is there twice"},
        {with(R"("nonce":"0x10000000000000000")"), "more than 64 bits"},
        {with(fmt::format(R"("code":"{}")", to_hex0x(Bytes(chain::code_bytes_most + 1)))),
         "the code has more than 1048576 bytes"},
    };
    for (const auto& [text, expected_text] : files) {
        const auto refused = import(text);
        ASSERT_FALSE(refused) << text;
        EXPECT_TRUE(refused.error().detail.contains(expected_text)) << refused.error().detail;
        EXPECT_TRUE(import(text, chain::LedgerAge::runs)) << "a ledger may have it: " << text;
    }
    EXPECT_TRUE(import(with(R"("_owner":"us","privateKey":"01","code":null,"storage":null)")));
}

TEST_F(StateFile, BeginsALedger) {
    ASSERT_TRUE(storage::write_file(folder / "state", view_of(listed), 0644));
    const InitOptions options{.out = folder / "ledger",
                              .nodes = 2,
                              .engine = "raft",
                              .dev = true,
                              .state = folder / "state"};
    ImportedState imported;
    ASSERT_TRUE(init_ledger(options, &imported));
    EXPECT_EQ(imported, import(listed).value());
    for (const auto* node : {"node1", "node2"}) {
        const Config config =
            read_config(folder / ("ledger/" + std::string(node) + "/config.toml")).value();
        const auto found = verify_data(config);
        ASSERT_TRUE(found) << describe(found.error());
        EXPECT_TRUE(found->is_sound());
        const auto store =
            storage::open_rocks_store(store_folder(config.path(config.data)), {.read_only = true});
        ASSERT_TRUE(store);
        const ledger::LedgerView reader((*store)->snapshot());
        const auto contract =
            fixed_from_hex<Address>("00000000000000000000000000000000000000aa").value();
        EXPECT_EQ(reader.slot(contract, {U256(1).to_big_endian()}, Height(0)).value(), U256(0x2a));
    }
    // A node that joins later needs the file too.
    JoinOptions join{.out = folder / "node3", .genesis = folder / "ledger/genesis.json", .id = 3};
    EXPECT_EQ(init_join(join).error().code, ledger::errc::no_import);
    std::filesystem::remove_all(join.out);
    join.state = folder / "state";
    EXPECT_TRUE(init_join(join));
}

}  // namespace
}  // namespace holdfast::app
