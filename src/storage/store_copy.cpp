// Records arrive in the order of their keys, so they are written straight to tables, which an empty
// store then takes over: nothing is written twice, and no log or merge needs space of its own.
#include "storage/store_copy.h"

#include <array>

#include <fmt/format.h>
#include <rocksdb/db.h>
#include <rocksdb/sst_file_writer.h>

#include "base/codec.h"
#include "env/limits.h"
#include "storage/disk_space.h"
#include "storage/files.h"
#include "storage/posix.h"
#include "storage/rocks_open.h"
#include "storage/rocks_store.h"
#include "storage/store_errors.h"
#include "storage/table_layout.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;
using env::Column;

/// The bytes of a column and two lengths.
constexpr size_t record_overhead_bytes = 9;
constexpr size_t key_bytes_max = 1 << 16;
constexpr size_t value_bytes_max = env::stored_bytes_max;
/// The memory for an empty store and the few writes after the copy.
constexpr RocksOptions small{.cache_bytes = 8 << 20, .write_buffer_bytes = 4 << 20};
/// Otherwise, RocksDB keeps every imported table open, and there may be thousands.
constexpr int open_tables_max = 32;

Status status_at(const fs::path& path, const rocksdb::Status& status) {
    if (status.ok()) return {};
    return fail(status.IsNoSpace() ? errc::no_space : errc::cannot_write,
                fmt::format("{}: {}", path.native(), status.ToString()), repair_of_status(status));
}

Error error_from_errno(const fs::path& path, std::string_view step) {
    const bool full = errno == ENOSPC || errno == EDQUOT;
    return {.code = full ? errc::no_space : errc::cannot_write,
            .detail = fmt::format("{}: {}: {}", path.native(), step, errno_text()),
            .repair = repair_of_errno()};
}

/// The same as for the store's own tables.
rocksdb::Options table_options() {
    rocksdb::Options options;
    set_table_layout(options, nullptr);
    return options;
}

class TableCopy final : public StoreCopy {
  public:
    TableCopy(fs::path folder, fs::path tables, uint64_t table_bytes)
        : folder_(std::move(folder)),
          tables_(std::move(tables)),
          table_bytes_(table_bytes),
          options_(table_options()) {}

    Status add(ByteView piece) override {
        ByteReader in(piece);
        while (in.left() > 0) {
            const size_t column = in.u8();
            const ByteView key = in.bytes(key_bytes_max);
            const ByteView value = in.bytes(value_bytes_max);
            if (in.failed()) return fail(errc::bad_copy, describe(in.finish().error()));
            if (column >= env::column_count || column < column_)
                return fail(errc::bad_copy, fmt::format("column {} after {}", column, column_));
            TRY(add(column, key, value));
        }
        return {};
    }

    Status finish() override {
        TRY(end_table());
        rocksdb::Options options;
        options.max_open_files = open_tables_max;
        options.max_file_opening_threads = 1;
        std::vector<std::string> names;
        TRY(status_at(folder_, rocksdb::DB::ListColumnFamilies(options, folder_.native(), &names)));
        // In the order of their creation, which is that of `Column`.
        std::vector<rocksdb::ColumnFamilyDescriptor> columns;
        columns.reserve(names.size());
        for (const std::string& name : names)
            columns.emplace_back(name, rocksdb::ColumnFamilyOptions());
        const auto [opening, database, handles] = open_database(options, folder_, columns);
        TRY(status_at(folder_, opening));
        rocksdb::Status status;
        for (size_t column = 0; status.ok() && column < handles.size(); ++column)
            status = take_in(*database, *handles[column], files_.at(column));
        for (auto* handle : handles) database->DestroyColumnFamilyHandle(handle);
        const auto closed = database->Close();
        TRY(status_at(folder_, status.ok() ? closed : status));
        std::error_code ignored;
        fs::remove_all(tables_, ignored);
        return {};
    }

    [[nodiscard]] uint64_t bytes() const override {
        return bytes_ + (table_ ? table_->FileSize() : 0);
    }

  private:
    Status add(size_t column, ByteView key, ByteView value) {
        if (table_ && (column != column_ || table_->FileSize() >= table_bytes_)) TRY(end_table());
        column_ = column;
        if (!table_) {
            auto& files = files_[column];
            files.push_back((tables_ / fmt::format("{}-{}.sst", column, files.size())).native());
            table_ = std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(), options_);
            TRY(status_at(files.back(), table_->Open(files.back())));
        }
        const auto put = table_->Put(slice(key), slice(value));
        if (put.IsInvalidArgument()) return fail(errc::bad_copy, put.ToString());
        return put.ok() ? Status() : status_at(files_[column].back(), put);
    }

    Status end_table() {
        if (!table_) return {};
        const auto finished = table_->Finish();
        bytes_ += table_->FileSize();
        table_.reset();
        return status_at(files_[column_].back(), finished);
    }

    static rocksdb::Status take_in(rocksdb::DB& database, rocksdb::ColumnFamilyHandle& column,
                                   const std::vector<std::string>& files) {
        if (files.empty()) return rocksdb::Status::OK();
        rocksdb::IngestExternalFileOptions options;
        options.move_files = true;
        return database.IngestExternalFile(&column, files, options);
    }

    fs::path folder_, tables_;
    uint64_t table_bytes_;
    rocksdb::Options options_;
    std::array<std::vector<std::string>, env::column_count> files_;
    std::unique_ptr<rocksdb::SstFileWriter> table_;
    size_t column_ = 0;
    uint64_t bytes_ = 0;
};

}  // namespace

Bytes read_records(const env::StateView& view, Bytes& cursor, size_t bytes_max) {
    ByteWriter out(bytes_max + bytes_max / 8);
    size_t column = cursor.empty() ? 0 : cursor.front();
    Bytes from = cursor.empty() ? Bytes{} : to_bytes(ByteView(cursor).subspan(1));
    cursor.clear();
    for (; column < env::column_count && cursor.empty(); ++column, from.clear()) {
        view.scan(static_cast<Column>(column), from, [&](ByteView key, ByteView value) {
            const size_t size = record_overhead_bytes + key.size() + value.size();
            if (out.size() > 0 && out.size() + size > bytes_max) {
                cursor.push_back(static_cast<uint8_t>(column));
                append(cursor, key);
                return false;
            }
            out.u8(static_cast<uint8_t>(column));
            out.bytes(key);
            out.bytes(value);
            return true;
        });
    }
    return out.take();
}

Result<std::unique_ptr<StoreCopy>> StoreCopy::begin(const fs::path& folder, uint64_t table_bytes) {
    const fs::path tables = folder / "tables";
    std::error_code error;
    fs::create_directories(tables, error);
    if (error) {
        errno = error.value();
        return std::unexpected(error_from_errno(folder, "make the folder"));
    }
    RocksOptions options = small;
    options.create = true;
    // Creates an empty store for the tables, and closes it at once.
    TRY(open_rocks_store(folder, options));
    return std::make_unique<TableCopy>(folder, tables, table_bytes);
}

uint64_t store_bytes(const fs::path& folder, uint64_t log_bytes_max) {
    uint64_t tables = 0;
    uint64_t logs = 0;
    std::error_code ignored;
    // Files appear and disappear meanwhile.
    for (const auto& entry : fs::directory_iterator(folder, ignored)) {
        const auto size = entry.file_size(ignored);
        if (ignored) continue;
        if (entry.path().extension() == ".sst") tables += size;
        if (entry.path().extension() == ".log") logs += size;
    }
    return tables + std::min(logs, log_bytes_max);
}

Status sync_tree(const fs::path& folder) {
    std::error_code error;
    for (const auto& entry : fs::recursive_directory_iterator(folder, error)) {
        // A folder's own sync makes the names in it durable.
        const FileHandle file(::open(entry.path().c_str(), O_RDONLY | O_CLOEXEC));
        if (!file || ::fsync(file.fd()) != 0)
            return std::unexpected(error_from_errno(entry.path(), "sync"));
    }
    if (error) {
        errno = error.value();
        return std::unexpected(error_from_errno(folder, "read the folder"));
    }
    if (!sync_folders_up(folder))
        return std::unexpected(error_from_errno(folder, "sync it or a folder above it"));
    return {};
}

}  // namespace holdfast::storage
