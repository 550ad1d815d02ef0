// How tests create Raft engines, and print their messages.
#pragma once

#include "consensus/testing/cluster.h"

namespace holdfast::raft {

/// Options: nameless (1: incarnations stay unknown), seed, window, in_flight, append_bytes,
/// retained and unsynced (bytes).
consensus::Family family();

}  // namespace holdfast::raft
