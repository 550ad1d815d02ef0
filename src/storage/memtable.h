// RocksDB's usual skip list of the newest writes, with fewer and cheaper comparisons of keys.
//
// Optimization: the keys of a batch ascend, but RocksDB searches each from the top of the list. Its
// comparison takes two virtual calls and counts itself. With assertions, as in Debian 12, that
// doubles the time of a write.
#pragma once

#include <rocksdb/options.h>

namespace holdfast::storage {

/// Only for columns with the default order of keys.
void set_memtable(rocksdb::Options& options);

}  // namespace holdfast::storage
