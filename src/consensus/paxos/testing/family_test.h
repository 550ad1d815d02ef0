// How tests create Paxos engines, and print their messages.
#pragma once

#include "consensus/testing/cluster.h"

namespace holdfast::paxos {

/// Options: nameless (1: incarnations stay unknown), seed, alpha, window, message_bytes,
/// record_bytes (of values), retained, unsynced and payload (bytes).
consensus::Family family();

}  // namespace holdfast::paxos
