// What an error of RocksDB means for the operator, and what to do about it.
#pragma once

#include <string>

#include <rocksdb/status.h>

#include "base/result.h"

namespace holdfast::storage {

/// For a running store: ends the process. If the store is damaged, this first marks it
/// (storage/damage_marker.h), unless it was opened only for reading.
[[noreturn]] void store_failed(std::string_view step, const std::string& path,
                               const rocksdb::Status& status, bool is_read_only = false);

/// For Error::repair. Empty unless the cause is an error of the system that has a repair.
std::string_view repair_of_status(const rocksdb::Status& status);

/// For a store that did not open, with a code of storage::errc.
Error open_error(const std::string& path, const rocksdb::Status& status);

}  // namespace holdfast::storage
