// What Raft and Paxos share of their state, as consensus/digest.h describes.
#include "consensus/digest.h"

#include "consensus/crash_faults/outbox.h"

namespace holdfast::consensus {

// `boot` only names requests for reads, and `random` only draws how long a time-out takes.
void ThisNode::digest(ByteWriter& out) const {
    out(id, identity, desired.epoch, static_cast<uint8_t>(role), leader,
        is_recent(leader_last_seen, now));
    out(is_recent(leads() ? leader_since : election_at, now));
}

void Outbox::digest(Digest& digest) const {
    digest.out(
        writes_until(next_token), writes_until(hard_state_token), hard_state_changed, delivered,
        payload_request.has_value(),
        digest.may_catch_up && catch_up_again_at && is_recent(*catch_up_again_at, self->now));
}

}  // namespace holdfast::consensus
