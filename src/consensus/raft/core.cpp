// The start of an engine, its inputs, the output of a step, and its only timer.
#include "consensus/raft/core.h"

#include "base/check.h"
#include "base/overload.h"
#include "base/sometimes.h"
#include "consensus/raft/raft.h"

namespace holdfast::raft {

Core::Core(const Config& config, const consensus::Base& base, RestoredState restored,
           consensus::ThisNode self)
    : config_(config),
      self_(std::move(self)),
      log_(std::move(restored.log)),
      hard_state_(restored.hard_state),
      out_(self_, restored.last, base.applied, config.unsynced_bytes_max) {
    CHECK(config.payload_bytes_max <= entry_bytes_max, "a payload must fit into an entry");
    // Without a checkpoint the store is at genesis, which may be far before the log's start.
    delivered_ = decoded<Checkpoint>(base.checkpoint).value_or(Checkpoint{}).index;
    commit_ = std::max(log_.start().index, delivered_);
    // Execute the block that decided on a membership even before there is a leader: without it,
    // this node would not know which members it needs to elect one.
    commit_ = std::max(commit_, log_.known_committed());
    if (restored.log_was_reset) start_changed_ = log_.start();
    // There is no other voter to wait for.
    const Configuration& configuration = log_.configuration();
    if (configuration.voters.size() == 1 && !configuration.joint()) self_.election_at = self_.now;
}

void Core::begin(consensus::Effects& out) {
    deliver();
    flush(out);
}

void Core::step(Instant now, consensus::Input input, consensus::Effects& out) {
    self_.now = std::max(self_.now, now);
    std::visit(Overload{
                   [&](const consensus::Tick&) { on_tick(); },
                   [&](const consensus::Received& in) { on_received(in.from, in.bytes); },
                   [&](const consensus::Durable& in) { on_durable(in.token); },
                   [&](const consensus::PayloadReady& in) { on_payload(in); },
                   [&](const consensus::Synced& in) { on_synced(in); },
                   [&](const consensus::MembersChanged& in) { learn_members(in.members); },
                   [&](const consensus::Read& in) { reads_.begin(in.id); },
                   [&](const consensus::Admin& in) { on_admin(in); },
                   [&](const consensus::Neighbours& in) { self_.note_neighbours(in.reachable); },
                   [&](const consensus::TimingChanged& in) { consensus::tune(config_, self_, in); },
                   consensus::IgnoredInputs{},
               },
               input);
    pump();
    self_.note_progress(hard_state_.term.value, out_.delivered);
    flush(out);
}

void Core::on_tick() {
    out_.armed_at.reset();
    if (reads_.expire()) HF_SOMETIMES("raft.read_expired");
    if (delivered_ < log_.start().index) deliver();
    if (self_.leads()) {
        if (self_.now >= beat_at_) beat();
        return;
    }
    if (self_.now < self_.election_at) return;
    if (may_campaign()) {
        become_poller();
    } else {
        self_.leader = NodeId{};
        self_.restart_election_timer();
    }
}

void Core::on_received(NodeId from, const Buffer& bytes) {
    if (from == self_.id || from == NodeId{}) return;
    if (out_.is_stuck() && !self_.leads()) return;
    const auto message = decode(*bytes);
    if (!message) return;
    if (const auto* ahead = std::get_if<AheadNotice>(&message->body)) return on_ahead(from, *ahead);
    if (!accept_term(from, *message)) return;
    const Header& theirs = message->header;
    std::visit(Overload{
                   [&](const VoteRequest& m) { on_vote_request(from, theirs, m); },
                   [&](const VoteReply& m) { on_vote_reply(from, theirs, m); },
                   [&](const Append& m) { on_append(from, m); },
                   [&](const AppendReply& m) { on_append_reply(from, theirs, m); },
                   [&](const CatchUpNotice& m) { on_behind(from, m); },
                   [&](const TimeoutNow&) { on_timeout_now(from); },
                   [&](const Declined&) { hand_over_.on_declined(transfer_, from); },
                   [&](const ReadRequest& m) { reads_.on_request(from, m); },
                   [&](const ReadReply& m) {
                       if (!reads_.on_reply(from, m)) HF_SOMETIMES("raft.read_refused");
                   },
                   [&](const AheadNotice&) {},  // handled above
               },
               message->body);
}

// True if the message is of the present term, or a request that is answered in any term.
bool Core::accept_term(NodeId from, const Message& message) {
    const Term theirs = message.header.term;
    const auto* vote = std::get_if<VoteRequest>(&message.body);
    if (theirs == hard_state_.term) return true;
    if (theirs < hard_state_.term) {
        // An old leader learns from the answer's term that its own is over. [Raft §5.1]
        if (const auto* append = std::get_if<Append>(&message.body)) {
            send(from, AppendReply{.index = append->previous.index, .hint = {}});
        } else if (std::holds_alternative<CatchUpNotice>(message.body)) {
            send(from, AppendReply{});
        }
        return vote != nullptr;
    }
    // While the leader is heard, no other candidate may disturb it, not even by its term. A
    // campaign of that leader itself, after it stepped down, or on its order, is no disturbance.
    // [RaftDiss §4.2.3]
    const bool disturbs =
        vote != nullptr && !vote->transfer && from != self_.leader && self_.has_live_leader();
    if (disturbs) {
        send_ahead(from);
        return false;
    }
    become_follower(theirs, NodeId{});
    return true;
}

void Core::on_durable(consensus::Token token) {
    if (token >= out_.next_token) return;  // nothing of ours
    out_.on_durable(token);
    log_.on_durable(out_.durable);
    if (self_.role == Role::candidate && out_.hard_state_durable()) count_own_vote();
}

void Core::on_payload(const consensus::PayloadReady& ready) {
    // A late answer belongs to an earlier leadership.
    if (out_.payload_request != ready.request_id || !self_.leads()) return;
    CHECK(ready.payload->size() <= entry_bytes_max, "the host answered with too large a payload");
    out_.payload_request.reset();
    append_own(EntryKind::payload, ready.payload, ready.notice_delay);
}

// The ledger now stands where the checkpoint says, by other means than this log. [Raft §7]
void Core::on_synced(const consensus::Synced& synced) {
    learn_members(synced.members);
    auto checkpoint = decoded<Checkpoint>(synced.checkpoint);
    // Only forward: what was delivered is never rolled back, however late a sync reports.
    if (!checkpoint || checkpoint->position != synced.position || checkpoint->index <= delivered_)
        return;
    const bool inside = checkpoint->index >= log_.start().index;
    const bool fits = log_.term_at(checkpoint->index) == checkpoint->term;
    if (inside && !fits && checkpoint->index <= commit_) {
        self_.note =
            "a synced block contradicts the committed log: compare this ledger with its peers";
        return;
    }
    delivered_ = checkpoint->index;
    out_.on_synced(synced.position);
    if (inside && !fits) {
        // What this log holds beyond its end, or in contradiction to the checkpoint, was never
        // committed.
        become_follower(hard_state_.term, self_.leader == self_.id ? NodeId{} : self_.leader);
        log_.reset(*checkpoint, out_.next_token);
        start_changed_ = std::move(*checkpoint);
    }
    commit_ = std::max(commit_, delivered_);
    deliver();
    if (self_.leader != NodeId{} && self_.leader != self_.id)
        send(self_.leader, AppendReply{.index = log_.last_index().next(), .hint = log_.last()});
}

void Core::send(NodeId to, const Body& body) {
    out_.sends.push_back({to, encode(header(), body)});
}

void Core::send_after_persist(NodeId to, const Body& body) {
    out_.sends_after.push_back({to, encode(header(), body)});
}

void Core::flush(consensus::Effects& out) {
    const Instant deadline =
        self_.leads() ? notice_.deadline(self_.now, beat_at_) : self_.election_at;
    out_.begin_flush(std::min(deadline, reads_.deadline().value_or(deadline)), out);
    if (out_.writes_hard_state() || start_changed_ || first_appended_) {
        Record record;
        if (out_.writes_hard_state()) record.hard_state = hard_state_;
        record.start = std::move(start_changed_);
        if (first_appended_) {
            record.first = *first_appended_;
            for (Index i = *first_appended_; i <= log_.last_index(); ++i)
                record.entries.push_back(log_.at(i));
        }
        out_.persist(encode(record), out);
    }
    out_.end_flush(out);
    start_changed_.reset();
    first_appended_.reset();
}

consensus::EngineStatus Core::status() const {
    const Configuration& configuration = log_.configuration();
    const bool has_seat = configuration.seats(self_.id, self_.identity);
    const Seat* outgoing = configuration.find_outgoing(self_.id);
    consensus::EngineStatus status = self_.status(
        has_seat,
        !configuration.joint() || (outgoing != nullptr && matches_seat(*outgoing, self_.identity)));
    status.view = hard_state_.term.value;
    status.final = std::max(log_.position_at(commit_), out_.delivered);
    status.last = std::max(log_.last_position(), out_.delivered);
    status.members_epoch = configuration.epoch;
    if (status.note.empty() && self_.leads()) status.note = succession().note();
    if (status.note.empty() && delivered_ < log_.start().index)
        status.note = "the ledger's store is older than the journal: syncing blocks from peers";
    hand_over_.describe(status, transfer_, out_, succession());
    return status;
}

std::vector<NodeId> Core::counted() const {
    const Configuration& now = log_.configuration();
    std::vector<NodeId> ids;
    for (const Seat& seat : now.voters) ids.push_back(seat.id);
    for (const Seat& seat : now.outgoing)
        if (now.find(seat.id) == nullptr) ids.push_back(seat.id);
    return ids;
}

consensus::Probe Core::probe() const {
    const Configuration& configuration = log_.configuration();
    consensus::Probe probe{
        {"role", static_cast<uint64_t>(self_.role)},
        {"term", hard_state_.term.value},
        {"vote", hard_state_.vote.value},
        {"leader", self_.leader.value},
        {"incarnation", self_.identity.incarnation},
        {"rejoined", self_.identity.rejoined ? 1 : 0},
        {"start", log_.start().index.value},
        {"last", log_.last_index().value},
        {"last_term", log_.last().term.value},
        {"commit", commit_.value},
        {"delivered", delivered_.value},
        {"durable", log_.durable_index().value},
        {"epoch", configuration.epoch},
        {"configuration_index", log_.configuration_index().value},
        {"voters", configuration.voters.size()},
        {"outgoing", configuration.outgoing.size()},
        {"reads", reads_.size()},
        {"synced", out_.durable.value},
    };
    // For a leader, four numbers for each peer, in this order.
    for (const auto& [id, peer] : peers_) {
        if (!peer.has_responded) continue;
        probe.emplace_back("peer", id.value);
        probe.emplace_back("peer_incarnation", peer.identity.incarnation);
        probe.emplace_back("peer_rejoined", peer.identity.rejoined ? 1 : 0);
        probe.emplace_back("peer_match", peer.match.value);
    }
    return probe;
}

// Starts an engine: combines the ledger's store and the journal into one log.

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out) {
    const Checkpoint applied = checkpoint_of(base);
    consensus::ThisNode self(config.self, config.incarnation, health, base.members);
    RestoredState restored{.hard_state = {}, .log = Log(applied), .log_was_reset = true};
    self.read_journal(
        records, health, restored, [&] { return restore_state(applied, records); }, decode_record);
    self.start(config.seed, config.election_timeout, now);
    auto core = std::make_unique<Core>(config, base, std::move(restored), std::move(self));
    core->begin(out);
    return core;
}

}  // namespace holdfast::raft
