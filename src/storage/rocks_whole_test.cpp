// The store returns all data or an error: for a damaged block in a scan, a log that lost its end
// before the next one, and causes of a failed start. The tests prepare stores with RocksDB itself,
// which can see and control what the store hides.
#include <fstream>

#include <gtest/gtest.h>
#include <rocksdb/db.h>

#include "storage/damage_marker.h"
#include "storage/disk_space.h"
#include "storage/rocks_open.h"
#include "storage/rocks_store.h"
#include "storage/store_errors.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage::whole {
namespace {

namespace fs = std::filesystem;
using env::Column;
using test::TemporaryFolder;

constexpr uint64_t keys_total = 400;
constexpr size_t value_bytes = 4000;

Result<std::unique_ptr<env::StateStore>> open(const fs::path& state, bool create = false,
                                              bool read_only = false) {
    return open_rocks_store(state, {.cache_bytes = 4 << 20,
                                    .write_buffer_bytes = 1 << 20,
                                    .read_only = read_only,
                                    .create = create});
}

Bytes key_of(uint64_t number) {
    return {static_cast<uint8_t>(number >> 8), static_cast<uint8_t>(number)};
}
uint64_t number_of(ByteView key) {
    return uint64_t{key[0]} << 8 | key[1];
}

/// Differs for each key, so that no value can be taken for another one's.
Bytes value_of(uint64_t number) {
    Bytes value(value_bytes, static_cast<uint8_t>(number));
    std::ranges::copy(key_of(number), value.begin());
    return value;
}

/// Returns the keys, and checks their values.
std::vector<uint64_t> scan(const env::StateView& view) {
    std::vector<uint64_t> found;
    view.scan(Column::accounts, {}, [&](ByteView key, ByteView value) {
        const uint64_t number = number_of(key);
        EXPECT_TRUE(std::ranges::equal(value, value_of(number))) << "the value of " << number;
        found.push_back(number);
        return true;
    });
    return found;
}
std::vector<uint64_t> numbers(uint64_t from, uint64_t to) {
    std::vector<uint64_t> all;
    for (uint64_t i = from; i < to; ++i) all.push_back(i);
    return all;
}

/// The store's folder as RocksDB sees it.
class Raw {
  public:
    Raw(const fs::path& state, const rocksdb::Options& options) {
        std::vector<std::string> names;
        EXPECT_TRUE(rocksdb::DB::ListColumnFamilies(options, state.native(), &names).ok());
        std::vector<rocksdb::ColumnFamilyDescriptor> columns;
        for (const auto& name : names) columns.emplace_back(name, options);
        auto opened = open_database(options, state, columns);
        CHECK(opened.status.ok(), "the store is RocksDB's");
        db_ = std::move(opened.database);
        columns_ = opened.handles;
    }
    ~Raw() {
        for (auto* column : columns_) db_->DestroyColumnFamilyHandle(column);
    }
    Raw(const Raw&) = delete;
    Raw& operator=(const Raw&) = delete;

    [[nodiscard]] rocksdb::DB& db() const { return *db_; }
    /// `meta` is RocksDB's "default".
    [[nodiscard]] rocksdb::ColumnFamilyHandle* column(std::string_view name) const {
        return *std::ranges::find(columns_, name, &rocksdb::ColumnFamilyHandle::GetName);
    }

  private:
    std::unique_ptr<rocksdb::DB> db_;
    std::vector<rocksdb::ColumnFamilyHandle*> columns_;
};

/// Creates a store with its accounts in several tables of one level. Returns the second table.
fs::path make_several_tables(const fs::path& state) {
    {
        const auto store = open(state, true);
        CHECK(store, "a store can be made");
        for (uint64_t i = 0; i < keys_total; ++i)
            (*store)->write({{Column::accounts, key_of(i), value_of(i)}});
    }
    rocksdb::Options options;
    options.compression = rocksdb::kNoCompression;
    options.target_file_size_base = 200'000;
    const Raw raw(state, options);
    rocksdb::CompactRangeOptions all;
    all.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
    EXPECT_TRUE(raw.db().CompactRange(all, raw.column("accounts"), nullptr, nullptr).ok());
    std::vector<rocksdb::LiveFileMetaData> files;
    raw.db().GetLiveFilesMetaData(&files);
    std::erase_if(files, [](const auto& file) { return file.column_family_name != "accounts"; });
    std::ranges::sort(files, {}, &rocksdb::LiveFileMetaData::smallestkey);
    CHECK(files.size() > 3 && files[1].level > 0, "the accounts are in several tables");
    return state / fs::path(files[1].name).filename();
}

void corrupt_first_block(const fs::path& table) {
    std::fstream file(table, std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(1000);
    file.write("rot!", 4);
    CHECK(file.good(), "the table can be changed");
}

TEST(RocksWholeDeathTest, ARottenTableAmongOthersIsNotLeftOutOfAScan) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    const TemporaryFolder folder;
    const auto state = folder.path() / "state";
    const auto table = make_several_tables(state);
    EXPECT_EQ(scan(**open(state)), numbers(0, keys_total));
    corrupt_first_block(table);
    for (const bool read_only : {false, true})
        EXPECT_EXIT(scan(**open(state, false, read_only)), testing::ExitedWithCode(70),
                    "Corruption.*--rejoin");
}

// The style "fast" forks, so the child marks the folder of this process.
TEST(RocksWholeDeathTest, AStoreIsMarkedOnlyForDamageAndOnlyIfItIsOpenForWriting) {
    GTEST_FLAG_SET(death_test_style, "fast");
    const TemporaryFolder folder;
    const auto fails = [&](const rocksdb::Status& status, bool is_read_only = false) {
        EXPECT_EXIT(store_failed("read from", folder.path(), status, is_read_only),
                    testing::ExitedWithCode(70), "");
        return is_marked_damaged(folder.path());
    };
    const auto damage = rocksdb::Status::Corruption("block checksum mismatch");
    EXPECT_FALSE(fails(rocksdb::Status::NoSpace()));
    EXPECT_FALSE(fails(rocksdb::Status::IOError("While pread", errno_text(EIO))));
    EXPECT_FALSE(fails(rocksdb::Status::Corruption("Can't access 1.sst", errno_text(EIO))));
    EXPECT_FALSE(fails(damage, true));
    EXPECT_TRUE(fails(damage));
    EXPECT_EQ(marked_damage(folder.path()), damage.ToString());
}

TEST(RocksWhole, ADamagedStoreIsMarkedWhenItIsOpenedForWriting) {
    const TemporaryFolder folder;
    const auto state = folder.path() / "state";
    fs::remove(make_several_tables(state));
    EXPECT_EQ(open(state, false, true).error().code, errc::damaged);
    EXPECT_FALSE(is_marked_damaged(state));
    EXPECT_EQ(open(state).error().code, errc::damaged);
    EXPECT_TRUE(is_marked_damaged(state));
}

TEST(RocksWholeDeathTest, NorWhereARangeWasDeleted) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    const TemporaryFolder folder;
    const auto state = folder.path() / "state";
    const auto table = make_several_tables(state);
    (*open(state))->erase_range(Column::accounts, key_of(2), key_of(5));
    std::vector<uint64_t> left = numbers(5, keys_total);
    left.insert(left.begin(), {0, 1});
    // The deletion is first in the log, and in a table after the store was reopened.
    EXPECT_EQ(scan(**open(state, false, true)), left);
    EXPECT_EQ(scan(**open(state)), left);
    EXPECT_EQ(scan(**open(state)), left);
    EXPECT_EQ(scan(*(*open(state))->snapshot()), left);
    corrupt_first_block(table);
    EXPECT_EXIT(scan(**open(state)), testing::ExitedWithCode(70), "Corruption.*--rejoin");
}

TEST(RocksWhole, AScanSeesWhatIsDeletedInItsOwnLife) {
    const TemporaryFolder folder;
    const auto store = open(folder.path() / "state", true).value();
    for (uint64_t i = 0; i < 10; ++i) store->write({{Column::accounts, key_of(i), value_of(i)}});
    EXPECT_EQ(scan(*store), numbers(0, 10));
    const auto before = store->snapshot();
    store->erase_range(Column::accounts, key_of(0), key_of(7));
    store->write({{Column::accounts, key_of(6), value_of(6)}});
    EXPECT_EQ(scan(*store), numbers(6, 10));
    EXPECT_EQ(scan(*before), numbers(0, 10));
}

std::vector<fs::path> logs_in(const fs::path& state) {
    std::vector<fs::path> logs;
    for (const auto& entry : fs::directory_iterator(state))
        if (entry.path().extension() == ".log" && entry.file_size() > 0)
            logs.push_back(entry.path());
    std::ranges::sort(logs);
    return logs;
}

/// One batch for two columns: the head, and an account.
void write_block(const Raw& raw, uint64_t number) {
    const auto slice = [](const Bytes& bytes) {
        return rocksdb::Slice(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    };
    rocksdb::WriteBatch batch;
    const Bytes key = key_of(number);
    const Bytes value = value_of(number);
    EXPECT_TRUE(batch.Put(raw.column("default"), "head", slice(key)).ok());
    EXPECT_TRUE(batch.Put(raw.column("accounts"), slice(key), slice(value)).ok());
    EXPECT_TRUE(raw.db().Write({}, &batch).ok());
}

constexpr size_t all_lost = SIZE_MAX;

/// Creates two logs in `cut`, as a power failure may leave them before the older one is synced: it
/// lacks `lost` whole batches at its end, or is empty. Returns the last batch in it.
uint64_t truncate_older_log(const fs::path& state, const fs::path& cut, size_t lost) {
    CHECK(open(state, true), "a store can be made");
    rocksdb::Options options;
    options.write_buffer_size = 100'000;
    options.max_write_buffer_number = 10;
    const Raw raw(state, options);
    write_block(raw, 1);
    const fs::path older = logs_in(state).back();
    EXPECT_TRUE(raw.db().PauseBackgroundWork().ok());
    std::vector<uintmax_t> ends{0, fs::file_size(older)};
    uint64_t number = 1;
    while (logs_in(state).back() == older) {
        write_block(raw, ++number);
        ends.push_back(fs::file_size(older));
    }
    for (int i = 0; i < 3; ++i) write_block(raw, ++number);
    fs::copy(state, cut, fs::copy_options::recursive);
    EXPECT_TRUE(raw.db().ContinueBackgroundWork().ok());
    // The last size is in `ends` twice, since the newest batch went to the newer log.
    const size_t last = lost == all_lost ? 0 : ends.size() - 2 - lost;
    fs::resize_file(cut / older.filename(), ends[last]);
    return last;
}

TEST(RocksWhole, ALogThatLostItsEndBetweenTwoRecordsIsTheLastOne) {
    for (const size_t lost : {size_t{0}, size_t{1}, size_t{5}, all_lost}) {
        SCOPED_TRACE(lost);
        const TemporaryFolder folder;
        const fs::path cut = folder.path() / "cut";
        uint64_t last = truncate_older_log(folder.path() / "state", cut, lost);
        if (lost == 0) last += 4;  // nothing is missing: the newer log counts too
        for (const bool read_only : {true, false, false}) {
            const auto store = open(cut, false, read_only);
            ASSERT_TRUE(store) << describe(store.error());
            EXPECT_EQ((*store)->get(Column::meta, view_of("head")),
                      last == 0 ? std::nullopt : std::optional(key_of(last)));
            EXPECT_EQ(scan(**store), numbers(1, last + 1));
        }
    }
}

TEST(RocksWhole, AFailedStartNamesItsCauseWhateverTheFolderIsCalled) {
    const TemporaryFolder folder;
    const fs::path state = folder.path() / "blockchain";
    ASSERT_TRUE(open(state, true));
    fs::remove(state / "LOCK");
    fs::create_directory(state / "LOCK");
    const auto store = open(state);
    ASSERT_FALSE(store);
    EXPECT_EQ(store.error().code, errc::cannot_read);
    EXPECT_NE(store.error().detail.find("Is a directory"), std::string::npos)
        << store.error().detail;
}

TEST(DiskSpace, IsRequestedAndNotKept) {
    const TemporaryFolder folder;
    EXPECT_TRUE(check_free_space(folder.path(), 1 << 20));
    const auto refused = check_free_space(folder.path(), uint64_t{1} << 60);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::no_space);
    EXPECT_NE(refused.error().detail.find("no space left"), std::string::npos);
    EXPECT_NE(refused.error().detail.find("make room"), std::string::npos);
    EXPECT_TRUE(fs::is_empty(folder.path()));
    EXPECT_TRUE(check_free_space(folder.path() / "missing", 1)) << "opening it reports the cause";
}

}  // namespace
}  // namespace holdfast::storage::whole
