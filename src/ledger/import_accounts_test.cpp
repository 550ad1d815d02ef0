// A ledger that starts with imported accounts is as valid as one whose genesis lists them.
#include "ledger/first_state.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

ImportedAccount account(uint64_t number) {
    ImportedAccount account{.key = crypto::keccak256(plain_address(number).view()),
                            .nonce = number,
                            .balance = U256(number + 1)};
    if (number % 100 == 0) {
        account.code = {0x60, static_cast<uint8_t>(number / 100)};
        for (uint64_t slot = 0; slot < number / 50; ++slot)
            account.slots.emplace_back(crypto::keccak256(Hash32{U256(slot).to_big_endian()}.view()),
                                       U256(slot));
    }
    return account;
}

/// Genesis with the same accounts in its list.
chain::Genesis listed(uint64_t count) {
    chain::Genesis genesis = make_genesis(0);
    for (uint64_t number = 0; number < count; ++number) {
        chain::GenesisAccount& one = genesis.alloc[plain_address(number)];
        one = {.balance = U256(number + 1), .nonce = number, .code = account(number).code};
        for (uint64_t slot = 1; slot < account(number).slots.size(); ++slot)
            one.storage[{U256(slot).to_big_endian()}] = {U256(slot).to_big_endian()};
    }
    return genesis;
}

TEST(ImportAccounts, GivesTheStateThatAListWouldGive) {
    constexpr uint64_t count = 9'000;
    env::MemoryStore store;
    AccountImport import(store);
    for (uint64_t number = count; number-- > 0;) import.add(account(number));
    const auto imported = import.finish();
    ASSERT_TRUE(imported) << describe(imported.error());
    chain::Genesis genesis = make_genesis(0);
    genesis.imported = *imported;
    ASSERT_TRUE(Ledger::create(store, genesis));
    const auto report = verify(LedgerView(store.snapshot()), genesis, {});
    EXPECT_EQ(report.problems, std::vector<std::string>{});

    env::MemoryStore other;
    ASSERT_TRUE(Ledger::create(other, listed(count)));
    EXPECT_EQ(LedgerView(store.snapshot()).header(Height(0))->state_root,
              LedgerView(other.snapshot()).header(Height(0))->state_root);
    EXPECT_TRUE(Ledger::open(store, genesis));
}

TEST(ImportAccounts, RefusesWhatDoesNotFit) {
    env::MemoryStore store;
    chain::Genesis genesis = make_genesis();
    genesis.imported = {.root = {}, .supply = {}};
    EXPECT_EQ(Ledger::create(store, genesis).error().code, errc::no_import);
    for (const bool twice : {true, false}) {
        AccountImport import(store);
        import.add(account(1));
        import.add(account(twice ? 1 : 2));
        EXPECT_EQ(import.finish().has_value(), !twice);
    }
    AccountImport import(store);
    import.add({.key = crypto::keccak256(account_address(0).view()), .balance = U256(1)});
    genesis.imported = import.finish().value();
    // An account that genesis lists too.
    EXPECT_EQ(Ledger::create(store, genesis).error().code, Errc{"genesis.invalid"});
}

}  // namespace
}  // namespace holdfast::ledger
