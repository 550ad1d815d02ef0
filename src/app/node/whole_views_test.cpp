// What readers see between any two writes of a snapshot's installation, and after a crash there.
#include "app/node/whole_views.h"

#include <set>

#include <gtest/gtest.h>

#include "ledger/snapshot/snapshot.h"
#include "ledger/testing/test_chain.h"
#include "ledger/testing/test_store.h"

namespace holdfast::app {
namespace {

using ledger::testing::CrashingStore;
using ledger::testing::TestChain;

TEST(ViewsOfTheStore, ShowTheOldLedgerOrTheNewOne) {
    TestChain source, target;
    const auto head_of_whole_view = [&](const env::StateStore& store) {
        const ledger::LedgerView reader(store.snapshot());
        EXPECT_FALSE(ledger::is_installing(reader.view()));
        EXPECT_TRUE(ledger::verify(reader, target.genesis(), {}).problems.empty());
        return reader.head();
    };
    auto below = std::make_unique<CrashingStore>(*target.store, UINT64_MAX);
    auto& before_write = below->before_write;
    const auto store = keep_views_whole(std::move(below));
    const auto opened = ledger::Ledger::open(*store, target.genesis()).value();
    std::set<Height> meanwhile, after_crash;
    before_write = [&] {
        if (!ledger::is_installing(*store)) return;
        meanwhile.insert(head_of_whole_view(*store));
        const auto disk = env::copy_of(*store);
        after_crash.insert(head_of_whole_view(
            *keep_views_whole(std::make_unique<CrashingStore>(*disk, UINT64_MAX))));
    };
    for (const Height head : {Height(3), Height(6)}) {
        while (source.reader().head() < head) source.execute({});
        ASSERT_TRUE(take_snapshot(*opened, source));
        EXPECT_EQ(head_of_whole_view(*store), head);
    }
    EXPECT_EQ(meanwhile, (std::set{Height(0), Height(3)}));
    EXPECT_EQ(after_crash, (std::set{Height(3), Height(6)}));
}

}  // namespace
}  // namespace holdfast::app
