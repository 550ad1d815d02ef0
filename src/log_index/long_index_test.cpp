// The index of a ledger that fills several files at the real limits: it finds each block, also
// after restarts, after pruning, and with files that are missing or were cut off.
#include <fstream>

#include <gtest/gtest.h>

#include "ledger/history/block_records.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_chain.h"
#include "ledger/testing/test_code.h"
#include "log_index/log_index.h"
#include "storage/testing/test_support.h"

namespace holdfast::log_index::long_index {
namespace {

namespace keys = ledger::keys;
constexpr uint64_t kinds = 3, step = Limits{}.blocks_at_once;

/// 0: the block is empty. Blocks at the ends of each step have a log, and a few between.
uint64_t kind_of(uint64_t height) {
    return height % step < 2 || height % 509 == 0 ? 1 + Random(height).below(kinds) : 0;
}

/// A ledger of any length, in which each block is one of four real ones. Executing so many blocks
/// would take most of a minute.
class LongLedger final : public env::StateView {
  public:
    LongLedger() {
        real_.execute({});
        for (uint64_t kind = 1; kind <= kinds; ++kind) {
            const Bytes code = ledger::testing::assemble(
                {static_cast<int>(kind), 0, 0, static_cast<evm::Opcode>(0xa1)});
            real_.execute({ledger::testing::send(kind, 0, std::nullopt, code)});
        }
    }
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        if (column == env::Column::blocks) {
            const uint64_t height = keys::read_big_endian(key.subspan(1));
            if (height > head) return std::nullopt;
            return real_.store->get(
                column, keys::block_part(keys::BlockPart{key[0]}, Height(1 + kind_of(height))));
        }
        if (text_of(key) == keys::head) return ledger::encode_head({Height(head), {}});
        if (text_of(key) == keys::lowest_block) return ledger::encode_number(lowest);
        return real_.store->get(column, key);
    }
    void scan(env::Column, ByteView,
              const std::function<bool(ByteView, ByteView)>&) const override {}

    uint64_t head = 0, lowest = 0;

  private:
    ledger::testing::TestChain real_{ledger::testing::genesis_with_contracts()};
};

class LongIndex : public ::testing::Test {
  protected:
    void restart() {
        index.emplace(folder.path(), limits);
        ASSERT_TRUE(index->open(ledger::reader_at_head(blocks)));
    }
    void grow_to(uint64_t head) {
        blocks.head = head;
        while (index->index_next(ledger::reader_at_head(blocks)).value()) {
        }
    }
    /// Searches as eth_getLogs does. Returns how many blocks the index does not cover.
    uint64_t expect_all_is_found() {
        uint64_t unknown = 0;
        for (uint64_t kind = 1; kind <= kinds; ++kind) {
            const api::LogFilter filter{.topics = {{Hash32{U256(kind).to_big_endian()}}}};
            const Address sender = ledger::testing::account_address(kind);
            unknown = 0;
            for (Height from(1); from.value <= blocks.head; ++from) {
                const auto found = index->find(filter, from);
                unknown += found ? 0U : 1U;
                if (!found) continue;
                std::vector<Height> expected;
                for (Height height = from; height <= found->upto; ++height)
                    if (kind_of(height.value) == kind) expected.push_back(height);
                EXPECT_TRUE(found->blocks == expected) << "logs from " << from.value;
                EXPECT_TRUE(index->blocks_of(sender, found->upto).value().blocks == expected);
                from = found->upto;
            }
        }
        EXPECT_EQ(index->count_unknown(Height(1), Height(blocks.head)), unknown);
        return unknown;
    }
    [[nodiscard]] std::vector<std::filesystem::path> files() const {
        std::vector<std::filesystem::path> all(std::filesystem::directory_iterator(folder.path()),
                                               {});
        std::ranges::sort(all);
        return all;
    }

    const storage::test::TemporaryFolder folder;
    LongLedger blocks;
    Limits limits;
    std::optional<LogIndex> index;
};

TEST_F(LongIndex, FindsEveryBlockWhileFilesFill) {
    restart();
    for (const uint64_t head : {blocks_max - 1, blocks_max, blocks_max + step, 2 * blocks_max,
                                2 * blocks_max + 2 * step + 5}) {
        grow_to(head);
        EXPECT_EQ(expect_all_is_found(), head % step);
        if (head == blocks_max) restart();
    }
    EXPECT_EQ(files().size(), 3U);
    const Address sender = ledger::testing::account_address(1);
    uint64_t newest = blocks.head - 5;
    while (kind_of(newest) != 1) --newest;
    EXPECT_EQ(index->blocks_with({sender.bytes[0], sender.bytes[1], sender.bytes[2]}, 5),
              std::vector{Height(newest)});
}

// A step then ends exactly one block behind the last place of a file.
TEST_F(LongIndex, FillsAFileToItsLastPlaceAndNoFurther) {
    limits.blocks_at_once = blocks_max;
    restart();
    grow_to(blocks_max);
    limits.blocks_at_once = 1;
    restart();
    grow_to(blocks_max + 2);
    EXPECT_EQ(expect_all_is_found(), 0U);
}

TEST_F(LongIndex, ClaimsNoBlocksThatWerePrunedBeforeItCame) {
    restart();
    for (uint64_t times = 1; times <= 2; ++times) {
        blocks.lowest = blocks.head + 701;
        grow_to(blocks.lowest - 1 + 2 * step);
        EXPECT_EQ(expect_all_is_found(), 700 * times);
        restart();
        EXPECT_EQ(expect_all_is_found(), 700 * times);
    }
}

TEST_F(LongIndex, ClaimsNoBlocksOfAFileThatIsCutOffOrUnfinished) {
    limits.entries_max = 24;  // more than one step has, and less than two
    restart();
    grow_to(5 * step);
    index.reset();
    const auto all = files();
    std::filesystem::resize_file(all[1], std::filesystem::file_size(all[1]) - sizeof(uint64_t));
    std::filesystem::rename(all[2], all[2].string() + ".1.0.new");
    std::filesystem::resize_file(all[4], 0);
    restart();
    EXPECT_EQ(expect_all_is_found(), 3 * step);
    grow_to(6 * step);
    EXPECT_EQ(expect_all_is_found(), 2 * step);
}

}  // namespace
}  // namespace holdfast::log_index::long_index
