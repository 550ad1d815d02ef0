// Blocks into pieces and back.
#include "archive/range.h"

#include <gtest/gtest.h>

#include "crypto/hash.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::archive {
namespace {

using namespace ledger::testing;  // NOLINT(google-build-using-namespace)

class ArchiveRange : public ::testing::Test {
  protected:
    void SetUp() override {
        for (uint64_t nonce = 0; nonce < 30; ++nonce)
            chain.execute({make_transaction({.nonce = nonce, .to = plain_address(nonce)})});
    }
    TestChain chain;
};

TEST_F(ArchiveRange, EndsWithTheBlockThatFillsIt) {
    RangeBuilder builder(0, Height(1), 5000);
    ASSERT_TRUE(builder.add(chain.reader(), Height(2)));
    EXPECT_FALSE(builder.is_full());
    ASSERT_TRUE(builder.add(chain.reader(), Height(30)));
    ASSERT_TRUE(builder.is_full());
    EXPECT_LT(builder.upto(), Height(30));
    EXPECT_EQ(read_range(chain.reader(), Height(1), builder.upto()), builder.bytes());
    RangeBuilder at_once(0, Height(1), 5000);
    ASSERT_TRUE(at_once.add(chain.reader(), Height(30)));
    EXPECT_EQ(at_once.upto(), builder.upto()) << "however it came there";
}

TEST_F(ArchiveRange, HoldsWhatTheStoreHeld) {
    const Bytes bytes = read_range(chain.reader(), Height(4), Height(9)).value();
    const auto blocks = decode_range(bytes).value();
    ASSERT_EQ(blocks.size(), 6U);
    EXPECT_EQ(blocks.begin()->first, Height(4));
    EXPECT_FALSE(decode_range(ByteView(bytes).first(bytes.size() - 1)));
    const ledger::LedgerView reader = chain.reader();
    for (const auto& [height, records] : blocks)
        EXPECT_EQ(records.body, reader.view().get(env::Column::blocks,
                                                  ledger::keys::block_part(
                                                      ledger::keys::BlockPart::body, height)));
    chain.ledger().prune(Height(6));
    EXPECT_FALSE(read_range(chain.reader(), Height(4), Height(9)));
    RangeBuilder late(0, Height(4), 5000);
    EXPECT_FALSE(late.add(chain.reader(), Height(9)));
}

TEST_F(ArchiveRange, IsNamedByItsManifest) {
    const Bytes bytes = read_range(chain.reader(), Height(1), Height(9)).value();
    const EncodedRange one = cut_range(3, Height(1), Height(9), bytes, {.needed = 2, .pieces = 5});
    EXPECT_EQ(decode_manifest(encode(one.manifest)), one.manifest);
    for (size_t i = 0; i < one.pieces.size(); ++i)
        EXPECT_EQ(one.manifest.pieces[i], crypto::sha256(one.pieces[i]));
    Bytes malformed = encode(one.manifest);
    malformed.pop_back();
    EXPECT_FALSE(decode_manifest(malformed));
    // Members with different releases must sign the same.
    EXPECT_EQ(to_hex(name_of(one.manifest).view()),
              "7d12b508fafca14b8f4b24480f9f0717172052b68270f9f3cea99727a3793a43");
}

TEST(ArchiveRangeOfMembers, IsCutAgainAsItWasSealed) {
    TestChain chain(make_genesis(8, 5));
    for (uint64_t nonce = 0; nonce < 9; ++nonce)
        chain.execute({make_transaction({.nonce = nonce, .to = plain_address(nonce)})});
    const ledger::LedgerView reader = chain.reader();
    const auto code = code_for(*reader.members(Height(7)), chain::EngineKind::raft).value();
    const EncodedRange cut =
        cut_range(2, Height(4), Height(7), *read_range(reader, Height(4), Height(7)), code);
    chain::SealedRange sealed{
        .number = 2, .from = Height(4), .upto = Height(7), .manifest = name_of(cut.manifest)};
    const auto again = cut_as_sealed(reader, sealed, Height(9), chain::EngineKind::raft);
    ASSERT_TRUE(again);
    EXPECT_EQ(again->manifest, cut.manifest);
    EXPECT_EQ(again->pieces, cut.pieces);
    sealed.manifest.bytes[0] ^= 1;
    EXPECT_FALSE(cut_as_sealed(reader, sealed, Height(9), chain::EngineKind::raft));
}

}  // namespace
}  // namespace holdfast::archive
