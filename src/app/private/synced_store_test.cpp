// What a power failure leaves of a private ledger's blocks.
#include "app/private/synced_store.h"

#include <gtest/gtest.h>

#include "ledger/testing/test_chain.h"

namespace holdfast::app {
namespace {

TEST(synced_store, keeps_each_block_with_a_transaction) {
    namespace cast = ledger::testing;
    cast::TestChain source;
    auto memory = std::make_unique<env::MemoryStore>();
    env::MemoryStore& disk = *memory;
    const auto store = sync_transactions(std::move(memory));
    ASSERT_TRUE(ledger::Ledger::create(*store, source.genesis()));
    {
        const auto opened = ledger::Ledger::open(*store, source.genesis()).value();
        const auto payment = cast::make_transaction({.from = 1, .to = cast::plain_address(1)});
        for (const auto& transactions : {std::vector{payment}, {}}) {
            opened->execute(source.payload(transactions));
            source.execute(transactions);
        }
    }
    EXPECT_EQ(ledger::LedgerView(store->snapshot()).head(), Height(2));
    disk.undo_to(0);
    const ledger::LedgerView reader(store->snapshot());
    ASSERT_EQ(reader.head(), Height(1)) << "the empty block has no sync of its own";
    EXPECT_EQ(reader.block(Height(1))->transactions.size(), 1);
}

}  // namespace
}  // namespace holdfast::app
