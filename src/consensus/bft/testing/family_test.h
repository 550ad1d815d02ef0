// How tests create these engines, and print their messages.
#pragma once

#include "consensus/testing/cluster.h"

namespace holdfast::bft {

/// Options: epoch (blocks), unfinal (blocks), journal (bytes), kept (bytes of candidates), payload
/// (bytes), cautious (a bit for each node that skips no slow leaders, as with stakes). A machine
/// with a number above 100 is a twin: it has the id and key of the node whose number is 100 less.
consensus::Family family();
/// The key that the node votes with.
crypto::NodeKey key_of(NodeId id);

}  // namespace holdfast::bft
