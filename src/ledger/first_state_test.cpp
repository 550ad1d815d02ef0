// The initial state is written in batches, and a crash between them does no harm.
#include "ledger/first_state.h"

#include "ledger/testing/test_chain.h"
#include "ledger/testing/test_store.h"
#include "ledger/verify/verify.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

/// Contracts, and more accounts than a batch has.
chain::Genesis large_genesis() {
    chain::Genesis genesis = make_genesis();
    for (uint64_t i = 0; i < 10'000; ++i) genesis.alloc[plain_address(i)].balance = U256(i);
    genesis.alloc[plain_address(7)].code = {0x60};
    Hash32 one;
    one.bytes[31] = 1;
    genesis.alloc[plain_address(8)].storage[one] = one;
    return genesis;
}

TEST(FirstState, IsSound) {
    const chain::Genesis genesis = large_genesis();
    env::MemoryStore store;
    ASSERT_TRUE(Ledger::create(store, genesis));
    const VerifyReport report = verify(LedgerView(store.snapshot()), genesis, {});
    EXPECT_EQ(report.problems, std::vector<std::string>{});
}

TEST(FirstState, ACrashAtAnyWriteLeavesAStoreThatBeginsAgain) {
    const chain::Genesis before = large_genesis();
    const chain::Genesis corrected = make_genesis();
    env::MemoryStore wanted;
    ASSERT_TRUE(Ledger::create(wanted, corrected));
    uint64_t writes = 0;
    for (;; ++writes) {
        env::MemoryStore store;
        CrashingStore crashing(store, writes);
        ASSERT_TRUE(Ledger::create(crashing, before));
        if (!crashing.crashed()) break;
        EXPECT_EQ(Ledger::open(store, before).error().code, errc::no_ledger);
        ASSERT_TRUE(Ledger::create(store, corrected));
        EXPECT_EQ(difference(contents(store), contents(wanted)), "") << writes << " writes";
    }
    EXPECT_GE(writes, 4U) << "three batches of accounts, and what makes a ledger";
}

TEST(FirstState, ALedgerOpensWithoutItsAccounts) {
    TestChain chain;
    const chain::Genesis rest = chain::without_accounts(chain.genesis());
    const auto ledger = Ledger::open(*chain.store, rest);
    ASSERT_TRUE(ledger) << describe(ledger.error());
    const VerifyReport report = verify(chain.reader(), rest, {});
    EXPECT_EQ(report.problems, std::vector<std::string>{});

    chain::Genesis other = chain.genesis();
    other.alloc.begin()->second.nonce = 1;
    EXPECT_EQ(Ledger::open(*chain.store, chain::without_accounts(other)).error().code,
              errc::wrong_genesis);
}

}  // namespace
}  // namespace holdfast::ledger
