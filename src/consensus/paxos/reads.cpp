// How voters confirm that this node still leads, for waiting reads
// (consensus/crash_faults/read_queue.h).
#include "consensus/paxos/core.h"

namespace holdfast::paxos {

void Core::begin_read_round() {
    ++round_;
    reads_.begin_round(round_, slots_.chosen_position(),
                       slots_.schedule().at(slots_.chosen().next()).from.value);
    for (auto& [id, peer] : peers_) {
        if (peer.send_mode == SendMode::behind) send_behind(id);
        if (peer.send_mode == SendMode::stream) send_empty_accept(id, peer, true);
    }
}

void Core::serve_reads() {
    // Phase 1 has found everything that was chosen under earlier leaders, and that must be chosen
    // again before it is known.
    if (slots_.chosen() < recovered_upto_ || !promised_by_quorum(slots_.chosen().next())) return;
    // The voters of the first open slot confirm: without them, no other leader can have chosen
    // anything later. If the voters have changed since, the new ones are asked.
    reads_.confirm_by(slots_.schedule().at(slots_.chosen().next()).from.value);
    for (;;) {
        const auto round = [](const Peer& peer) { return peer.round; };
        const auto proven = reached<uint64_t>(now_in_force(), round_, round, 0);
        if (!reads_.serve(proven)) return;
        begin_read_round();
    }
}

}  // namespace holdfast::paxos
