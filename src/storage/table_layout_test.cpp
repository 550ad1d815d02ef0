// A look-up reads a few KB from files, however large the tables and their filters are.
#include "storage/table_layout.h"

#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/perf_context.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>

#include "base/codec.h"
#include "base/random.h"
#include "storage/rocks_open.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage {
namespace {

using env::Column;

constexpr size_t key_count = 100'000;

/// Ascending, and evenly distributed like hashes.
Bytes key_at(size_t index) {
    Bytes key(32);
    Random random(index);
    for (auto& byte : key) byte = static_cast<uint8_t>(random.next());
    for (size_t i = 0; i < 3; ++i) key[i] = static_cast<uint8_t>(index >> (16 - 8 * i));
    return key;
}

/// As in earlier releases: an undivided filter. With so many bits for each key, it is as large as
/// that of a million accounts.
void add_table_with_one_filter(const std::filesystem::path& state) {
    rocksdb::Options options;
    rocksdb::BlockBasedTableOptions table;
    table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(100));
    table.format_version = 5;
    options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    const auto file = (state / "one.sst").native();
    rocksdb::SstFileWriter writer(rocksdb::EnvOptions(), options);
    ASSERT_TRUE(writer.Open(file).ok());
    for (size_t i = 0; i < key_count; ++i)
        ASSERT_TRUE(writer.Put(std::string(text_of(key_at(i))), "account").ok());
    ASSERT_TRUE(writer.Finish().ok());

    std::vector<std::string> names;
    ASSERT_TRUE(rocksdb::DB::ListColumnFamilies(options, state.native(), &names).ok());
    std::vector<rocksdb::ColumnFamilyDescriptor> columns;
    columns.reserve(names.size());
    for (const auto& name : names) columns.emplace_back(name, options);
    const auto [status, database, handles] = open_database(options, state, columns);
    ASSERT_TRUE(status.ok());
    auto* accounts = handles.at(static_cast<size_t>(Column::accounts));
    EXPECT_TRUE(database->IngestExternalFile(accounts, {file}, {}).ok());
    for (auto* handle : handles) database->DestroyColumnFamilyHandle(handle);
    EXPECT_TRUE(database->Close().ok());
}

uint64_t bytes_read_by(const env::StateView& view, size_t looks, uint64_t seed) {
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableCount);
    rocksdb::get_perf_context()->Reset();
    Random random(seed);
    for (size_t i = 0; i < looks; ++i)
        EXPECT_TRUE(view.get(Column::accounts, key_at(random.next() % key_count)));
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
    return rocksdb::get_perf_context()->block_read_byte;
}

TEST(TableLayout, FiltersInOnePieceStayInTheCache) {
    const test::TemporaryFolder folder;
    const auto state = folder.path() / "state";
    ASSERT_TRUE(open_rocks_store(state, {.create = true}));
    add_table_with_one_filter(state);
    const auto store = open_rocks_store(state, {});
    ASSERT_TRUE(store);
    bytes_read_by(**store, 100, 1);
    EXPECT_LT(bytes_read_by(**store, 100, 2), 100 * 8192u);
}

TEST(TableLayout, AFirstLookReadsPartsOfFilterAndIndex) {
    const test::TemporaryFolder folder;
    const auto state = folder.path() / "state";
    const auto copy = StoreCopy::begin(state);
    ASSERT_TRUE(copy);
    ByteWriter piece;
    for (size_t i = 0; i < key_count; ++i) {
        piece.u8(static_cast<uint8_t>(Column::accounts));
        piece.bytes(key_at(i));
        piece.bytes({});
    }
    ASSERT_TRUE((*copy)->add(piece.take()));
    ASSERT_TRUE((*copy)->finish());
    const auto store = open_rocks_store(state, {});
    ASSERT_TRUE(store);
    EXPECT_LT(bytes_read_by(**store, 1, 1), 32'768u);
}

}  // namespace
}  // namespace holdfast::storage
