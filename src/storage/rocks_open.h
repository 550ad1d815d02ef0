// Opens a database with any version of RocksDB: 9.11 added smart pointers, and 11 has only those.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <rocksdb/db.h>
#include <rocksdb/version.h>

#include "base/bytes.h"

namespace holdfast::storage {

struct OpenedDatabase {
    rocksdb::Status status;
    std::unique_ptr<rocksdb::DB> database;
    std::vector<rocksdb::ColumnFamilyHandle*> handles;  ///< to be destroyed before the database
};

inline OpenedDatabase open_database(const rocksdb::DBOptions& options, const std::string& folder,
                                    const std::vector<rocksdb::ColumnFamilyDescriptor>& columns,
                                    bool is_read_only = false) {
    OpenedDatabase opened;
#if ROCKSDB_MAJOR * 100 + ROCKSDB_MINOR >= 911
    std::unique_ptr<rocksdb::DB> found;
#else
    rocksdb::DB* found = nullptr;
#endif
    opened.status =
        is_read_only
            ? rocksdb::DB::OpenForReadOnly(options, folder, columns, &opened.handles, &found)
            : rocksdb::DB::Open(options, folder, columns, &opened.handles, &found);
    opened.database = std::unique_ptr<rocksdb::DB>(std::exchange(found, nullptr));
    return opened;
}

inline rocksdb::Slice slice(ByteView bytes) {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

}  // namespace holdfast::storage
