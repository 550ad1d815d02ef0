// Puts back blocks that were pruned, or were never here.
#include "ledger/history/pruning.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using keys::BlockPart;

class EarlierBlocksTest : public ::testing::Test {
  protected:
    void SetUp() override {
        for (uint64_t nonce = 0; nonce < 12; ++nonce)
            chain.execute({make_transaction({.nonce = nonce, .to = plain_address(nonce)})});
    }
    std::map<Height, BlockRecords> read(Height from, Height upto) {
        const LedgerView reader = chain.reader();
        const auto part = [&](BlockPart one, Height height) {
            return reader.view().get(env::Column::blocks, keys::block_part(one, height)).value();
        };
        std::map<Height, BlockRecords> blocks;
        for (Height height = from; height <= upto; ++height)
            blocks[height] = {.header = part(BlockPart::header, height),
                              .body = part(BlockPart::body, height),
                              .receipts = part(BlockPart::receipts, height)};
        return blocks;
    }
    bool put(const std::map<Height, BlockRecords>& blocks) {
        auto checked = check_earlier_blocks(chain.reader(), blocks);
        return checked && put_earlier_blocks(*chain.store, std::move(*checked));
    }
    TestChain chain;
};

TEST_F(EarlierBlocksTest, AreWhatWentBefore) {
    const auto lower = read(Height(1), Height(5)), upper = read(Height(6), Height(9));
    const Hash32 first = chain.reader().block(Height(2))->transactions.at(0)->hash;
    chain.ledger().prune(Height(10));
    EXPECT_FALSE(put(lower)) << "there would be a gap";
    ASSERT_TRUE(put(upper));
    EXPECT_EQ(chain.reader().lowest_block(), Height(6));
    EXPECT_FALSE(chain.reader().place_of(first));
    ASSERT_TRUE(put(lower));
    EXPECT_EQ(chain.reader().lowest_block(), Height{}) << "genesis as well";
    EXPECT_EQ(chain.reader().place_of(first)->height, Height(2));
    EXPECT_EQ(read(Height(1), Height(5)).at(Height(3)).body, lower.at(Height(3)).body);
    chain.expect_sound();
    EXPECT_FALSE(put(lower)) << "nothing is lacking";
}

TEST_F(EarlierBlocksTest, GoAgainLikeAllOthers) {
    const auto blocks = read(Height(1), Height(9));
    chain.ledger().prune(Height(10));
    ASSERT_TRUE(put(blocks));
    chain.ledger().prune(Height(10));
    EXPECT_EQ(chain.reader().lowest_block(), Height(10));
    const Bytes body = keys::block_part(BlockPart::body, Height(4));
    EXPECT_FALSE(chain.store->get(env::Column::blocks, body)) << "its room is free again";
    chain.expect_sound();
}

TEST_F(EarlierBlocksTest, AreNotWrittenWhereTheLedgerBeginsMeanwhile) {
    const auto blocks = read(Height(1), Height(5));
    chain.ledger().prune(Height(6));
    auto checked = check_earlier_blocks(chain.reader(), blocks);
    ASSERT_TRUE(checked);
    chain.ledger().prune(Height(8));
    EXPECT_FALSE(put_earlier_blocks(*chain.store, std::move(*checked)));
    EXPECT_EQ(chain.reader().lowest_block(), Height(8));
}

TEST_F(EarlierBlocksTest, ComeToWhoeverBeganWithASnapshot) {
    chain.certify_all();
    TestChain comer;
    ASSERT_TRUE(take_snapshot(comer.ledger(), chain));
    EXPECT_EQ(comer.reader().lowest_block(), Height(13));
    auto checked = check_earlier_blocks(comer.reader(), read(Height(1), Height(12)));
    ASSERT_TRUE(checked) << checked.error().detail;
    ASSERT_TRUE(put_earlier_blocks(*comer.store, std::move(*checked)));
    EXPECT_EQ(comer.reader().lowest_block(), Height{});
    EXPECT_EQ(comer.reader().receipts(Height(7)), chain.reader().receipts(Height(7)));
    comer.expect_sound();
    comer.execute({make_transaction({.nonce = 12, .to = plain_address(1)})});
    comer.expect_sound();
}

TEST_F(EarlierBlocksTest, AreHeldAgainstTheBlockAbove) {
    const auto good = read(Height(3), Height(5));
    chain.ledger().prune(Height(6));
    const auto refuses = [&](const std::function<void(std::map<Height, BlockRecords>&)>& change) {
        auto blocks = good;
        change(blocks);
        const auto checked = check_earlier_blocks(chain.reader(), blocks);
        return !checked && checked.error().code == errc::bad_earlier_blocks;
    };
    constexpr size_t first_sender = 4;
    EXPECT_TRUE(refuses([](auto& blocks) { blocks.at(Height(4)).body.back() ^= 1; }));
    EXPECT_TRUE(refuses([](auto& blocks) { blocks.at(Height(4)).body[first_sender] ^= 1; }));
    EXPECT_TRUE(refuses([](auto& blocks) { blocks.at(Height(3)).receipts.back() ^= 1; }));
    EXPECT_TRUE(refuses([](auto& blocks) { blocks.at(Height(5)).header[0] ^= 1; }));
    EXPECT_TRUE(refuses([](auto& blocks) { blocks.at(Height(5)) = blocks.at(Height(4)); }));
    for (const Height height : {Height(3), Height(5)})
        EXPECT_TRUE(refuses([height](auto& blocks) {
            Bytes& record = blocks.at(height).header;
            chain::Header other = decode_header_record(record)->header;
            other.beneficiary = plain_address(99);
            record = encode_header_record(chain::header_hash(other), other);
        })) << "sound, and not the ledger's";
    EXPECT_TRUE(refuses([](auto& blocks) { blocks.erase(Height(4)); }));
    EXPECT_TRUE(refuses([](auto& blocks) { blocks.clear(); }));
    EXPECT_FALSE(refuses([](auto& /*blocks*/) {}));
}

}  // namespace
}  // namespace holdfast::ledger
