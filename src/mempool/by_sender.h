// The whole pool, grouped by sender, for display.
#pragma once

#include "mempool/mempool.h"

namespace holdfast::mempool {

/// All senders with pooled transactions, in the order of their addresses.
using BySender = std::vector<Mempool::SenderQueue>;
BySender by_sender(const Mempool& pool);

}  // namespace holdfast::mempool
