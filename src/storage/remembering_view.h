// Remembers the last small reads from a view that never changes.
//
// Optimization: with each block, a node reads the same few settings and slots, most of which do not
// exist. RocksDB needs some microseconds to find that out, since it asks each table.
#pragma once

#include <memory>

#include "env/state_store.h"

namespace holdfast::storage {

std::shared_ptr<const env::StateView> remember_reads(std::shared_ptr<const env::StateView> view);

}  // namespace holdfast::storage
