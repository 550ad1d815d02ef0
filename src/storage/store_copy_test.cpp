// A store in pieces, and the new store built from them.
#include "storage/store_copy.h"

#include <iostream>

#include <gtest/gtest.h>
#include <sys/resource.h>

#include "storage/buffered_store.h"
#include "storage/rocks_store.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage {
namespace {

using env::Batch;
using env::Column;

Bytes bytes(std::string_view text) {
    return to_bytes(text);
}

std::vector<std::pair<Bytes, Bytes>> all_of(const env::StateView& view, Column column) {
    std::vector<std::pair<Bytes, Bytes>> found;
    view.scan(column, {}, [&](ByteView key, ByteView value) {
        found.emplace_back(to_bytes(key), to_bytes(value));
        return true;
    });
    return found;
}

class StoreCopyTest : public testing::Test {
  protected:
    void SetUp() override {
        auto made = open_rocks_store(folder.path() / "from", {.create = true});
        ASSERT_TRUE(made) << describe(made.error());
        // As in a node: some data is in tables, some in the log, and some only in memory.
        from = buffer_store(std::move(*made), 1 << 20);
        fill(0, 500);
        from->flush();
        fill(400, 900);
    }
    void fill(int first, int end) {
        Batch batch;
        for (int i = first; i < end; ++i) {
            const Bytes key = bytes(std::to_string(i * 7919));
            batch.push_back({Column::accounts, key, Bytes(static_cast<size_t>(i % 300), 7)});
            batch.push_back({Column::undo, key, bytes("old")});
            if (i % 3 == 0) batch.push_back({Column::undo, key, std::nullopt});
        }
        batch.push_back({Column::meta, {}, bytes("a key of no bytes")});
        from->write(batch);
    }
    Status copy(const env::StateView& view, size_t piece_bytes, uint64_t table_bytes = 1 << 20) {
        auto copy = StoreCopy::begin(folder.path() / "to", table_bytes);
        if (!copy) return std::unexpected(copy.error());
        Bytes cursor;
        do {
            const Bytes piece = read_records(view, cursor, piece_bytes);
            if (auto added = (*copy)->add(piece); !added) return added;
        } while (!cursor.empty());
        return (*copy)->finish();
    }

    test::TemporaryFolder folder;
    std::unique_ptr<env::StateStore> from;
};

TEST_F(StoreCopyTest, HoldsWhatWasThereAtThatMoment) {
    for (const size_t piece_bytes : {size_t{1}, size_t{1000}, size_t{1} << 20}) {
        const auto view = from->snapshot();
        std::vector<std::vector<std::pair<Bytes, Bytes>>> wanted;
        for (size_t i = 0; i < env::column_count; ++i)
            wanted.push_back(all_of(*view, static_cast<Column>(i)));
        ASSERT_GT(wanted[static_cast<size_t>(Column::accounts)].size(), 500U);
        // Later writes are not in the copy.
        from->write(
            {{Column::accounts, bytes("late"), bytes("x")}, {Column::meta, {}, std::nullopt}});
        const Status copied = copy(*view, piece_bytes);
        ASSERT_TRUE(copied) << describe(copied.error());
        ASSERT_TRUE(sync_tree(folder.path() / "to"));
        {
            auto to = open_rocks_store(folder.path() / "to", {});
            ASSERT_TRUE(to) << describe(to.error());
            for (size_t i = 0; i < env::column_count; ++i)
                EXPECT_EQ(all_of(**to, static_cast<Column>(i)), wanted[i]) << i;
            // The copy is an ordinary store.
            (*to)->write({{Column::meta, bytes("new"), bytes("1")}});
            (*to)->flush();
        }
        auto again = open_rocks_store(folder.path() / "to", {.read_only = true});
        ASSERT_TRUE(again) << describe(again.error());
        EXPECT_EQ((*again)->get(Column::meta, bytes("new")), bytes("1"));
        again->reset();
        std::filesystem::remove_all(folder.path() / "to");
    }
}

TEST_F(StoreCopyTest, OfManyTablesOpensFewAtATime) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    // Each record fills a block, so each gets its own table.
    constexpr uint8_t tables = 200;
    for (uint8_t i = 0; i < tables; ++i) from->write({{Column::slots, {i}, Bytes(5000, i)}});
    const auto copy_with_few_files = [this] {
        constexpr rlim_t files = 128;
        const rlimit limit{.rlim_cur = files, .rlim_max = files};
        ::setrlimit(RLIMIT_NOFILE, &limit);
        const Status copied = copy(*from, 1 << 20, 1);
        if (!copied) std::cerr << describe(copied.error());
        std::_Exit(copied ? 0 : 1);
    };
    EXPECT_EXIT(copy_with_few_files(), testing::ExitedWithCode(0), "");
}

TEST_F(StoreCopyTest, RefusesWhatIsNoPieceOrOutOfOrder) {
    Bytes cursor;
    const Bytes first = read_records(*from, cursor, 1000);
    const Bytes second = read_records(*from, cursor, 1000);
    ASSERT_FALSE(cursor.empty());
    auto copy = StoreCopy::begin(folder.path() / "to");
    ASSERT_TRUE(copy) << describe(copy.error());
    EXPECT_EQ((*copy)->add(bytes("nonsense")).error().code, errc::bad_copy);
    ASSERT_TRUE((*copy)->add(second));
    EXPECT_EQ((*copy)->add(first).error().code, errc::bad_copy);
    EXPECT_EQ((*copy)->add(ByteView(second).first(20)).error().code, errc::bad_copy);
}

TEST_F(StoreCopyTest, AMadeUpCursorNamesAPlace) {
    Bytes beyond = {static_cast<uint8_t>(env::column_count), 1};
    EXPECT_TRUE(read_records(*from, beyond, 1000).empty());
    EXPECT_TRUE(beyond.empty());
}

TEST_F(StoreCopyTest, ReportsWhatACopyWillTake) {
    EXPECT_GT(store_bytes(folder.path() / "from", UINT64_MAX), 0U);
    EXPECT_LE(store_bytes(folder.path() / "from", 0),
              store_bytes(folder.path() / "from", UINT64_MAX));
}

}  // namespace
}  // namespace holdfast::storage
