// An index finds every block that a search through all blocks finds: also after it was reopened,
// after damage, and when the ledger restarted from a backup.
#include "log_index/log_index.h"

#include <fstream>

#include "base/random.h"
#include "crypto/hash.h"
#include "ledger/testing/test_code.h"
#include "storage/files.h"
#include "storage/testing/test_support.h"

namespace holdfast::log_index {
namespace {

using ledger::testing::TestChain;
using storage::test::TemporaryFolder;

constexpr auto log_with_two_topics = static_cast<evm::Opcode>(0xa2);
constexpr Limits small{.blocks_at_once = 8, .entries_max = 120};

chain::Genesis with_contracts() {
    chain::Genesis genesis = ledger::testing::make_genesis();
    genesis.rules = chain::newest_rules;
    return genesis;
}
Hash32 topic(uint64_t number) {
    return {U256(number).to_big_endian()};
}

class LogIndexTest : public ::testing::Test {
  protected:
    /// Adds blocks with up to three logs each, from new contracts, with two topics of a small set.
    void grow(uint64_t blocks, uint64_t seed = 1) {
        Random random(seed);
        for (; blocks > 0; --blocks) {
            std::vector<ledger::TransactionPtr> transactions;
            for (uint64_t i = random.below(4); i > 0; --i) {
                const Bytes code = ledger::testing::assemble(
                    {static_cast<int>(random.between(1, 9)), static_cast<int>(random.between(1, 9)),
                     0, 0, log_with_two_topics});
                transactions.push_back(ledger::testing::make_transaction(
                    {.from = 0, .nonce = nonce_++, .data = code, .gas_limit = 200'000}));
            }
            chain_.execute(std::move(transactions));
        }
    }
    std::vector<chain::Receipt> receipts(Height height) {
        return chain_.reader().receipts(height).value();
    }
    std::vector<Height> search_all_blocks(const api::LogFilter& filter, Height from, Height upto) {
        std::vector<Height> found;
        for (Height height = from; height <= upto; ++height)
            for (const chain::Receipt& receipt : receipts(height))
                if (std::ranges::any_of(receipt.logs,
                                        [&](const auto& log) { return filter.matches(log); })) {
                    found.push_back(height);
                    break;
                }
        return found;
    }
    /// Extends the index to the end, and returns the number of steps.
    int follow(LogIndex& index) {
        for (int steps = 0;; ++steps)
            if (!index.index_next(chain_.reader()).value()) return steps;
    }
    void expect_all_is_found(const LogIndex& index, Height upto) {
        for (uint64_t first = 0; first <= 9; ++first)
            for (uint64_t second = 0; second <= 9; ++second) {
                api::LogFilter filter;
                filter.topics.resize(2);
                if (first != 0) filter.topics[0] = {topic(first), topic(first + 1)};
                if (second != 0) filter.topics[1] = {topic(second)};
                if (first + second == 0) continue;
                // Both topics may be in one log, or in two logs of the same block.
                const auto one = search_all_blocks({.topics = {filter.topics[0]}}, Height(3), upto);
                const auto other =
                    search_all_blocks({.topics = {{}, filter.topics[1]}}, Height(3), upto);
                std::vector<Height> expected;
                std::ranges::set_intersection(one, other, std::back_inserter(expected));
                std::vector<Height> found;
                for (Height height(3); height <= upto;) {
                    const auto next = index.find(filter, height);
                    ASSERT_TRUE(next) << height.value;
                    for (const Height block : next->blocks) found.push_back(block);
                    height = next->upto.next();
                }
                EXPECT_EQ(found, expected);
            }
    }
    [[nodiscard]] size_t files() const {
        return static_cast<size_t>(
            std::distance(std::filesystem::directory_iterator(folder_.path()),
                          std::filesystem::directory_iterator()));
    }

    TemporaryFolder folder_;
    TestChain chain_{with_contracts()};
    uint64_t nonce_ = 0;
};

TEST_F(LogIndexTest, FindsWhatLookingAtAllBlocksFinds) {
    LogIndex index(folder_.path(), small);
    ASSERT_TRUE(index.open(chain_.reader()));
    grow(60);
    EXPECT_EQ(follow(index), 7);
    EXPECT_GT(files(), 1U);
    EXPECT_LT(files(), 7U);
    EXPECT_EQ(index.count_unknown(Height(1), Height(60)), 4U);
    EXPECT_FALSE(index.find({.topics = {{topic(1)}}}, Height(57)));
    EXPECT_FALSE(index.find({}, Height(1)));
    expect_all_is_found(index, Height(56));

    LogIndex again(folder_.path(), small);
    ASSERT_TRUE(again.open(chain_.reader()));
    EXPECT_EQ(follow(again), 0);
    expect_all_is_found(again, Height(56));
}

TEST_F(LogIndexTest, AStepEndsWithTheBlockThatFillsAFile) {
    constexpr size_t entries_max = 20, block_entries_max = 13;
    LogIndex index(folder_.path(), {.blocks_at_once = 16, .entries_max = entries_max});
    ASSERT_TRUE(index.open(chain_.reader()));
    grow(40);
    follow(index);
    for (const auto& file : std::filesystem::directory_iterator(folder_.path()))
        EXPECT_LT(Section::open(file).value()->entries().size(), entries_max + block_entries_max);
    const uint64_t unknown = index.count_unknown(Height(1), Height(40));
    EXPECT_LT(unknown, 16U);
    expect_all_is_found(index, Height(40 - unknown));
}

TEST_F(LogIndexTest, AnOpenFileTakesNoMemoryUntilItIsSearched) {
    const auto file = folder_.path() / "large";
    ASSERT_TRUE(Section::write(file, {.entries = std::vector<uint64_t>(1 << 16)}));
    const auto section = Section::open(file).value();
    std::ifstream mappings("/proc/self/smaps");
    std::string word;
    for (const std::string_view wanted : {"/large", "Rss:"})
        while (mappings >> word && !word.ends_with(wanted)) {
        }
    mappings >> word;
    EXPECT_EQ(word, "0");
}

TEST_F(LogIndexTest, KnowsAnAddressFromATopic) {
    LogIndex index(folder_.path(), small);
    ASSERT_TRUE(index.open(chain_.reader()));
    grow(8);
    follow(index);
    for (Height height(1); height <= Height(8); ++height)
        for (const chain::Receipt& receipt : receipts(height))
            for (const chain::Log& log : receipt.logs)
                EXPECT_EQ(index.find({.addresses = {log.address}}, Height(1))->blocks,
                          std::vector{height});
    EXPECT_TRUE(index.find({.addresses = {Address{}}}, Height(1))->blocks.empty());
}

TEST_F(LogIndexTest, WhatIsDamagedIsRebuilt) {
    grow(60);
    LogIndex before(folder_.path(), small);
    ASSERT_TRUE(before.open(chain_.reader()));
    follow(before);
    for (const auto& file : std::filesystem::directory_iterator(folder_.path())) {
        std::fstream bytes(file.path(), std::ios::in | std::ios::out | std::ios::binary);
        bytes.seekp(-1, std::ios::end);
        bytes.put('\x7f');
    }
    LogIndex index(folder_.path(), small);
    ASSERT_TRUE(index.open(chain_.reader()));
    EXPECT_EQ(files(), 0U);
    EXPECT_EQ(follow(index), 7);
    expect_all_is_found(index, Height(56));
}

TEST_F(LogIndexTest, BlocksOfAnotherPastAreNotFound) {
    const auto backup = env::copy_of(*chain_.store);
    grow(30);
    LogIndex before(folder_.path(), small);
    ASSERT_TRUE(before.open(chain_.reader()));
    follow(before);
    chain_.restart_from_copy(backup);
    nonce_ = 0;
    grow(30, 2);
    LogIndex index(folder_.path(), small);
    ASSERT_TRUE(index.open(chain_.reader()));
    EXPECT_EQ(follow(index), 3);
    expect_all_is_found(index, Height(24));
}

class AccountIndexTest : public LogIndexTest {
  protected:
    /// In each block, account 1 pays one of five others. `rare` is paid in the first block only.
    void pay(uint64_t blocks) {
        for (; blocks > 0; --blocks, ++paid_) {
            const Address to = paid_ == 0 ? rare : ledger::testing::plain_address(paid_ % 5);
            chain_.execute({ledger::testing::send(1, paid_, to, {}, 1)});
        }
    }
    /// Down to genesis, and up again.
    std::vector<uint64_t> candidates(const LogIndex& index, const Address& account) {
        ledger::AccountBlocks blocks(&index, account);
        const Height head = chain_.reader().head();
        std::vector<uint64_t> down, up;
        for (Height at = blocks.at_or_below(head); at > Height{}; at = blocks.at_or_below(at - 1))
            down.insert(down.begin(), at.value);
        for (Height at = blocks.at_or_above(Height(1)); at <= head; at = blocks.at_or_above(at + 1))
            up.push_back(at.value);
        EXPECT_EQ(down, up);
        return up;
    }
    /// Gives each file the version of the release before accounts.
    void make_files_old() {
        constexpr size_t head_bytes = 56, first_entry = head_bytes + Hash32::size_bytes;
        for (const auto& file : std::filesystem::directory_iterator(folder_.path())) {
            Bytes bytes = storage::read_file(file.path(), 1 << 20).value();
            bytes[7] = '1';
            Bytes summed = to_bytes(ByteView(bytes).first(head_bytes));
            append(summed, crypto::sha256(ByteView(bytes).subspan(first_entry)).view());
            std::ranges::copy(crypto::sha256(summed).view(), bytes.begin() + head_bytes);
            std::ofstream(file.path(), std::ios::binary) << text_of(bytes);
        }
    }
    using Blocks = std::vector<uint64_t>;
    const Address rare = ledger::testing::account_address(99);
    static constexpr Limits one_step_a_file{.blocks_at_once = 8, .entries_max = 16};
    static constexpr Limits three_steps_a_file{.blocks_at_once = 8, .entries_max = 48};
    uint64_t paid_ = 0;
};

TEST_F(AccountIndexTest, SkipsAllIndexedBlocksThatDoNotConcernTheAccount) {
    pay(42);
    LogIndex index(folder_.path(), three_steps_a_file);
    ASSERT_TRUE(index.open(chain_.reader()));
    follow(index);
    EXPECT_GT(files(), 1U);
    EXPECT_EQ(candidates(index, rare), (Blocks{1, 41, 42}));
    EXPECT_EQ(candidates(index, ledger::testing::plain_address(3)),
              (Blocks{4, 9, 14, 19, 24, 29, 34, 39, 41, 42}));
    EXPECT_EQ(candidates(index, ledger::testing::account_address(1)).size(), 42U);
    EXPECT_EQ(candidates(index, Address{}), (Blocks{41, 42}));
}

TEST_F(AccountIndexTest, FindsOneBlockForEachAccountWithAPrefix) {
    pay(40);
    LogIndex index(folder_.path(), three_steps_a_file);
    ASSERT_TRUE(index.open(chain_.reader()));
    follow(index);
    EXPECT_EQ(index.blocks_with({rare.bytes[0], rare.bytes[1], rare.bytes[2]}, 9),
              std::vector{Height(1)});
    EXPECT_EQ(index.blocks_with({0xaa, 0, 0}, 9),
              (std::vector{Height(40), Height(39), Height(38), Height(37), Height(36)}));
    EXPECT_EQ(index.blocks_with({0xaa, 0, 0}, 2).size(), 2U);
    EXPECT_TRUE(index.blocks_with({0xaa, 0, 1}, 9).empty());
}

TEST_F(AccountIndexTest, RebuildsTheFilesOfAnEarlierReleaseIfTheirBlocksAreHere) {
    pay(24);
    {
        LogIndex before(folder_.path(), one_step_a_file);
        ASSERT_TRUE(before.open(chain_.reader()));
        follow(before);
    }
    make_files_old();
    chain_.certify_all();
    chain_.ledger().prune(Height(4));
    LogIndex index(folder_.path(), three_steps_a_file);
    ASSERT_TRUE(index.open(chain_.reader()));
    EXPECT_EQ(follow(index), 2);
    EXPECT_EQ(index.count_unknown(Height(1), Height(24)), 0U) << "the old logs are still found";
    EXPECT_EQ(candidates(index, Address{}), (Blocks{1, 2, 3, 4, 5, 6, 7, 8}));
}

}  // namespace
}  // namespace holdfast::log_index
