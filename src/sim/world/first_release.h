// What a program of the first release can read. If a message has something newer in it, such a
// program drops the whole message.
#pragma once

#include "base/bytes.h"
#include "chain/genesis/genesis.h"

namespace holdfast::sim {

/// Whether it can read a node's message, as node/shared/messages.h encodes it today.
bool first_release_reads(ByteView message, chain::EngineKind engine);

}  // namespace holdfast::sim
