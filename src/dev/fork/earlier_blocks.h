// Requests about blocks before the fork, which the other network answers.
#pragma once

#include "api/methods/rpc.h"
#include "dev/fork/forked_store.h"

namespace holdfast::dev::fork {

/// Puts itself before the methods that name a block or a transaction: those in `methods`, and those
/// of each node. `store` must outlive the server, and may start to stand on another network at any
/// time.
void add_earlier_blocks(api::OwnMethods& methods, const ForkedStore& store);

}  // namespace holdfast::dev::fork
