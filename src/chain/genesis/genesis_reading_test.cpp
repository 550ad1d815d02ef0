// A genesis as a person writes it: all mistakes at once, warnings about what is probably not meant,
// and the page that explains the fields.
#include "chain/genesis/genesis_reading.h"

#include <fstream>
#include <regex>

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "chain/errors.h"
#include "chain/testing/test_text.h"

namespace holdfast::chain {
namespace {

constexpr std::string_view by_hand = R"({
  "config": {"chainId": 7001},
  "alloc": {"0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed": {"balance": "1000", "nonce": 1}},
  "holdfast": {
    "engine": "bft",
    "members": [
      {"id": 1, "endpoint": "a:1", "account": "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359",
       "votingKey": "0x2100000000000000000000000000000000000000000000000000000000000000",
       "transportKey": "0x2200000000000000000000000000000000000000000000000000000000000000"}
    ]
  }
})";

std::string hand_with(std::string_view old_piece, std::string_view new_piece) {
    return testing::replaced(by_hand, old_piece, new_piece);
}

/// The warnings, one a line, or the error.
std::string messages_of(std::string_view json, LedgerAge age = LedgerAge::runs) {
    GenesisDiagnostics diagnostics(age);
    const auto genesis = read_genesis(json, diagnostics);
    if (!genesis) return describe(genesis.error());
    std::string text;
    for (const std::string& warning : diagnostics.warnings()) text += warning + "\n";
    return text;
}

TEST(GenesisByHand, IsReadWithoutAWordIfAllIsWell) {
    EXPECT_EQ(messages_of(by_hand), "");
    EXPECT_EQ(messages_of(by_hand, LedgerAge::begins), "");
}

std::string hand_under(int rules, std::string_view top, std::string_view own = "") {
    const std::string rich = hand_with("\"1000\"", "\"1000000000000000000\"");
    return testing::replaced(rich, "\"holdfast\": {",
                             fmt::format("{}\"holdfast\": {{\"rules\": {}, {}", top, rules, own));
}

TEST(GenesisByHand, NoNewLedgerStartsWithAValueThatStopsIt) {
    const std::string endless = "\"gasLimit\": 1000000001, ";
    const std::string why =
        "gasLimit: 1000000001 is above 1000000000: one transaction can stop the ledger for a long "
        "time";
    EXPECT_EQ(messages_of(hand_under(8, ""), LedgerAge::begins), "");
    EXPECT_EQ(messages_of(hand_under(8, endless), LedgerAge::begins), "genesis.invalid: " + why);
    EXPECT_EQ(messages_of(hand_under(8, endless)), why + "\n");
    EXPECT_EQ(messages_of(hand_under(7, endless), LedgerAge::begins), why + "\n");
    EXPECT_EQ(messages_of(hand_under(8, endless, "\"dev\": true, "), LedgerAge::begins),
              why + "\n");
    EXPECT_TRUE(messages_of(hand_under(8, "\"gasLimit\": 100000, "), LedgerAge::begins)
                    .starts_with("genesis.invalid: gasLimit: 100000 is below 8000000"));
}

TEST(GenesisByHand, NoNewLedgerStartsWithoutMoneyForAVote) {
    const std::string poor = hand_with("\"engine\"", "\"rules\": 8, \"engine\"");
    EXPECT_TRUE(messages_of(poor, LedgerAge::begins).starts_with("genesis.invalid: alloc: a vote"));
    const std::string free = testing::replaced(poor, "\"rules\"", "\"fees\": \"none\", \"rules\"");
    EXPECT_EQ(messages_of(free, LedgerAge::begins), "");
}

TEST(GenesisByHand, TheMoneyOfAContractPaysForNoVote) {
    const auto messages_with = [](std::string_view field) {
        return messages_of(testing::replaced(hand_under(8, ""), R"("nonce": 1)", field),
                           LedgerAge::begins);
    };
    for (const char* field :
         {R"("code": "0x60")", R"("code": "0xef")", R"("storage": {"0x1": "0x1"})"})
        EXPECT_TRUE(messages_with(field).starts_with("genesis.invalid: alloc: a vote")) << field;
    EXPECT_EQ(messages_with(fmt::format(R"("code": "0xef0100{:040}")", 1)), "");
}

TEST(GenesisByHand, NoNewLedgerStartsWithCodeThatFitsNoSnapshot) {
    const auto with_code = [](size_t bytes) {
        return testing::replaced(hand_under(8, "", R"("fees": "none", )"), R"("nonce": 1)",
                                 fmt::format(R"("code": "{}")", to_hex0x(Bytes(bytes))));
    };
    const std::string large = with_code(code_bytes_most + 1);
    EXPECT_EQ(messages_of(with_code(code_bytes_most), LedgerAge::begins), "");
    EXPECT_TRUE(messages_of(large, LedgerAge::begins).starts_with("genesis.invalid: alloc.0x5aa"));
    EXPECT_TRUE(messages_of(large).starts_with("alloc.0x5aa"));
}

TEST(GenesisByHand, AStorageKeyThatWasZeroIsNotReplacedInSilence) {
    const auto twice = hand_with(R"("nonce": 1)", R"("storage": {"0x1": "0x0", "0x01": "0x2"})");
    EXPECT_TRUE(
        messages_of(twice).ends_with("0x01: is the same key as another, and replaces it\n"));
}

TEST(GenesisByHand, ProofOfWorkNeedsATimeForItsSchedule) {
    const auto mined = [](std::string_view top) {
        return testing::replaced(hand_under(8, top), "bft", "pow");
    };
    EXPECT_TRUE(messages_of(mined("")).starts_with("timestamp: ")) << messages_of(mined(""));
    EXPECT_EQ(messages_of(mined(R"("timestamp": 1700000000, )")), "");
}

TEST(GenesisByHand, AllMistakesAreReportedAtOnce) {
    std::string bad = hand_with("\"chainId\": 7001", "\"chainId\": true");
    bad = testing::replaced(bad, "\"balance\": \"1000\"", "\"balance\": \"a lot\"");
    bad = testing::replaced(bad, "\"id\": 1", "\"wight\": 1");
    bad = testing::replaced(bad, "\"engine\"", "\"fees\": {\"elasticity\": 0}, \"engine\"");
    EXPECT_EQ(messages_of(bad),
              "genesis.malformed: several things are wrong: "
              "(1) config.chainId: wants a number, not a boolean; "
              "(2) alloc.0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed.balance: \"a lot\" is not an "
              "integer below 2^256; "
              "(3) holdfast.members[0].id: is missing; "
              "(4) holdfast.members[0].wight: is not a field of a genesis; "
              "(5) holdfast.fees.elasticity: 0 is not between 1 and 1024");
}

TEST(GenesisByHand, OfManyMistakesTenAreReported) {
    std::string fields;
    for (int i = 0; i < 30; ++i) fields += fmt::format("\"field{}\": 1, ", i);
    const std::string messages = messages_of(hand_with("\"alloc\"", fields + "\"alloc\""));
    EXPECT_NE(messages.find("field9: "), std::string::npos) << messages;
    EXPECT_EQ(messages.find("field10: "), std::string::npos) << messages;
    EXPECT_TRUE(messages.ends_with("; and more")) << messages;
}

TEST(GenesisByHand, ASlipIsDistinguishedFromTheNameThatWasMeant) {
    EXPECT_EQ(messages_of(hand_with("\"engine\"", "\"allow_unprotected\": true, \"engine\"")),
              "genesis.unknown_field: holdfast.allow_unprotected: is not a field of a genesis, but "
              "allowUnprotected is");
}

// As geth writes it, and with additional fields as in Besu's own examples.
TEST(GenesisByHand, AnotherClientsIsRefusedWithAdvice) {
    for (const std::string_view theirs :
         {R"({"config": {"chainId": 1337, "clique": {"period": 5}}, "difficulty": "0x1",
              "alloc": {"fe3b557e8fb62b89f4916b721be55ceb828dbd73": {"balance": "0x1"}}})",
          R"({"config": {"chainId": 1337, "qbft": {"epochlength": 30000}}, "extradata": "0xf8",
              "alloc": {"fe3b557e8fb62b89f4916b721be55ceb828dbd73":
                        {"privateKey": "8f2a", "comment": "never in use", "balance": "0x1"}}})"})
        EXPECT_EQ(
            messages_of(theirs),
            "genesis.foreign: there is no object \"holdfast\", so this is a genesis of geth's "
            "or Besu's kind. To begin a ledger with its accounts: holdfast init --out FOLDER "
            "--state FILE --chain-id 1337");
}

TEST(GenesisByHand, WithoutAnEngineItIsRaftAndReportsIt) {
    const std::string raft = hand_with("\"engine\": \"bft\",", "");
    EXPECT_EQ(parse_genesis(raft)->engine, EngineKind::raft);
    EXPECT_EQ(messages_of(raft),
              "holdfast.engine: none is named, so it is raft, which withstands members that fail "
              "and none that lies; bft withstands both\n");
    EXPECT_EQ(messages_of(hand_with("\"bft\"", "null")), messages_of(raft));
    EXPECT_EQ(messages_of(hand_with("\"engine\": \"bft\"", "\"bft\": {\"policy\": \"poa\"}")),
              "genesis.unknown_field: holdfast.bft: counts only with \"engine\": \"bft\", and no "
              "engine is named");
    EXPECT_EQ(messages_of(hand_with("\"engine\": \"bft\"", "\"engine\": \"pow\", \"bft\": {}")),
              "genesis.unknown_field: holdfast.bft: counts only with \"engine\": \"bft\", and it "
              "is pow");
}

TEST(GenesisByHand, WhatCountsForNothingIsWarnedOf) {
    EXPECT_EQ(messages_of(hand_with("7001", "7001, \"clique\": {\"period\": 5}, \"ethash\": {}")),
              "config: clique: changes nothing, holdfast.engine says how the members agree\n");
    EXPECT_EQ(messages_of(hand_with("7001",
                                    "7001, \"londonBlock\": 0, \"berlinBlock\": 12244000, "
                                    "\"pragueTime\": \"0x7\", \"verkleTime\": 0")),
              "config: berlinBlock, pragueTime: changes nothing, these forks hold from block 0\n"
              "config: verkleTime: changes nothing, there is no such fork here\n");
    EXPECT_EQ(messages_of(hand_with("\"nonce\": 1", "\"code\": \"0x6001\"")),
              "alloc: 1 of the accounts have code, which does not run by the rules 1 that the "
              "ledger begins with\n");
    EXPECT_EQ(messages_of(testing::replaced(hand_with("\"nonce\": 1", "\"code\": \"0x6001\""),
                                            "\"engine\"", "\"rules\": 3, \"engine\"")),
              "");
}

TEST(GenesisByHand, NullIsNoNumberAndIsNamed) {
    EXPECT_EQ(messages_of(hand_with("\"1000\"", "null")),
              "alloc.0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed.balance: null is no number; 0 "
              "counts in its place\n");
    EXPECT_EQ(messages_of(hand_with("\"engine\": \"bft\"",
                                    "\"engine\": \"bft\", \"bft\": {\"epochBlocks\": null}")),
              "holdfast.bft.epochBlocks: null is no number; 256 counts in its place\n");
}

// Money sent to such an address is lost. A ledger that has already started must accept it.
TEST(GenesisByHand, AMistypedAddressIsRefusedWhereALedgerBegins) {
    const std::string why =
        ": its checksum is wrong, so one of its digits is mistyped; if none is, write it in small "
        "letters";
    const std::string paid = hand_with("0x5aAeb6053F3E", "0x5aAeb6053F3F");
    const std::string place = "alloc.0x5aAeb6053F3F94C9b9A09f33669435E7Ef1BeAed";
    EXPECT_EQ(messages_of(paid, LedgerAge::begins), "genesis.invalid: " + place + why);
    EXPECT_EQ(messages_of(paid), place + why + "\n");
    EXPECT_TRUE(parse_genesis(paid));
    const std::string trusted = hand_with("0xfB6916095ca1", "0xfB6916095ca2");
    EXPECT_EQ(messages_of(trusted, LedgerAge::begins),
              "genesis.invalid: holdfast.members[0].account" + why);
    EXPECT_EQ(messages_of(hand_with("0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed",
                                    "5aaeb6053f3f94c9b9a09f33669435e7ef1beaed"),
                          LedgerAge::begins),
              "");
}

/// Every field that the reader knows, as the page names them.
std::set<std::string> fields_read() {
    std::set<std::string> known;
    Genesis genesis = parse_genesis(by_hand).value();
    genesis.imported.emplace();
    genesis.alloc.begin()->second.storage.emplace(Hash32{.bytes = {1}}, Hash32{.bytes = {1}});
    genesis.hosted = {.ledger = Hash32{.bytes = {1}}, .inbox = Address{.bytes = {1}}};
    for (const auto engine : {EngineKind::bft, EngineKind::pow, EngineKind::hosted}) {
        genesis.engine = engine;
        genesis.previous.reset();
        if (engine == EngineKind::bft) {
            genesis.rules = newest_rules;
            genesis.previous = {.last = Height(0), .hashes = {Hash32{.bytes = {1}}}};
        }
        GenesisDiagnostics diagnostics;
        diagnostics.known_fields = &known;
        EXPECT_TRUE(read_genesis(genesis_to_json(genesis), diagnostics));
    }
    std::set<std::string> named;
    for (const std::string& path : known)
        named.insert(std::regex_replace(
            std::regex_replace(path, std::regex(R"(alloc\.0x\w+)"), "alloc.ADDRESS"),
            std::regex(R"(\[\d+\])"), "[]"));
    return named;
}

/// The first column of each table, after the object that its heading names.
std::set<std::string> fields_of_page() {
    std::ifstream in(HOLDFAST_SOURCE_DIR "/docs/reference/genesis.md");
    std::set<std::string> named;
    std::string object;
    const std::regex code("`([^`]+)`");
    for (std::string line; std::getline(in, line);) {
        std::smatch found;
        if (line.starts_with("## "))
            object = std::regex_search(line, found, code) ? found[1].str() + "." : std::string();
        if (!line.starts_with("| `")) continue;
        const std::string column = line.substr(0, line.find('|', 1));
        for (std::sregex_iterator at(column.begin(), column.end(), code), end; at != end; ++at)
            EXPECT_TRUE(named.insert(object + (*at)[1].str()).second) << "twice: " << (*at)[1];
    }
    return named;
}

TEST(GenesisPage, HasAnExampleThatALedgerCanBeginWith) {
    std::ifstream in(HOLDFAST_SOURCE_DIR "/docs/reference/genesis.md");
    const std::string page(std::istreambuf_iterator<char>(in), {});
    const size_t from = page.find("```json\n") + 8;
    EXPECT_EQ(messages_of(page.substr(from, page.find("```", from) - from), LedgerAge::begins), "");
}

TEST(GenesisPage, HasEveryFieldAndNoOther) {
    const std::set<std::string> read = fields_read(), page = fields_of_page();
    std::vector<std::string> missing, invented;
    std::ranges::set_difference(read, page, std::back_inserter(missing));
    std::ranges::set_difference(page, read, std::back_inserter(invented));
    EXPECT_GT(read.size(), 80U);
    EXPECT_EQ(fmt::format("{}", fmt::join(missing, " ")), "")
        << "docs/reference/genesis.md lacks them";
    EXPECT_EQ(fmt::format("{}", fmt::join(invented, " ")), "") << "nothing reads them";
}

}  // namespace
}  // namespace holdfast::chain
