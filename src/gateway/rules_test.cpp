// Each rule by which several ledgers look like one.
#include "gateway/rules.h"

#include <boost/json.hpp>
#include <gtest/gtest.h>

namespace holdfast::gateway {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;

Hash32 ledger_of_part(uint8_t number) {
    Hash32 hash;
    hash.bytes.fill(static_cast<uint8_t>(number + 1));
    return hash;
}
const Hash32 first_part = ledger_of_part(0), second_part = ledger_of_part(1),
             third_part = ledger_of_part(2);

/// As a ledger sees an account that belongs to another.
AccountReport stranger_at(uint8_t part, const Hash32& home) {
    return {.ledger = ledger_of_part(part),
            .home = home,
            .belongs = home,
            .nonce = uint64_t{part} << 40};
}
AccountReport resident_at(uint8_t part, uint64_t balance = 0) {
    AccountReport account_report = stranger_at(part, ledger_of_part(part));
    account_report.is_here = true;
    account_report.balance = U256(balance);
    return account_report;
}
AccountReport with_code(AccountReport account_report, CodeKind kind) {
    account_report.code = kind;
    return account_report;
}

TEST(GatewayRules, AChoiceOfHomeEndsOnlyTheClaimOfTheRing) {
    AccountReports seen{resident_at(0), resident_at(1), stranger_at(2, first_part)};
    EXPECT_EQ(claims_in(seen), (std::vector{first_part, second_part}));
    seen[0].is_chosen = true;
    EXPECT_EQ(claims_in(seen), std::vector{first_part});
    seen[1].has_sent = true;
    EXPECT_EQ(claims_in(seen), (std::vector{first_part, second_part}));
}

TEST(GatewayHome, IsWhereTheLedgersAgree) {
    EXPECT_EQ(home_in(std::array{stranger_at(0, second_part), resident_at(1)}), second_part);
    EXPECT_EQ(home_in({}), std::nullopt);
}

TEST(GatewayHome, AChoiceCountsMoreThanWhereItSentFrom) {
    AccountReport chosen = resident_at(1), former = resident_at(0, 100);
    chosen.is_chosen = true;
    former.has_sent = true;
    EXPECT_EQ(home_in(std::array{former, chosen}), second_part);
}

TEST(GatewayHome, WhereItSentFromCountsMoreThanWhatItWasPaidElsewhere) {
    AccountReport used = resident_at(0, 1);
    used.has_sent = true;
    EXPECT_EQ(home_in(std::array{used, resident_at(1, 500)}), first_part);
}

TEST(GatewayHome, IsNotWhereAllWasSpentBeforeItMoved) {
    AccountReport spent = resident_at(0);
    spent.has_sent = true;
    spent.belongs = second_part;
    EXPECT_EQ(home_in(std::array{spent, resident_at(1)}), second_part);
    spent.balance = U256(1);
    EXPECT_EQ(home_in(std::array{spent, resident_at(1)}), first_part) << "until that is moved";
}

TEST(GatewayHome, BetweenEqualClaimsMoneyDecides) {
    EXPECT_EQ(home_in(std::array{resident_at(0, 1), resident_at(1, 2)}), second_part);
    EXPECT_EQ(home_in(std::array{resident_at(0), resident_at(1)}), first_part);
}

TEST(GatewayHome, IsKnownByTheOthersWhileItDoesNotRespond) {
    EXPECT_EQ(home_in(std::array{stranger_at(0, third_part), stranger_at(1, third_part)}),
              third_part);
    const std::array torn{stranger_at(0, third_part), stranger_at(1, first_part),
                          stranger_at(2, first_part)};
    EXPECT_EQ(home_in(torn), first_part);
}

TEST(GatewayHome, IsWhereItBelongsIfOnlyThatLedgerIsSilent) {
    AccountReport spent = resident_at(0);
    spent.has_sent = true;
    spent.belongs = third_part;
    EXPECT_EQ(home_in(std::array{spent, stranger_at(1, third_part)}), third_part);
    spent.balance = U256(1);
    EXPECT_EQ(home_in(std::array{spent, stranger_at(1, third_part)}), first_part);
    spent.balance = {};
    spent.is_chosen = true;
    EXPECT_EQ(home_in(std::array{spent, stranger_at(1, third_part)}), first_part);
}

TEST(GatewayHome, IsLeftOnlyByWhoHasMoneyToTakeAlong) {
    AccountReport leaving = resident_at(0, 5);
    EXPECT_TRUE(is_settled(std::array{leaving, stranger_at(1, first_part)}));
    leaving.belongs = second_part;
    EXPECT_FALSE(is_settled(std::array{leaving}));
    EXPECT_TRUE(is_settled(std::array{with_code(leaving, CodeKind::contract)}));
    leaving.balance = {};
    EXPECT_TRUE(is_settled(std::array{leaving}));
}

TEST(GatewayBalance, IsWhatLiesAnywhere) {
    EXPECT_EQ(balance_in(std::array{resident_at(0, 3), resident_at(1, 4)}), U256(7));
}

TEST(GatewayCode, IsDistinguishedFromAnAccountThatBorrowsIt) {
    EXPECT_EQ(kind_of_code("0x"), CodeKind::none);
    EXPECT_EQ(kind_of_code("0xfe"), CodeKind::contract);
    EXPECT_EQ(kind_of_code("0xef0100" + std::string(40, 'a')), CodeKind::borrowed);
    EXPECT_EQ(kind_of_code("0xef0100"), CodeKind::contract);
}

TEST(GatewayCode, IsFoundWhereverItIs) {
    const std::array seen{stranger_at(0, first_part),
                          with_code(stranger_at(1, first_part), CodeKind::contract)};
    EXPECT_EQ(code_in(seen, {}).ledgers, std::vector{second_part});
    EXPECT_EQ(best_of(code_in(seen, {}).ledgers, first_part), second_part);
    const std::array both{first_part, second_part};
    EXPECT_EQ(best_of(both, second_part), second_part);
    EXPECT_EQ(best_of({}, second_part), std::nullopt);
}

TEST(GatewayCode, MayBeWhereNoNodeResponds) {
    const std::array silent{third_part};
    const std::array nothing{resident_at(0), stranger_at(1, first_part)};
    EXPECT_EQ(contracts_in(nothing, silent).unknown, third_part);
    EXPECT_EQ(contracts_in(nothing, {}).unknown, std::nullopt);
    const std::array found{with_code(resident_at(0), CodeKind::contract)};
    EXPECT_EQ(contracts_in(found, silent).unknown, std::nullopt);
}

TEST(GatewayCode, IsNeverThatOfAnAccountThatHasSigned) {
    const std::array silent{third_part};
    AccountReport sender = resident_at(1);
    sender.has_sent = true;
    EXPECT_EQ(contracts_in(std::array{sender}, silent).unknown, std::nullopt);
    const std::array borrower{with_code(resident_at(0), CodeKind::borrowed)};
    EXPECT_EQ(contracts_in(borrower, silent).unknown, std::nullopt);
    EXPECT_TRUE(contracts_in(borrower, silent).ledgers.empty());
    EXPECT_EQ(code_in(borrower, silent).ledgers, std::vector{first_part});
}

TEST(GatewayCode, PrecompiledContractsAreEverywhere) {
    Address address;
    address.bytes.back() = 9;
    EXPECT_TRUE(is_precompiled(address));
    address.bytes.front() = 1;
    EXPECT_FALSE(is_precompiled(address));
}

TEST(GatewayLogs, AreRequestedAsFarAsALedgerHasBlocks) {
    const auto at = [](const char* filter, uint64_t head) {
        const auto fitting = log_filter_at(json::parse(filter).as_object(), head);
        return fitting ? json::serialize(*fitting) : "nothing";
    };
    EXPECT_EQ(at(R"({"fromBlock":"0x2","toBlock":"0x9"})", 5),
              R"({"fromBlock":"0x2","toBlock":"0x5"})");
    EXPECT_EQ(at(R"({"fromblock":"0x2","toblock":"0x9"})", 5),
              R"({"fromblock":"0x2","toblock":"0x5"})");
    EXPECT_EQ(at(R"({"fromBlock":"0x6","toBlock":"0x9"})", 5), "nothing");
    EXPECT_EQ(at(R"({"fromBlock":"0x9","toBlock":"0x6"})", 5),
              R"({"fromBlock":"0x9","toBlock":"0x6"})");
    EXPECT_EQ(at(R"({"toBlock":"latest"})", 5), R"({"toBlock":"latest"})");
}

TEST(GatewayLogs, ComeByTimeAndEachLedgersInItsOrder) {
    const auto list = [](const char* text) { return json::parse(text).as_array(); };
    std::vector<json::array> logs;
    logs.push_back(list(R"([{"blockTimestamp":"0x1","n":1},{"blockTimestamp":"0x5","n":2}])"));
    logs.push_back(list(R"([{"blockTimestamp":"0x1","n":3},{"blockTimestamp":"0x2","n":4}])"));
    std::vector<int64_t> order;
    for (const json::value& log : merge_logs(std::move(logs)))
        order.push_back(log.at("n").as_int64());
    EXPECT_EQ(order, (std::vector<int64_t>{1, 3, 4, 2}));
}

TEST(GatewayNumbers, MeanLatestForAMinute) {
    NewestNumbers newest;
    const NewestNumbers::Clock::time_point start{};
    EXPECT_FALSE(newest.means_latest(10, start)) << "no number was returned yet";
    EXPECT_EQ(newest.publish(std::array{uint64_t{3}, uint64_t{10}}, start), 10U);
    EXPECT_FALSE(newest.means_latest(9, start));
    EXPECT_EQ(newest.publish(std::array{uint64_t{10}}, start + 30s), 10U);
    EXPECT_EQ(newest.publish(std::array{uint64_t{12}}, start + 40s), 12U);
    EXPECT_TRUE(newest.means_latest(10, start + 89s));
    EXPECT_FALSE(newest.means_latest(10, start + 90s));
    EXPECT_TRUE(newest.means_latest(12, start + 99s));
    EXPECT_FALSE(newest.means_latest(12, start + 100s));
    EXPECT_FALSE(newest.means_latest(15, start + 1h));
    EXPECT_EQ(newest.publish(std::array{uint64_t{20}}, start + 1h), 20U);
    EXPECT_FALSE(newest.means_latest(15, start + 1h));
}

// The longest ledger is silent, or has restarted from a backup.
TEST(GatewayNumbers, GoBackOnlyIfNoLedgerHadThemForAMinute) {
    NewestNumbers newest;
    const NewestNumbers::Clock::time_point start{};
    EXPECT_EQ(newest.publish(std::array{uint64_t{10}}, start), 10U);
    EXPECT_EQ(newest.publish(std::array{uint64_t{4}}, start + 59s), 10U);
    EXPECT_TRUE(newest.means_latest(10, start + 60s));
    EXPECT_EQ(newest.publish(std::array{uint64_t{5}}, start + 60s), 5U);
}

}  // namespace
}  // namespace holdfast::gateway
