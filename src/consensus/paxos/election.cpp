// Leader election. Safety needs no leader: any number of proposers may compete, and none is
// trusted. A stable one makes progress. [PMS §2.4] [PML §4.2]
// Polls, quorum contact and stickiness work only together. A poll keeps a node that is cut off from
// raising ballots. Stickiness keeps others from voting for it. A leader that a quorum no longer
// answers steps down, so that no node sticks to it.
#include "base/sometimes.h"
#include "consensus/paxos/core.h"

namespace holdfast::paxos {

// Every node with a seat in an open slot. A node that is about to lose its seat may be the only one
// left that can complete the change.
bool Core::may_campaign() const {
    return std::max(round_seen_, hard_state_.ballot.round) + 1 < ordinal_max && seated();
}

void Core::become_follower(NodeId leader) {
    if (self_.leads()) {
        out_.cancel_payload_request();
        reads_.refuse_all("leadership was lost");
        transfer_.reset();
        last_accept_.reset();
        self_.restart_election_timer();
    }
    peers_.clear();
    promises_.clear();
    recovered_.clear();
    self_.role = Role::follower;
    self_.leader = leader;
}

void Core::become_poller() {
    become_follower(NodeId{});
    self_.campaign(Role::poller);
    // The set may change while the answers are in flight: the answers of these voters count.
    polled_ = now_in_force().voters;
    polls_ = consensus::VoteTally(polled_.size());
    for (const Seat& seat : polled_)
        if (seat.id != self_.id) send(seat.id, Poll{.chosen = slots_.chosen()});
    count_poll(self_.id, self_.identity, true);
}

// Phase 1a, once for all slots that are not known to be chosen. [PMMC §2.4]
void Core::become_candidate(bool transfer) {
    become_follower(NodeId{});
    self_.campaign(Role::candidate);
    // Above everything promised or seen, and written down before it is sent: so no ballot is ever
    // used twice, whatever crashes. [PMS §2.5]
    hard_state_.ballot = {.round = std::max(round_seen_, hard_state_.ballot.round) + 1,
                          .proposer = self_.id,
                          .incarnation = self_.identity.incarnation};
    round_seen_ = hard_state_.ballot.round;
    out_.hard_state_changed = true;
    round_ = 0;
    next_slot_ = slots_.chosen().next();
    changed_at_ = recovered_upto_ = Slot{};
    refresh_peers();
    for (auto& [id, peer] : peers_) request_promise(id, peer, transfer);
}

void Core::become_leader() {
    self_.lead();
    beat_at_ = self_.now + config_.heartbeat;
    // The ledger may have decided on other members while promises were in flight.
    refresh_peers();
    reads_.lead();
    // All peers learn at once which node leads.
    for (auto& [id, peer] : peers_)
        if (peer.send_mode == SendMode::stream) send_empty_accept(id, peer, true);
}

void Core::count_poll(NodeId from, const SenderId& identity, bool granted) {
    for (size_t i = 0; i < polled_.size(); ++i)
        if (polled_[i].id == from && matches_seat(polled_[i], identity)) polls_.record(i, granted);
    const consensus::Outcome outcome = polls_.outcome();
    if (outcome == consensus::Outcome::lost) become_follower(NodeId{});
    if (outcome == consensus::Outcome::won) become_candidate(false);
}

void Core::on_poll(NodeId from, const Poll& poll) {
    // A node that hears a leader supports no other candidate. And a candidate that lacks slots that
    // are forgotten here must catch up before it leads.
    const bool loyal = self_.has_live_leader() && from != self_.leader;
    if (loyal) HF_SOMETIMES("paxos.poll_refused_by_stickiness");
    const Checkpoint& start = slots_.start();
    send(from, PollReply{.granted = !loyal && poll.chosen >= start.slot,
                         .start = start.slot,
                         .start_position = start.position});
    send_decided(from, poll.chosen);
}

void Core::on_poll_reply(NodeId from, const Header& header, const PollReply& reply) {
    if (reply.start > slots_.chosen()) out_.catch_up(reply.start_position, from);
    if (self_.role != Role::poller) return;
    count_poll(from, header.identity, reply.granted);
}

void Core::on_campaign(NodeId from) {
    if (from != self_.leader || self_.leads() || !may_campaign()) return;
    become_candidate(true);
}

// A leader that a quorum has not answered for a whole timeout steps down. Others may have elected
// another one, and nodes that still hear this one would stick to it in vain.
void Core::check_quorum_contact() {
    const auto last_seen = [](const Peer& peer) { return peer.last_seen; };
    const auto contact = reached<Instant>(now_in_force(), self_.now, last_seen, self_.leader_since);
    if (contact + self_.election_timeout > self_.now) return;
    HF_SOMETIMES("paxos.no_quorum_stepped_down");
    become_follower(NodeId{});
}

}  // namespace holdfast::paxos
