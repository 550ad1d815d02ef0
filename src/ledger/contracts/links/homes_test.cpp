// One ledger spread over three: the home of each account, and how it moves there.
#include <set>

#include <gtest/gtest.h>

#include "ledger/contracts/links/links_arrivals.h"
#include "ledger/testing/spread_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;

TEST_F(HomesTest, MoneyGoesWhereItsOwnerBelongs) {
    spread_all({128, 128, 128});
    std::set<LinkedLedger*> homes;
    for (uint64_t i = 0; i < accounts; ++i) homes.insert(&home(i));
    ASSERT_EQ(homes.size(), parts.size());
    const uint64_t strangers = bring_all_home();
    EXPECT_LT(strangers, accounts);
    for (uint64_t i = 0; i < accounts; ++i) {
        EXPECT_EQ(home(i).balance(account_address(i)), ether * U256(1000));
        for (const auto& one : parts)
            EXPECT_EQ(pay(*one, i, plain_address(i), {}),
                      one.get() == &home(i) ? "" : "transaction.home_elsewhere");
    }
    EXPECT_EQ(bring_all_home(), 0U);
}

TEST_F(HomesTest, WhatIsSignedForOnePartIsWorthNothingOnAnother) {
    EXPECT_EQ(parts[0]->nonce(1), 0U);
    EXPECT_EQ(parts[2]->nonce(1), uint64_t{2} << 40);
    ASSERT_EQ(pay(*parts[2], 1, plain_address(1), {}), "");
    EXPECT_EQ(parts[2]->nonce(1), (uint64_t{2} << 40) + 1);
    const auto elsewhere = make_transaction({.from = 1,
                                             .nonce = parts[2]->nonce(1),
                                             .to = plain_address(1),
                                             .value = {},
                                             .data = {},
                                             .tip = {},
                                             .cap = {}});
    EXPECT_EQ(parts[1]->chain.execute({elsewhere}).left_out.size(), 1U);
}

TEST_F(HomesTest, ATransactionThatWasSignedOnANewerStateIsRecognized) {
    spread_all({128, 128, 128});
    const uint64_t who = account_of_part(0);
    spread_all({0, 128, 0});
    const LedgerView behind = parts[0]->chain.reader();
    const auto payment_now = payment(*parts[0], who);
    spread_all({128, 0, 0});
    const auto payment_later = payment(*parts[0], who);
    const chain::Parameters& parameters = parts[0]->chain.genesis().parameters;
    EXPECT_FALSE(is_signed_ahead(behind, *payment_now, parameters));
    EXPECT_TRUE(is_signed_ahead(behind, *payment_later, parameters));
    EXPECT_FALSE(is_signed_ahead(parts[0]->chain.reader(), *payment_later, parameters));
}

TEST_F(HomesTest, MoneyGoesRoundAndBack) {
    spread_all({128, 128, 128});
    bring_all_home();
    const U256 all = money_of_all();
    const std::array<uint64_t, 3> of{account_of_part(0), account_of_part(1), account_of_part(2)};
    for (int round = 0; round < 3; ++round)
        for (size_t i = 0; i < parts.size(); ++i) {
            ASSERT_EQ(pay(*parts[i], of.at(i), account_address(of.at((i + 1) % parts.size())),
                          ether * U256(900)),
                      "");
            ASSERT_EQ(bring_all_home(), 1U);
        }
    EXPECT_EQ(money_of_all(), all);
    for (const uint64_t who : of)
        EXPECT_EQ(home(who).balance(account_address(who)), ether * U256(1000));
}

// The account is moving to one part when the operators decide that it belongs to another.
TEST_F(HomesTest, WhoArrivesWhereHeNoLongerBelongsIsSeen) {
    spread_all({0, 128, 0});
    const MisplacedAccount one = misplaced_accounts(*parts[0]).front();
    const Bundle bundle = homeward_bundle(*parts[0], one);
    ASSERT_EQ(parts[0]->call(mover, encode_begin(bundle)), "");
    ASSERT_EQ(parts[1]->call(mover, encode_prepare(bundle, parts[0]->proof(bundle.name()))), "");
    spread_all({0, 0, 128});
    const Height seen = parts[1]->chain.ledger().head();
    ASSERT_EQ(relay_bundle(bundle), "");
    const auto page = find_misplaced(parts[1]->chain.reader(), seen.next(), {});
    ASSERT_EQ(page.accounts.size(), 1U);
    EXPECT_EQ(page.accounts.front().account, one.account);
}

TEST_F(HomesTest, WhoHasSentFromHereStaysUntilHeIsMoved) {
    ASSERT_EQ(pay(*parts[0], 1, plain_address(1), ether), "");
    ASSERT_EQ(pay(*parts[0], 2, plain_address(1), ether), "");
    spread_all({0, 128, 0});
    EXPECT_EQ(pay(*parts[0], 1, plain_address(1), ether), "") << "served until then";
    bring_all_home();
    EXPECT_EQ(pay(*parts[0], 1, plain_address(1), {}), "transaction.home_elsewhere");
    EXPECT_EQ(pay(*parts[1], 1, plain_address(1), ether), "");
    spread_all({128, 0, 0});
    bring_all_home();
    EXPECT_EQ(pay(*parts[0], 1, plain_address(1), ether), "") << "and back again";
    EXPECT_EQ(pay(*parts[1], 1, plain_address(1), {}), "transaction.home_elsewhere");
}

TEST_F(HomesTest, NoOtherAccountTakesAnythingAnywhereElse) {
    spread_all({128, 128, 128});
    const uint64_t who = account_of_part(1);
    const MisplacedAccount one{
        .account = account_address(who), .balance = ether * U256(1000), .home = parts[1]->id};
    const auto refused = [&](const auto& change) {
        Bundle bundle = homeward_bundle(*parts[0], one);
        change(bundle);
        return parts[0]->call(mover, encode_begin(bundle));
    };
    const std::string why = "somebody does not agree";
    EXPECT_EQ(refused([&](Bundle& it) { it.moves[0].to_ledger = parts[2]->id; }), why);
    EXPECT_EQ(refused([&](Bundle& it) { it.moves[0].to = account_address(mover); }), why);
    EXPECT_EQ(refused([&](Bundle& it) { it.moves[0].amount = {}; }), why);
    EXPECT_EQ(refused([&](Bundle& it) { it.deadline += 200; }), why) << "held for too long";
    EXPECT_EQ(refused([](Bundle& it) { it.salt = key_salt_mark; }), why) << "the account's key";
    EXPECT_EQ(refused([&](Bundle& it) {
                  it.moves.push_back(it.moves[0]);
                  it.moves[1].from = account_address(account_of_part(0));
              }),
              why);
    EXPECT_EQ(refused([](Bundle&) {}), "");
}

TEST_F(HomesTest, OnesOwnChoiceStays) {
    spread_all({128, 128, 128});
    const uint64_t who = account_of_part(1);
    Bundle choice = homeward_bundle(
        *parts[0], {.account = account_address(who), .balance = ether, .home = parts[2]->id});
    choice.moves.push_back(choice.moves[0]);
    choice.moves[1].amount = {};
    EXPECT_EQ(parts[0]->call(mover, encode_begin(choice)), "somebody does not agree");
    ASSERT_EQ(parts[0]->call(who, encode_begin(choice)), "");
    ASSERT_EQ(relay_bundle(choice), "");
    bring_all_home();
    EXPECT_EQ(parts[2]->balance(account_address(who)), ether * U256(1000));
    EXPECT_EQ(pay(*parts[2], who, plain_address(1), ether), "");
    spread_all({128, 128, 0});
    bring_all_home();
    EXPECT_EQ(pay(*parts[2], who, plain_address(1), ether), "");
}

TEST_F(HomesTest, OperatorsDecideWhoTakesPart) {
    PartitionMap spread = spread_over({128, 128});
    EXPECT_EQ(decide(*parts[0], spread, 1), "not approved by enough operators");
    EXPECT_EQ(decide(*parts[2], spread), "this ledger is no part of it");
    ASSERT_EQ(decide(*parts[0], spread), "");
    EXPECT_EQ(decide(*parts[0], spread), "another decision came before");
    const auto why_not = [&](const auto& change) {
        PartitionMap next = spread;
        ++next.number;
        change(next);
        return decide(*parts[0], next);
    };
    EXPECT_EQ(why_not([](PartitionMap& it) { it.parts.pop_back(); }),
              "who was a part stays one, if only with weight 0");
    EXPECT_EQ(why_not([](PartitionMap& it) { it.parts[0].weight = it.parts[1].weight = 0; }),
              "no part has any weight");
    EXPECT_EQ(why_not([](PartitionMap& it) { it.parts[0].weight = 5000; }), "weight out of range");
    EXPECT_EQ(why_not([](PartitionMap& it) { it.parts.push_back(it.parts[0]); }),
              "a ledger is there twice");
    EXPECT_EQ(why_not([](PartitionMap& it) { it.parts.push_back({.ledger = {{1}}, .weight = 1}); }),
              "a ledger of it is not known here");
    const Hash32 twin = add([&] {
        chain::Genesis genesis = make_part(1, parts[0]->id);
        ++genesis.timestamp;
        return genesis;
    }());
    EXPECT_EQ(why_not([&](PartitionMap& it) { it.parts.push_back({.ledger = twin, .weight = 1}); }),
              "two ledgers have the same number of a part");
}

// Accounts pay, operators change their decisions, and the relayer stops halfway. In the end, no
// money is missing, and each account has its money on one part and can use it only there.
TEST_F(HomesTest, NothingIsLostHoweverHomesChange) {
    const U256 all = money_of_all();
    Random random(seed());
    std::vector<Bundle> begun;
    spread_all({128, 128, 128});
    for (int step = 0; step < 150; ++step) {
        LinkedLedger& at = *parts[random.below(parts.size())];
        const uint64_t who = random.below(accounts);
        const U256 has = at.balance(account_address(who));
        switch (random.below(6)) {
            case 0:
            case 1:
                pay(at, who, account_address(random.below(accounts)), has / U256(2));
                break;
            case 2:
                spread_all({1 + random.below(200), random.below(200), random.below(200)});
                break;
            default:
                for (const MisplacedAccount& one : misplaced_accounts(at)) {
                    begun.push_back(homeward_bundle(at, one));
                    ASSERT_EQ(at.call(mover, encode_begin(begun.back())), "");
                    if (random.below(2) == 0) relay_bundle(begun.back());
                }
        }
    }
    for (const Bundle& bundle : begun) relay_bundle(bundle);
    while (bring_all_home() > 0) continue;
    EXPECT_EQ(money_of_all(), all);
    for (uint64_t i = 0; i < accounts; ++i) {
        size_t places = 0;
        for (const auto& one : parts) places += size_t{!one->balance(account_address(i)).is_zero()};
        EXPECT_LE(places, 1U);
        for (const auto& one : parts)
            EXPECT_EQ(pay(*one, i, plain_address(i), {}),
                      one.get() == &home(i) ? "" : "transaction.home_elsewhere");
    }
}

// Their nodes pay with it to relay moves.
TEST_F(HomesTest, WhereGasCostsSomethingOperatorsKeepTheirMoney) {
    constexpr uint64_t rich = 0, one_operator = 1;
    chain::Genesis genesis = make_part(0, {});
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = gwei;
    LinkedLedger dear(genesis);
    const LinkedLedger other(make_part(1, dear.id));
    ASSERT_EQ(dear.admit(other, {}, rich), "");
    const PartitionMap spread{
        .number = 1,
        .parts = {{.ledger = dear.id, .weight = 0}, {.ledger = other.id, .weight = 128}}};
    ASSERT_EQ(decide(dear, spread, 3, rich), "");
    const auto found = misplaced_accounts(dear);
    EXPECT_EQ(found.size(), accounts - 3);
    Bundle bundle = homeward_bundle(
        dear, {.account = account_address(one_operator), .balance = ether, .home = other.id});
    bundle.moves[0].asset = dear.id;
    EXPECT_EQ(dear.call(rich, encode_begin(bundle)), "somebody does not agree");
    bundle.moves[0].from = bundle.moves[0].to = found.back().account;
    EXPECT_EQ(dear.call(rich, encode_begin(bundle)), "");
}

// A new part gets about its share of the accounts, and few others move.
TEST_F(HomesTest, AFourthPartTakesItsShare) {
    spread_all({128, 128, 128});
    Random random(7);
    std::vector<Address> many(4000);
    for (Address& one : many)
        for (uint8_t& byte : one.bytes) byte = static_cast<uint8_t>(random.next());
    const auto homes = [&] {
        std::vector<Hash32> all;
        for (const Address& one : many) all.push_back(belongs_to(slots(*parts[0]), one));
        return all;
    };
    const std::vector<Hash32> before = homes();
    const Hash32 fourth = add(make_part(3, parts[0]->id));
    spread_all({128, 128, 128, 128});
    const std::vector<Hash32> after = homes();
    size_t moved = 0, elsewhere = 0;
    for (size_t i = 0; i < many.size(); ++i) {
        moved += size_t{before[i] != after[i]};
        elsewhere += size_t{before[i] != after[i] && after[i] != fourth};
    }
    EXPECT_GT(moved * 4, many.size() * 7 / 10);
    EXPECT_LT(moved * 4, many.size() * 15 / 10);
    EXPECT_LT(elsewhere * 10, many.size());
}

// The shop keeps the signed bytes, and sends them again whenever that may help.
TEST_F(HomesTest, APaymentThatWasRefusedStaysSo) {
    constexpr uint64_t payer = 4;
    std::vector<std::pair<LinkedLedger*, TransactionPtr>> refused;
    const auto sign_some = [&](LinkedLedger& at) {
        for (uint64_t ahead = 0; ahead < 3; ++ahead)
            refused.emplace_back(&at, make_transaction({.from = payer,
                                                        .nonce = at.nonce(payer) + ahead,
                                                        .to = plain_address(1),
                                                        .value = ether,
                                                        .data = {},
                                                        .tip = {},
                                                        .cap = {}}));
    };
    const auto expect_refused = [&] {
        for (const auto& [at, transaction] : refused)
            EXPECT_EQ(at->chain.execute({transaction}).receipts.size(), 0U);
    };
    for (uint64_t round = 0; round < 4; ++round)
        for (const size_t next : {size_t{1}, size_t{0}}) {
            SCOPED_TRACE(round);
            LinkedLedger& before = *parts[1 - next];
            const U256 some = ether * U256(round % 2);  // sometimes it has sent from there before
            EXPECT_EQ(some.is_zero() ? "" : pay(before, payer, plain_address(2), some), "");
            sign_some(before);
            if (round < 3) {
                spread_all(next == 1 ? std::vector<uint64_t>{0, 128}
                                     : std::vector<uint64_t>{128, 0});
                bring_all_home();
            } else {
                Bundle choice =
                    homeward_bundle(before, {.account = account_address(payer),
                                             .balance = before.balance(account_address(payer)),
                                             .home = parts[next]->id});
                choice.moves.push_back(choice.moves[0]);
                choice.moves[1].amount = {};
                ASSERT_EQ(before.call(payer, encode_begin(choice)), "");
                ASSERT_EQ(relay_bundle(choice), "");
            }
            sign_some(before);  // clients there still get a nonce
            expect_refused();
            EXPECT_EQ(pay(*parts[next], payer, plain_address(1), {}), "");
            expect_refused();
        }
}

TEST_F(HomesTest, AnAccountNeverSignsForAnotherPartHoweverOftenItMoves) {
    constexpr uint64_t restless = 4, end = uint64_t{1} << chain::Parameters::part_shift;
    chain::Genesis genesis = make_part(0, {});
    genesis.alloc[account_address(restless)].nonce = end - (uint64_t{1} << 26);
    LinkedLedger first(genesis);
    LinkedLedger other(make_part(1, first.id));
    ASSERT_EQ(first.admit(other), "");
    ASSERT_EQ(other.admit(first), "");
    const PartitionMap spread{
        .number = 1,
        .parts = {{.ledger = first.id, .weight = 128}, {.ledger = other.id, .weight = 128}}};
    ASSERT_EQ(decide(first, spread), "");
    ASSERT_EQ(decide(other, spread), "");
    Bundle choice = homeward_bundle(
        first, {.account = account_address(restless), .balance = {}, .home = other.id});
    EXPECT_EQ(first.call(restless, encode_begin(choice)), "this account has moved too often");
    EXPECT_LT(first.nonce(restless), end);
}

// Until it has left, its money can return, and others can pay it.
TEST_F(HomesTest, AnAccountIsAtHomeWhileItsMoneyIsInFlight) {
    constexpr uint64_t payer = 4, other = 5;
    for (const uint64_t who : std::array<uint64_t, 2>{payer, other})
        ASSERT_EQ(pay(*parts[0], who, plain_address(1), ether), "");
    spread_all({0, 128, 0});
    const Bundle bundle =
        homeward_bundle(*parts[0], {.account = account_address(payer),
                                    .balance = parts[0]->balance(account_address(payer)),
                                    .home = parts[1]->id});
    ASSERT_EQ(parts[0]->call(mover, encode_begin(bundle)), "");
    ASSERT_EQ(parts[0]->balance(account_address(payer)), U256{});
    const TransactionPtr before = payment(*parts[0], payer), later = payment(*parts[0], payer, 1);
    EXPECT_FALSE(is_refused_here(*parts[0], before)) << "it lacks money, not a home";
    EXPECT_FALSE(is_executed(*parts[0], before));
    ASSERT_EQ(pay(*parts[0], other, account_address(payer), ether), "");
    EXPECT_TRUE(is_executed(*parts[0], before));
    ASSERT_EQ(relay_bundle(bundle), "");
    EXPECT_TRUE(is_refused_here(*parts[0], later));
    ASSERT_EQ(pay(*parts[0], other, account_address(payer), ether), "");
    EXPECT_FALSE(is_executed(*parts[0], later));
    EXPECT_TRUE(is_executed(*parts[1], payment(*parts[1], payer)));
}

TEST_F(HomesTest, ADecisionAloneMakesNoRefusedPaymentValid) {
    constexpr uint64_t payer = 4, other = 5;
    ASSERT_EQ(pay(*parts[0], payer, plain_address(1), ether), "");
    spread_all({0, 128, 0});
    const Bundle bundle =
        homeward_bundle(*parts[0], {.account = account_address(payer),
                                    .balance = parts[0]->balance(account_address(payer)),
                                    .home = parts[1]->id});
    ASSERT_EQ(parts[0]->call(mover, encode_begin(bundle)), "");
    ASSERT_EQ(relay_bundle(bundle), "");
    const TransactionPtr signed_since = payment(*parts[0], payer);
    ASSERT_TRUE(is_refused_here(*parts[0], signed_since));
    spread_all({128, 0, 0});
    ASSERT_EQ(pay(*parts[0], other, account_address(payer), ether), "");
    EXPECT_FALSE(is_executed(*parts[0], signed_since)) << "before its own money returns";
    bring_all_home();
    EXPECT_FALSE(is_executed(*parts[0], signed_since));
    EXPECT_TRUE(is_executed(*parts[0], payment(*parts[0], payer)));
    EXPECT_TRUE(is_executed(*parts[0], payment(*parts[0], payer))) << "it skips once";
}

TEST_F(HomesTest, ADecisionAloneMakesNoFirstPaymentValid) {
    constexpr uint64_t newcomer = 4, caller = 5;
    spread_all({0, 128, 0});
    const TransactionPtr first = payment(*parts[0], newcomer);
    const TransactionPtr next = payment(*parts[0], caller, 1);
    ASSERT_TRUE(is_refused_here(*parts[0], first));
    ASSERT_EQ(parts[0]->call(caller, encode_agree({{1}})), "") << "for everybody, everywhere";
    EXPECT_TRUE(is_refused_here(*parts[0], next)) << "that is no payment, and changes no home";
    EXPECT_FALSE(is_executed(*parts[0], next));
    spread_all({128, 0, 0});
    for (const uint64_t who : std::array<uint64_t, 2>{newcomer, caller}) {
        EXPECT_FALSE(is_executed(*parts[0], who == newcomer ? first : next));
        EXPECT_TRUE(is_executed(*parts[0], payment(*parts[0], who)));
        EXPECT_FALSE(is_executed(*parts[0], who == newcomer ? first : next));
    }
}

// Any account that kept the bytes can send them again at any time.
TEST_F(HomesTest, NoRefusedPaymentIsEverExecuted) {
    Random random(seed());
    std::map<LinkedLedger*, std::vector<TransactionPtr>> refused;
    std::vector<Bundle> begun;
    size_t executed = 0;
    spread_all({128, 128, 128});
    for (int step = 0; step < 400; ++step) {
        LinkedLedger& at = *parts[random.below(parts.size())];
        const uint64_t who = random.below(accounts);
        const TransactionPtr one = payment(at, who, random.below(3));
        switch (random.below(8)) {
            case 0:
                spread_all({128 * random.below(2), 128 * random.below(2), 128});
                break;
            case 1:
                at.call(who, encode_agree({{static_cast<uint8_t>(step)}}));
                break;
            case 2: {
                const Hash32 to = parts[random.below(parts.size())]->id;
                if (random.below(4) != 0) break;
                begun.push_back(homeward_bundle(
                    at, {.account = account_address(who), .balance = {}, .home = to}));
                at.call(who, encode_begin(begun.back()));
                break;
            }
            case 3:
                for (const MisplacedAccount& lost : misplaced_accounts(at)) {
                    begun.push_back(homeward_bundle(at, lost));
                    at.call(mover, encode_begin(begun.back()));
                }
                break;
            case 4:
                for (const Bundle& bundle : begun) relay_bundle(bundle);
                begun.clear();
                break;
            default:
                if (is_refused_here(at, one))
                    refused[&at].push_back(one);
                else
                    executed += size_t{is_executed(at, one)};
        }
        for (const auto& [where, payments] : refused)
            ASSERT_TRUE(where->chain.execute(payments).receipts.empty()) << "step " << step;
    }
    for (const auto& [where, payments] : refused) EXPECT_GT(payments.size(), 5U);
    EXPECT_GT(executed, 0U);
}

}  // namespace
}  // namespace holdfast::ledger
