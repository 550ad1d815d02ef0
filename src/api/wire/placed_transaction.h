// An executed transaction, by its block and its index there.
#pragma once

#include <memory>

#include "ledger/ledger.h"

namespace holdfast::api {

using BlockPtr = std::shared_ptr<const ledger::Executed>;

struct IncludedTransaction {
    BlockPtr block;
    size_t index = 0;
};

}  // namespace holdfast::api
