// Phase 2, the proposer's side: windows of values in flight, counting acceptances, and requesting
// the next payload. [PMMC §2.3, §4] [PML §4.2]
#include "base/check.h"
#include "base/sometimes.h"
#include "consensus/paxos/core.h"

namespace holdfast::paxos {

// What a leader does after every input. Each call may enable the next.
void Core::pump() {
    if (!self_.leads()) return;
    advance_chosen();
    watch_disks();
    // Earlier accepted values go first: a payload made for their place would come too late.
    if (!recovered_.empty()) out_.cancel_payload_request();
    recover();
    drive_membership();
    leave_if_removed();
    if (!self_.leads()) return;
    drive_transfer();
    serve_reads();
    for (auto& [id, peer] : peers_) replicate(id, peer);
    send_chosen();
    request_payload();
}

Value Core::own_value(Kind kind, Buffer data) const {
    const Configuration& configuration = slots_.configuration_at(next_slot_);
    return {.kind = kind,
            .origin = {.proposer = self_.id,
                       .epoch = configuration.epoch,
                       .view = hard_state_.ballot.round},
            .data = std::move(data)};
}

// Not further ahead than alpha: the voters of a slot follow from what is chosen alpha slots before.
// [PMS §3] [PMMC §2.1] And not before a quorum of these voters has promised.
bool Core::may_propose() const {
    return next_slot_ <= slots_.chosen() + config_.alpha && promised_by_quorum(next_slot_);
}

// The leader's own acceptor accepts like any other, and counts once that is on disk.
void Core::propose(Value value, Duration notice_delay) {
    if (value.kind == Kind::configuration) changed_at_ = next_slot_;
    slots_.accept(next_slot_, hard_state_.ballot, std::move(value), out_.next_token);
    accepted_.push_back(next_slot_);
    notice_.on_proposed(next_slot_, notice_delay);
    hand_over_.on_proposed(next_slot_.value, out_);
    ++next_slot_;
}

// A value is chosen when a majority of the slot's voters has accepted it in this ballot. [PMS §2.2]
// [PMMC §2.3]
void Core::advance_chosen() {
    const Slot before = slots_.chosen();
    while (slots_.chosen().next() < next_slot_) {
        const Slot slot = slots_.chosen().next();
        const std::vector<Seat>& voters = slots_.configuration_at(slot).voters;
        const auto accepted = std::ranges::count_if(voters, [&](const Seat& seat) {
            if (self_.sits_in(seat)) return slots_.find(slot)->token <= out_.durable;
            const Peer* peer = peer_in(seat, peers_);
            return peer != nullptr && peer->has(slot);
        });
        if (static_cast<size_t>(accepted) < consensus::majority(voters.size())) break;
        choose();
    }
    if (slots_.chosen() == before) return;
    notice_.on_committed(before, self_.now);
    deliver();
}

// Optimization: pipelining. Slots are independent, so values follow each other without waiting for
// answers, up to the window. [PMS §3] [PML §4.2]
void Core::replicate(NodeId id, Peer& peer) {
    if (peer.send_mode == SendMode::requesting) {
        if (peer.requested == Slot{}) request_promise(id, peer, false);
        return;
    }
    while (peer.send_mode == SendMode::stream && peer.next < next_slot_ &&
           peer.in_flight.size() < config_.messages_in_flight_max)
        send_accept(id, peer);
}

// Sends the next values for the peer, within limits. Chosen values are sent like any other: to
// propose them in a higher ballot changes nothing.
void Core::send_accept(NodeId id, Peer& peer) {
    if (peer.next <= slots_.start().slot) {
        peer.send_mode = SendMode::behind;
        HF_SOMETIMES("paxos.peer_behind");
        return send_behind(id);
    }
    Accept accept{.first = peer.next,
                  .chosen = slots_.chosen(),
                  .round = round_,
                  .wants_reply = true,
                  .values = {}};
    size_t bytes = 0;
    for (Slot slot = peer.next; slot < next_slot_; ++slot) {
        const Slots::Cell* cell = slots_.find(slot);
        CHECK(cell != nullptr, "a leader has proposed every slot, or knows it as chosen");
        const size_t more = value_overhead_bytes + cell->value.data->size();
        if (!accept.values.empty() && bytes + more > config_.message_values_bytes_max) break;
        if (accept.values.size() == message_values_max) break;
        bytes += more;
        accept.values.push_back(cell->value);
    }
    peer.next = peer.next + accept.values.size();
    peer.chosen_sent = slots_.chosen();
    peer.in_flight.push_back(peer.next.previous());
    // Optimization: peers at the same place share one encoded message.
    const bool same = last_accept_ && last_accept_->first == accept.first &&
                      last_accept_->count == accept.values.size() &&
                      last_accept_->chosen == accept.chosen && last_accept_->round == round_;
    if (!same) {
        last_accept_ = {.first = accept.first,
                        .chosen = accept.chosen,
                        .count = accept.values.size(),
                        .round = round_,
                        .bytes = encode({hard_state_.ballot, self_.identity}, std::move(accept))};
    }
    out_.sends.push_back({id, last_accept_->bytes});
}

// Without values: proves that the leader is alive, reports what is chosen, reveals lost messages.
void Core::send_empty_accept(NodeId id, Peer& peer, bool wants_reply) {
    peer.chosen_sent = slots_.chosen();
    send(id, Accept{.first = peer.next,
                    .chosen = slots_.chosen(),
                    .round = round_,
                    .wants_reply = wants_reply,
                    .values = {}});
}

void Core::send_behind(NodeId id) {
    send(id, CatchUpNotice{.upto = out_.delivered, .round = round_});
}

// Heartbeat: repeats whatever a lost message left undone.
void Core::beat() {
    beat_at_ = self_.now + config_.heartbeat;
    check_quorum_contact();
    if (!self_.leads()) return;
    std::erase_if(peers_, [&](const auto& peer) {
        return peer.second.leaving && *peer.second.leaving <= self_.now;
    });
    for (auto& [id, peer] : peers_) {
        if (peer.send_mode == SendMode::requesting) {
            request_promise(id, peer, false);
        } else if (peer.send_mode == SendMode::behind) {
            send_behind(id);
        } else {
            send_empty_accept(id, peer, true);
        }
    }
}

// An idle follower learns what is chosen before the next heartbeat. If the message is lost, the
// next one replaces it, so it needs no answer.
void Core::send_chosen() {
    if (notice_.is_held(self_.now)) return;
    for (auto& [id, peer] : peers_)
        if (peer.send_mode == SendMode::stream && peer.chosen_sent < slots_.chosen())
            send_empty_accept(id, peer, false);
}

void Core::watch_disks() {
    hand_over_.observe(slots_.chosen().value, out_);
    for (auto& [id, peer] : peers_)
        peer.pace.observe(slots_.chosen().value, peer.send_mode == SendMode::stream, self_.now);
}

// Optimization: adaptive batching. The next payload is requested when the last one is on this disk:
// an idle ledger answers at once, a busy one in batches as large as the disk makes them.
// If a quorum of other disks is faster, the request follows the commit.
void Core::request_payload() {
    const Slots::Cell* newest = slots_.find(next_slot_.previous());
    const bool written =
        newest == nullptr || newest->token <= out_.durable || next_slot_ == slots_.chosen().next();
    const bool has_capacity =
        recovered_.empty() && written && may_propose() && delivered_ >= slots_.chosen();
    if (out_.is_backlog_full()) return;
    if (out_.payload_request || transfer_ || !has_capacity) return;
    std::vector<Buffer> ancestors;
    for (Slot slot = delivered_.next(); slot < next_slot_; ++slot) {
        const Slots::Cell* cell = slots_.find(slot);
        if (cell != nullptr && cell->value.kind == Kind::payload)
            ancestors.push_back(cell->value.data);
    }
    out_.request_payload(std::move(ancestors), config_.payload_bytes_max);
}

// The peer, if it answers this proposer's ballot; otherwise null.
Peer* Core::note_response(NodeId from, const Header& header, uint64_t round) {
    if (!proposes()) return nullptr;
    if (header.ballot > hard_state_.ballot) {
        // Preempted: an acceptor has promised a higher ballot. [PMMC §2.4]
        HF_SOMETIMES("paxos.preempted");
        become_follower(NodeId{});
        return nullptr;
    }
    const auto found = peers_.find(from);
    if (header.ballot != hard_state_.ballot || found == peers_.end() || round > round_)
        return nullptr;
    Peer& peer = found->second;
    if (!peer.has_responded || peer.identity != header.identity) {
        // What another incarnation accepted or promised says nothing of this one.
        if (peer.has_responded) peer = Peer{.leaving = peer.leaving};
        peer.has_responded = true;
        peer.identity = header.identity;
    }
    peer.last_seen = self_.now;
    peer.round = std::max(peer.round, round);
    return &peer;
}

void Core::on_accepted(NodeId from, const Header& header, const Accepted& accepted) {
    Peer* peer = note_response(from, header, accepted.round);
    if (peer == nullptr || !self_.leads() || !accepted.granted) return;
    if (peer->send_mode == SendMode::requesting) return;
    const Slot end = next_slot_.previous();
    // Answers may arrive in any order, but what is on the peer's disk never shrinks.
    peer->match = std::max(peer->match, std::min(accepted.durable, end));
    Slot slot = accepted.first;
    for (uint64_t i = 0; i < accepted.count && slot <= end; ++i, ++slot)
        if (slot > peer->match) peer->beyond.insert(slot);
    // Not `match`: that includes what the peer only knows to be chosen, even if its disk hangs.
    if (accepted.count > 0) peer->pace.on_written(slot.value - 1);
    while (peer->beyond.contains(peer->match.next())) ++peer->match;
    std::erase_if(peer->beyond, [&](Slot one) { return one <= peer->match; });
    std::erase_if(peer->in_flight, [&](Slot last) { return peer->has(last); });
    const bool back =
        peer->send_mode == SendMode::behind && accepted.reached >= slots_.start().slot;
    const bool lost = peer->send_mode == SendMode::stream && accepted.sent != Slot{} &&
                      accepted.reached < accepted.sent;
    if (!back && !lost) return;
    if (lost) HF_SOMETIMES("paxos.lost_message_noticed");
    if (back) peer->pace.on_written(std::min(accepted.reached, end).value);
    peer->send_mode = SendMode::stream;
    peer->next = std::min(accepted.reached, end).next();
    peer->in_flight.clear();
}

// How voters confirm that this node still leads, for waiting reads
// (consensus/crash_faults/read_queue.h).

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
