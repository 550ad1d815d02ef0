// Money reaches the ledger of its owner, whichever call of the mover or the relayer goes wrong, for
// more accounts and blocks than one round takes, and again after each payment and each decision.
#include "ledger/testing/spread_ledgers.h"
#include "ledger/testing/test_code.h"
#include "links/testing/stories.h"

namespace holdfast::links::lost_moves {
namespace {

using ledger::testing::account_address;
using ledger::testing::ether;
using ledger::testing::plain_address;
using testing::Mishap;

/// Knows what each account owns, on all ledgers together.
struct Parts : ledger::testing::HomesTest {
    /// `others`: more accounts with money. The last part has a contract, and the first one a
    /// contract that pays the address in its data.
    explicit Parts(uint64_t others = 0) {
        using ledger::testing::Opcode;
        parts.clear();
        chain::Genesis genesis = make_part(0, {});
        for (uint64_t i = 0; i < others; ++i) genesis.alloc[plain_address(i)].balance = U256(i + 1);
        for (const auto& [address, account] : genesis.alloc) owned[address] = account.balance;
        genesis.alloc[forwarder].code = ledger::testing::assemble(
            {0, 0, 0, 0, Opcode::callvalue, 0, Opcode::calldataload, Opcode::gas, Opcode::call});
        const Hash32 first = add(genesis);
        genesis = make_part(1, first);
        genesis.alloc[ledger::links_address()].balance += ether;
        genesis.alloc[contract].code = {0x00};
        add(genesis);
        for (const auto& part : parts) world.add(part->chain);
        world.has_movers = true;
    }
    void TestBody() override {}

    size_t misplaced() {
        size_t count = 0;
        const ledger::LedgerView first = parts[0]->chain.reader(),
                                 second = parts[1]->chain.reader();
        for (const auto& [address, amount] : owned) {
            const bool is_second =
                address == contract ||
                ledger::belongs_to(ledger::links_slots(first), address) == parts[1]->id;
            count += first.account_at_head(address).balance != (is_second ? U256{} : amount) ||
                     second.account_at_head(address).balance != (is_second ? amount : U256{});
        }
        return count;
    }
    void expect_all_at_home() {
        world.run_until(timeout_s, [this] { return misplaced() == 0; });
        EXPECT_EQ(misplaced(), 0U);
    }
    void decide(const std::vector<uint64_t>& weights) { spread_all(weights); }

    /// An account of the first part pays there.
    void pay_on_first(const Address& to, bool is_direct = true) {
        const uint64_t from = account_of_part(0);
        parts[0]->chain.execute({ledger::testing::make_transaction(
            {.from = from,
             .nonce = parts[0]->nonce(from),
             .to = is_direct ? to : forwarder,
             .value = U256(5),
             .data = is_direct ? Bytes{} : ledger::testing::call_data_for(to, {}),
             .gas_limit = 100'000,
             .tip = {},
             .cap = {}})});
        owned[to] += U256(5);
        owned[account_address(from)] = owned[account_address(from)] - U256(5);
        ASSERT_GT(misplaced(), 0U);
    }
    /// The n-th address of the second part that no genesis has.
    Address stranger(uint64_t n) {
        for (uint64_t i = 1'000'000;; ++i)
            if (ledger::belongs_to(slots(*parts[0]), plain_address(i)) == parts[1]->id && n-- == 0)
                return plain_address(i);
    }
    void add_blocks(uint64_t count) {
        while (count-- > 0) parts[0]->pass(0);
    }

    void play() {
        decide({1, 1});
        expect_all_at_home();
        pay_on_first(account_address(account_of_part(1)));  // it has moved before
        expect_all_at_home();
        decide({1, 0});
        expect_all_at_home();
    }

    const Address contract = plain_address(0xc0de0000), forwarder = plain_address(0xf0f00000);
    std::map<Address, U256> owned;
    testing::LossyLedgers world;
    uint64_t timeout_s = 50;
};

/// The ring has all accounts on the first part, but the contract is on the second.
struct MoneyForAContract : Parts {
    void play() {
        decide({1, 0});
        for (int i = 0; i < 2; ++i) {
            pay_on_first(contract);
            expect_all_at_home();
        }
    }
};

TEST(LostMoves, AccountsReachTheirLedgerWhicheverCallGoesWrong) {
    testing::with_each_call_going_wrong<Parts>();
}

TEST(LostMoves, MoneyReachesItsContractWhicheverCallGoesWrong) {
    testing::with_each_call_going_wrong<MoneyForAContract>(
        std::array{Mishap::lost, Mishap::refused, Mishap::response_lost});
}

TEST(LostMoves, AccountsReachTheirLedgerWhicheverRequestGetsNoResponse) {
    const auto play = [](size_t query) {
        SCOPED_TRACE(fmt::format("question {}", query));
        Parts story;
        story.world.mishap_of = [](size_t one) { return one == 0 ? Mishap::lost : Mishap::none; };
        story.world.loses_response = [&](size_t one) { return one == query; };
        story.decide({1, 1});
        story.expect_all_at_home();
        return story.world.queries;
    };
    const size_t queries = play(SIZE_MAX);
    for (size_t query = 0; query < queries && !HasFailure(); ++query) play(query);
}

TEST(LostMoves, AccountsReachTheirLedgerInStorms) {
    testing::in_storms<Parts>(6);
    testing::in_storms<MoneyForAContract>(4);
}

TEST(LostMoves, MoreAccountsMoveThanOneRoundTakes) {
    Parts story(1100);
    story.world.mishap_of = [](size_t call) {
        return call % 50 == 7 ? Mishap::lost : Mishap::none;
    };
    story.decide({0, 1});
    story.expect_all_at_home();
}

TEST(LostMoves, AMoverThatStartsLateReadsEveryBlock) {
    Parts story;
    story.decide({1, 1});
    story.add_blocks(4994);
    for (uint64_t i = 0; i < 10; ++i) story.pay_on_first(story.stranger(i));  // across a page's end
    story.expect_all_at_home();
}

TEST(LostMoves, AnAccountThatOnlyAContractPaidMovesOnceAClientRequestsIt) {
    Parts story;
    story.decide({1, 1});
    story.expect_all_at_home();
    for (int i = 0; i < 2; ++i) {
        story.pay_on_first(story.stranger(0), false);
        story.world.mover().look_at(story.stranger(0));
        story.expect_all_at_home();
    }
}

TEST(LostMoves, AnAccountWaitsOnlyWhileItHasATransactionInThePool) {
    Parts story;
    story.decide({0, 1});
    story.world.sending = {account_address(2)};
    story.world.run_until(20, [] { return false; });
    EXPECT_EQ(story.misplaced(), 1U);
    story.world.sending.clear();
    story.expect_all_at_home();
}

}  // namespace
}  // namespace holdfast::links::lost_moves
