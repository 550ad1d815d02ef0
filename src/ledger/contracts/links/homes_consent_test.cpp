// Money that moves between parts without its owner's consent: home, or to a contract.
#include <gtest/gtest.h>

#include "ledger/contracts/links/links_arrivals.h"
#include "ledger/testing/spread_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;

// The address was paid before its contract was created, or on the wrong part.
TEST_F(HomesTest, MoneyComesToTheContractThatItIsFor) {
    const Address contract = plain_address(0xc0de), keyed = plain_address(0xe0a);
    chain::Genesis genesis = make_part(3, parts[0]->id);
    genesis.alloc[contract] = {.balance = {}, .nonce = 1, .code = {0x00}, .storage = {}};
    Bytes delegation{0xef, 0x01, 0x00};
    delegation.resize(23);
    genesis.alloc[keyed] = {.balance = {}, .nonce = 1, .code = delegation, .storage = {}};
    add(genesis);
    spread_all({128, 0, 0, 0});
    LinkedLedger& from = *parts[0];
    for (const Address& to : {contract, keyed, plain_address(1)})
        ASSERT_EQ(pay(from, 1, to, ether), "");
    EXPECT_EQ(misplaced_accounts(from).size(), 0U) << "the ring says that it is right there";
    const auto bring = [&](const Address& what, size_t where) {
        LinkedLedger& to = *parts[where];
        Bundle bundle = homeward_bundle(from, {.account = what, .balance = ether, .home = to.id});
        const std::string why = "somebody does not agree";
        EXPECT_EQ(from.call(mover, encode_begin(bundle)), why);
        bundle.moves.push_back(code_query(to.id, what));
        EXPECT_EQ(from.call(mover, encode_begin(bundle)), why)
            << "otherwise any account could hold it here";
        std::ranges::reverse(bundle.moves);
        Bundle keyed_bundle = bundle;
        keyed_bundle.salt = key_salt_mark;
        EXPECT_EQ(to.call(mover, encode_begin(keyed_bundle)), why) << "the contract's key";
        const std::string response = to.call(mover, encode_begin(bundle));
        return response.empty() ? relay_bundle(bundle) : response;
    };
    EXPECT_EQ(bring(plain_address(1), 3), "somebody does not agree") << "no code there";
    EXPECT_EQ(bring(keyed, 3), "somebody does not agree") << "it has a key";
    EXPECT_EQ(bring(contract, 2), "somebody does not agree");
    const auto found = find_misplaced(parts[3]->chain.reader(), Height{}, [&] {
                           return Result<chain::Genesis>(genesis);
                       }).contracts;
    EXPECT_EQ(found, std::vector{contract});
    EXPECT_EQ(bring(contract, 3), "");
    EXPECT_EQ(parts[3]->balance(contract), ether);
    ASSERT_EQ(pay(from, 1, contract, ether), "");
    EXPECT_EQ(bring_all_home(), 1U) << "from now on it is known where that belongs";
    EXPECT_EQ(parts[3]->balance(contract), ether * U256(2));
}

TEST_F(HomesTest, AContractThatNoTransactionNamesIsFoundByItsLog) {
    const Address caller = plain_address(0xca11), contract = plain_address(0xc0de);
    Bytes calls = *from_hex("6000600060006000600073");  // CALL(GAS, contract, 0, 0, 0, 0, 0)
    append(calls, contract.view());
    append(calls, *from_hex("5af1"));
    chain::Genesis genesis = make_part(3, parts[0]->id);
    genesis.alloc[caller] = {.balance = {}, .nonce = 1, .code = calls, .storage = {}};
    genesis.alloc[contract] = {
        .balance = {}, .nonce = 1, .code = *from_hex("60006000a0"), .storage = {}};  // LOG0
    add(genesis);
    LinkedLedger& part = *parts[3];
    const Height from = part.chain.ledger().head().next();
    part.chain.execute({make_transaction({.from = 1,
                                          .nonce = part.nonce(1),
                                          .to = caller,
                                          .data = {},
                                          .gas_limit = 100'000,
                                          .tip = {},
                                          .cap = {}},
                                         genesis.chain_id)});
    spread_all({128, 0, 0, 0});
    EXPECT_EQ(find_misplaced(part.chain.reader(), from, {}).contracts,
              (std::vector{contract, caller}));
}

TEST_F(HomesTest, AnAccountKeepsItsStorageWhenItsMoneyLeaves) {
    const Address owner = account_address(6);
    std::vector<Hash32> roots;
    for (const bool restarts : {false, true}) {
        chain::Genesis first = make_part(0, {});
        first.alloc[owner].storage = {{family_slot(), family_slot()}};
        parts.clear();
        decisions = salt = 0;
        add(make_part(1, add(first)));
        spread_all({0, 128});
        LinkedLedger& here = *parts[0];
        const chain::Account before = here.chain.account(owner);
        const Bundle bundle = homeward_bundle(
            here, {.account = owner, .balance = before.balance, .home = parts[1]->id});
        ASSERT_EQ(here.call(mover, encode_begin(bundle)), "");
        if (restarts) here.chain.reopen();
        ASSERT_EQ(relay_bundle(bundle), "");
        EXPECT_EQ(parts[1]->balance(owner), before.balance);
        const TransactionPtr refused = payment(here, 6);
        EXPECT_TRUE(is_refused_here(here, refused));
        spread_all({128, 0});
        EXPECT_EQ(bring_all_home(), 1U);
        EXPECT_FALSE(is_executed(here, refused));
        EXPECT_EQ(pay(here, 6, plain_address(1), ether), "");
        EXPECT_EQ(here.chain.account(owner).storage_root, before.storage_root);
        roots.push_back(here.chain.ledger().head_block().header.state_root);
    }
    EXPECT_EQ(roots[0], roots[1]);
}

// Any ledger can create bundles, and its members can be dishonest.
TEST_F(HomesTest, ALedgerThatIsNoPartMovesNoAccount) {
    spread_all({128, 128, 128});
    const uint64_t who = account_of_part(0);
    chain::Genesis genesis = make_part(0, {});
    ++genesis.timestamp;
    LinkedLedger stranger(genesis);
    for (const auto& one : parts) {
        ASSERT_EQ(one->admit(stranger, {}, mover), "");
        ASSERT_EQ(stranger.admit(*one, {}, mover), "");
    }
    const chain::Move nothing{.from_ledger = stranger.id,
                              .from = account_address(mover),
                              .to_ledger = parts[0]->id,
                              .to = account_address(mover),
                              .asset = stranger.id,
                              .amount = {}};
    Bundle takes = homeward_bundle(
        *parts[0], {.account = account_address(who), .balance = ether, .home = parts[1]->id});
    takes.moves.insert(takes.moves.begin(), nothing);
    takes.moves.push_back(code_query(parts[1]->id, account_address(who)));
    ASSERT_EQ(stranger.call(mover, encode_begin(takes)), "");
    EXPECT_EQ(parts[0]->call(mover, encode_prepare(takes, stranger.proof(takes.name()))),
              "somebody does not agree");

    Bundle moves = takes;
    moves.moves.pop_back();
    moves.moves[1].from_ledger = parts[1]->id;
    moves.moves[1].amount = {};
    const Hash32 name = moves.name();
    ASSERT_EQ(parts[1]->call(who, encode_agree(name)), "");
    ASSERT_EQ(stranger.call(mover, encode_begin(moves)), "");
    for (const size_t i : {0U, 1U}) {
        ASSERT_EQ(parts[i]->call(mover, encode_prepare(moves, stranger.proof(name))), "");
        ASSERT_EQ(stranger.call(mover, encode_vote(parts[i]->id, moves, parts[i]->proof(name))),
                  "");
    }
    ASSERT_EQ(parts[0]->call(mover, encode_finish(moves, stranger.proof(name))), "");
    EXPECT_EQ(pay(*parts[0], who, plain_address(1), {}), "") << "still at home";
}

}  // namespace
}  // namespace holdfast::ledger
