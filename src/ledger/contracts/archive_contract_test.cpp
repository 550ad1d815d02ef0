// Sealed ranges, and the keepers of their pieces.
#include "ledger/testing/archive_chain.h"

namespace holdfast::ledger::testing {
namespace {

class ArchiveContractTest : public ::testing::Test {
  protected:
    bool call(uint64_t from, const Bytes& data) { return chain_.call(from, data); }
    bool seal(const chain::SealedRange& range, const std::vector<uint64_t>& signers) {
        return chain_.seal(range, signers);
    }
    static chain::SealedRange range(uint64_t number, uint64_t from, uint64_t upto) {
        return {.number = number,
                .from = Height(from),
                .upto = Height(upto),
                .manifest = {{static_cast<uint8_t>(number + 7)}}};
    }
    ArchiveCounts counts() {
        const LedgerView reader = chain_.reader();
        return read_archive_counts(validators_slots(reader));
    }
    std::vector<placement::Keeper> keepers(uint64_t placement) {
        const LedgerView reader = chain_.reader();
        return read_keepers(validators_slots(reader), placement);
    }
    void pass_blocks(int count) {
        for (int i = 0; i < count; ++i) chain_.execute({});
    }
    ArchiveChain chain_;
};

TEST_F(ArchiveContractTest, AQuorumSealsOneRangeAfterTheOther) {
    pass_blocks(20);
    EXPECT_FALSE(seal(range(0, 1, 4), {1, 2})) << "too few";
    EXPECT_FALSE(seal(range(1, 1, 4), {1, 2, 3})) << "not the first";
    EXPECT_FALSE(seal(range(0, 1, 400), {1, 2, 3})) << "of blocks to come";
    ASSERT_TRUE(seal(range(0, 1, 4), {1, 2, 3}));
    EXPECT_FALSE(seal(range(0, 1, 4), {1, 2, 3})) << "twice";
    EXPECT_FALSE(seal(range(1, 4, 9), {1, 2, 3})) << "overlaps";
    EXPECT_FALSE(seal(range(1, 6, 9), {1, 2, 3})) << "leaves one out";
    ASSERT_TRUE(seal(range(1, 5, 9), {3, 4, 5}));
    EXPECT_EQ(counts(), (ArchiveCounts{.ranges = 2, .placements = 1}));
    const LedgerView reader = chain_.reader();
    const ArchivedRange second = read_archived_range(validators_slots(reader), 1);
    EXPECT_EQ(second.range, range(1, 5, 9));
    EXPECT_EQ(second.placement, 1U);
    chain_.expect_sound();
}

TEST_F(ArchiveContractTest, PiecesArePlacedAgainWhenThereIsAReason) {
    ASSERT_TRUE(call(0, encode_place_pieces()));
    EXPECT_EQ(keepers(1).size(), 5U);
    EXPECT_FALSE(call(0, encode_place_pieces()));
    ASSERT_TRUE(call(2, encode_set_capacity(NodeId(2), 0)));
    ASSERT_TRUE(call(3, encode_set_zone(NodeId(3), "north")));
    ASSERT_TRUE(call(0, encode_place_pieces()));
    const auto second = keepers(2);
    EXPECT_EQ(second[0], (placement::Keeper{.id = NodeId(1)}));
    EXPECT_EQ(second[1].weight, 0U);
    EXPECT_NE(second[2].zone, 0U);
    ASSERT_TRUE(seal(range(0, 1, 2), {1, 2, 3}));
    EXPECT_EQ(counts().placements, 2U) << "sealing changes nothing by itself";
}

TEST_F(ArchiveContractTest, WhoIsSilentForLongKeepsNothing) {
    const chain::FaultReport gone{.about = NodeId(4)};
    std::vector<chain::MemberSignature> signatures;
    for (const uint64_t id : {1U, 2U, 3U})
        signatures.push_back(
            chain::sign(gone, member_key(id), NodeId(id), chain_.reader().genesis()));
    ASSERT_TRUE(call(0, encode_report(gone, signatures)));
    ASSERT_TRUE(call(0, encode_place_pieces()));
    EXPECT_EQ(keepers(1).size(), 5U) << "perhaps it comes back";
    pass_blocks(4);
    ASSERT_TRUE(call(0, encode_place_pieces()));
    EXPECT_EQ(keepers(2).size(), 4U);
}

}  // namespace
}  // namespace holdfast::ledger::testing
