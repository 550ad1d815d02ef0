// The state of an engine as bytes, for trying every schedule (sim/explore). Engines that write the
// same bytes react alike to all inputs, provided that
// - time either stands still or jumps past every deadline, so a time is only recent or old;
// - questions to the host are answered at once, except for NeedPayload;
// - no read waits, no member changes, and no limit of size is reached.
// Numbers that only name things, such as tokens, are left out.
#pragma once

#include "base/codec.h"
#include "consensus/engine.h"

namespace holdfast::consensus {

struct Digest {
    ByteWriter out;
    /// False if the engine never restarts: then what only its journal would get is left out.
    bool may_restart = true;
    /// False if CatchUp is never answered: then it does not matter when it is repeated.
    bool may_catch_up = true;
    /// What has an effect only in later views is left out.
    uint64_t view_max = 0;
};

/// How a point in time is written.
inline bool is_recent(Instant at, Instant now) {
    return at >= now;
}

}  // namespace holdfast::consensus
