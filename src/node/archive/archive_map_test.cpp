// Who keeps which piece is the same for everybody, in whatever order he came to know of it.
#include "node/archive/archive_map.h"

#include "ledger/testing/archive_chain.h"

namespace holdfast::node {
namespace {

std::vector<NodeId> keepers_after(const ledger::testing::ArchiveChain& chain, ArchiveMap& map) {
    EXPECT_TRUE(map.follow(chain.reader()));
    return map.ranges().at(0).keepers;
}

TEST(ArchiveMapTest, WhatIsReportedAgainMovesNoPiece) {
    ledger::testing::ArchiveChain chain;
    const archive::Manifest manifest{.number = 0,
                                     .from = Height(1),
                                     .upto = Height(2),
                                     .bytes = 100,
                                     .needed = 2,
                                     .pieces = std::vector<Hash32>(5)};
    for (int blocks = 0; blocks < 3; ++blocks) chain.execute({});
    ASSERT_TRUE(chain.call(0, ledger::encode_place_pieces()));
    ASSERT_TRUE(chain.seal({.number = 0,
                            .from = manifest.from,
                            .upto = manifest.upto,
                            .manifest = archive::name_of(manifest)},
                           {1, 2, 3}));
    ArchiveMap early(*chain.store);
    keepers_after(chain, early);
    ASSERT_TRUE(early.learn(manifest));
    for (const uint64_t leaving : {2U, 4U}) {
        ASSERT_TRUE(chain.call(leaving, ledger::encode_set_capacity(NodeId(leaving), 0)));
        ASSERT_TRUE(chain.call(0, ledger::encode_place_pieces()));
        const auto before = keepers_after(chain, early);
        ASSERT_TRUE(early.learn(manifest));
        EXPECT_EQ(keepers_after(chain, early), before);
        ArchiveMap late(*chain.store);
        EXPECT_EQ(keepers_after(chain, late), before);
    }
}

}  // namespace
}  // namespace holdfast::node
