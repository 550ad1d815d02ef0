// Log replication: the leader's windows and commit rule, the follower's append rule, delivery and
// compaction. [Raft §5.3, §5.4, §7] [RaftDiss §10.2]
#include "base/sometimes.h"
#include "consensus/raft/core.h"

namespace holdfast::raft {

// ------------------------------------------------------------------------------ the leader's side

// What a leader does after every input. Each call may enable the next.
void Core::pump() {
    if (!self_.leads()) return;
    advance_commit();
    watch_disks();
    drive_membership();
    leave_if_removed();
    if (!self_.leads()) return;
    drive_transfer();
    serve_reads();
    for (auto& [id, peer] : peers_) replicate(id, peer);
    send_commit();
    request_payload();
}

void Core::append_own(EntryKind kind, Buffer data, Duration notice_delay) {
    const Height before = log_.last_position();
    if (!first_appended_) first_appended_ = log_.last_index().next();
    log_.append({.term = hard_state_.term,
                 .kind = kind,
                 .position = kind == EntryKind::payload ? before.next() : before,
                 .proposer = self_.id,
                 .epoch = log_.configuration().epoch,
                 .data = std::move(data)},
                out_.next_token);
    notice_.on_proposed(log_.last_index(), notice_delay);
    hand_over_.on_proposed(log_.last_index().value, out_);
}

// Optimization: pipelining. Once the logs are known to match, appends follow each other without
// waiting for answers, up to the window. [RaftDiss §10.2.2]
void Core::replicate(NodeId id, Peer& peer) {
    // Ask a new peer at once where its log ends.
    if (!peer.has_responded && peer.send_mode == SendMode::probe && !peer.probing)
        send_append(id, peer);
    while (peer.next <= log_.last_index()) {
        const bool has_capacity = peer.send_mode == SendMode::probe
                                      ? !peer.probing
                                      : peer.in_flight.size() < config_.appends_in_flight_max;
        if (peer.send_mode == SendMode::behind || !has_capacity) return;
        send_append(id, peer);
    }
}

// Sends the next entries for the peer, within limits, or only the commit index if it has all.
void Core::send_append(NodeId id, Peer& peer, bool wants_reply) {
    const Index previous = peer.next.previous();
    if (previous < log_.start().index) {
        peer.send_mode = SendMode::behind;
        HF_SOMETIMES("raft.peer_behind");
        send_behind(id);
        return;
    }
    const bool window_full = peer.send_mode == SendMode::replicate &&
                             peer.in_flight.size() >= config_.appends_in_flight_max;
    Append append{.previous = {*log_.term_at(previous), previous},
                  .commit = commit_,
                  .round = round_,
                  .wants_reply = wants_reply,
                  .entries = {}};
    size_t bytes = 0;
    for (Index i = peer.next; i <= log_.last_index() && !window_full; ++i) {
        const size_t more = entry_overhead_bytes + log_.at(i).data->size();
        if (!append.entries.empty() && bytes + more > config_.append_bytes_max) break;
        if (append.entries.size() == append_entries_max) break;
        bytes += more;
        append.entries.push_back(log_.at(i));
    }
    if (!append.entries.empty()) append.wants_reply = true;
    const Index reaches = previous + append.entries.size();
    peer.commit_sent = std::min(commit_, reaches);
    if (peer.send_mode == SendMode::probe) {
        peer.probing = true;
    } else if (!append.entries.empty()) {
        peer.in_flight.push_back(reaches);
        peer.next = reaches.next();
    }
    // Optimization: peers at the same place share one encoded message.
    const bool same = last_append_ && last_append_->previous == previous &&
                      last_append_->count == append.entries.size() &&
                      last_append_->commit == commit_ && last_append_->round == round_ &&
                      last_append_->wants_reply == append.wants_reply;
    if (!same) {
        const size_t count = append.entries.size();
        const bool needs_reply = append.wants_reply;
        last_append_ = {previous, count,       commit_,
                        round_,   needs_reply, encode(header(), std::move(append))};
    }
    out_.sends.push_back({id, last_append_->bytes});
}

void Core::send_behind(NodeId id) {
    send(id, CatchUpNotice{.upto = out_.delivered, .round = round_});
}

// Heartbeat: proves that the leader is alive, reveals lost appends (the next one does not fit), and
// repeats whatever a lost message left undone. [Raft §5.2]
void Core::beat() {
    beat_at_ = self_.now + config_.heartbeat;
    check_quorum_contact();
    if (!self_.leads()) return;
    std::erase_if(peers_, [&](const auto& peer) {
        return peer.second.leaving && *peer.second.leaving <= self_.now;
    });
    send_to_all();
}

void Core::send_to_all() {
    for (auto& [id, peer] : peers_) {
        if (peer.send_mode == SendMode::behind) {
            send_behind(id);
        } else {
            send_append(id, peer);
        }
    }
}

// An idle follower learns of a commit before the next heartbeat. If the message is lost, the next
// append or heartbeat replaces it, so it needs no answer.
void Core::send_commit() {
    if (notice_.is_held(self_.now)) return;
    for (auto& [id, peer] : peers_) {
        const bool news = peer.commit_sent < std::min(commit_, peer.next.previous());
        if (peer.send_mode == SendMode::replicate && news) send_append(id, peer, false);
    }
}

void Core::advance_commit() {
    const Index agreed = reached<Index>(
        [&](const Seat& seat) {
            // The leader's disk is one of many: it counts once written, like any other.
            if (self_.sits_in(seat)) return log_.durable_index();
            const Peer* peer = peer_in(seat, peers_);
            return peer != nullptr ? peer->match : Index{};
        },
        log_.last_index());
    if (agreed <= commit_) return;
    // Counting commits only entries of the leader's own term, and with them those before. What is
    // on a majority but of an older term may still be overwritten. [Raft §5.4.2, Fig. 8]
    if (log_.term_at(agreed) != hard_state_.term) {
        HF_SOMETIMES("raft.commit_waits_for_own_term");
        return;
    }
    notice_.on_committed(commit_, self_.now);
    commit_through(agreed);
}

void Core::watch_disks() {
    hand_over_.observe(commit_.value, out_);
    for (auto& [id, peer] : peers_)
        peer.pace.observe(commit_.value, peer.send_mode == SendMode::replicate, self_.now);
}

// Optimization: adaptive batching. The next payload is requested when the last one is on this disk:
// an idle ledger answers at once, a busy one in batches as large as the disk makes them.
// If a quorum of other disks is faster, the request follows the commit.
void Core::request_payload() {
    const bool written = std::max(log_.durable_index(), commit_) == log_.last_index();
    const bool has_capacity = log_.last_index() - commit_ < config_.entries_in_flight_max &&
                              written && delivered_ >= commit_;
    if (out_.is_backlog_full()) return;
    if (out_.payload_request || transfer_ || !has_capacity) return;
    std::vector<Buffer> ancestors;
    for (Index i = delivered_.next(); i <= log_.last_index(); ++i)
        if (log_.at(i).kind == EntryKind::payload) ancestors.push_back(log_.at(i).data);
    out_.request_payload(std::move(ancestors), config_.payload_bytes_max);
}

void Core::on_append_reply(NodeId from, const Header& header, const AppendReply& reply) {
    const auto found = peers_.find(from);
    if (!self_.leads() || found == peers_.end() || reply.round > round_) return;
    Peer& peer = found->second;
    if (!peer.has_responded || peer.identity != header.identity) {
        // What another incarnation acknowledged says nothing of this one's disk.
        if (peer.has_responded) peer = {.next = peer.next, .leaving = peer.leaving};
        peer.has_responded = true;
        peer.identity = header.identity;
    }
    peer.last_seen = self_.now;
    peer.round = std::max(peer.round, reply.round);
    if (!reply.accepted) return on_refusal(peer, reply);
    if (reply.index > log_.last_index()) return;
    // Answers may arrive in any order, but what is on the peer's disk never shrinks.
    peer.match = std::max(peer.match, reply.index);
    peer.pace.on_written(peer.match.value);
    while (!peer.in_flight.empty() && peer.in_flight.front() <= peer.match)
        peer.in_flight.pop_front();
    peer.next = std::max(peer.next, peer.match.next());
    if (peer.next > log_.start().index) peer.send_mode = SendMode::replicate;
    peer.probing = false;
}

// The logs diverge at or before the refused place. The follower's hint skips whole terms that
// cannot match. [Raft §5.3]
void Core::on_refusal(Peer& peer, const AppendReply& reply) {
    if (peer.send_mode == SendMode::behind) {
        if (reply.hint.index < log_.start().index || reply.hint.index > log_.last_index()) return;
    } else {
        // Later answers have overtaken this refusal: acting on it would only send entries again.
        const bool stale = reply.index <= peer.match || (peer.send_mode == SendMode::probe &&
                                                         reply.index != peer.next.previous());
        if (stale) return;
    }
    const EntryId agree = log_.last_not_above(reply.hint.index, reply.hint.term);
    const Index before_refused = reply.index.value == 0 ? Index{} : reply.index.previous();
    const Index from =
        peer.send_mode == SendMode::behind ? agree.index : std::min(agree.index, before_refused);
    peer.next = std::max(peer.match, from).next();
    peer.send_mode = SendMode::probe;
    peer.probing = false;
    peer.in_flight.clear();
}

// ---------------------------------------------------------------------------- the follower's side

void Core::follow(NodeId leader) {
    if (self_.role != Role::follower) become_follower(hard_state_.term, leader);
    if (self_.note_leader(leader)) reads_.follow();
}

// AppendEntries, receiver's side. [Raft Fig. 2, §5.3]
void Core::on_append(NodeId from, const Append& append) {
    if (self_.leads()) return;  // two leaders in one term: no honest node sends this
    follow(from);
    // Entries at or before our start are committed, so they match those of any leader.
    const Index previous = append.previous.index;
    if (previous >= log_.start().index && log_.term_at(previous) != append.previous.term)
        return refuse_append(from, append);
    if (!store_entries(append)) return;
    // Acknowledge only up to the last entry of this append: later entries here may differ from the
    // leader's. Also, only what is on disk when the answer leaves: that is everything if this step
    // writes a record, but otherwise earlier writes may be missing.
    const Index reaches = previous + append.entries.size();
    const Index safe = first_appended_ ? reaches : std::min(reaches, log_.durable_index());
    if (append.wants_reply)
        send_after_persist(
            from, AppendReply{.accepted = true, .index = safe, .hint = {}, .round = append.round});
    // Likewise with the commit index: beyond this append the logs are not known to agree.
    commit_through(std::min(append.commit, reaches));
}

// False if the append contradicts what is committed, or itself. Then nothing is stored.
bool Core::store_entries(const Append& append) {
    Index at = append.previous.index;
    for (const Entry& entry : append.entries) {
        ++at;
        if (at < log_.start().index) continue;
        // Already here: a repeated or overtaken append must not undo what came after it.
        if (log_.term_at(at) == entry.term) continue;
        if (at <= commit_) return false;
        const Height before = log_.position_at(at.previous());
        if (entry.position != (entry.kind == EntryKind::payload ? before.next() : before))
            return false;
        // Only a real conflict truncates, and then everything from there on goes. [Raft §5.3]
        if (at <= log_.last_index()) {
            HF_SOMETIMES("raft.conflict_truncated");
            log_.truncate(at);
        }
        if (!first_appended_) first_appended_ = at;
        log_.append(entry, out_.next_token);
    }
    return true;
}

void Core::refuse_append(NodeId to, const Append& append) {
    send(to, AppendReply{.index = append.previous.index,
                         .hint = log_.last_not_above(append.previous.index, append.previous.term),
                         .round = append.round});
}

void Core::on_behind(NodeId from, const CatchUpNotice& behind) {
    if (self_.leads()) return;
    follow(from);
    // The hint is what is known to match. With a later entry that does not, the leader would probe,
    // be refused and send CatchUpNotice again, without a pause and ahead of all blocks.
    const EntryId committed{*log_.term_at(commit_), commit_};
    send(from,
         AppendReply{.index = log_.last_index().next(), .hint = committed, .round = behind.round});
    out_.catch_up(behind.upto, from);
}

// ------------------------------------------------------------------------------------- both sides

void Core::commit_through(Index index) {
    if (index <= commit_) return;
    commit_ = index;
    deliver();
}

// Delivers committed payloads, in order. It need not wait for this node's disk: a quorum's disks
// hold them, and a store ahead of its journal is trusted at restart.
void Core::deliver() {
    if (delivered_ < log_.start().index) {
        // The store was reset to before this log's start: only peers have the blocks between.
        return out_.catch_up(log_.start().position, NodeId{});
    }
    while (delivered_ < commit_) {
        ++delivered_;
        const Entry& entry = log_.at(delivered_);
        if (entry.kind != EntryKind::payload) continue;
        out_.deliver(
            {.position = entry.position,
             .payload = entry.data,
             .origin = {.proposer = entry.proposer, .epoch = entry.epoch, .view = entry.term.value},
             .checkpoint = encoded(log_.checkpoint_at(delivered_))});
    }
    compact();
}

// Drops the older half of the delivered log when it exceeds its limit. Before the journal may drop
// the records of these entries, every promise that still binds is written again.
void Core::compact() {
    const Index end = std::min(delivered_, log_.durable_index());
    if (log_.bytes_through(end) <= config_.log_bytes_retained) return;
    const size_t keep = config_.log_bytes_retained / 2;
    // The log starts exactly at a payload. So a follower whose ledger ends with that block can
    // always join there: there is no entry in between that no ledger knows.
    std::optional<Index> cut;
    const size_t all = log_.bytes_through(end);
    for (Index i = log_.start().index.next(); i <= end; ++i) {
        if (log_.at(i).kind == EntryKind::payload) cut = i;
        if (cut && all - log_.bytes_through(i) <= keep) break;
    }
    if (!cut) return;
    log_.drop_through(log_.checkpoint_at(*cut));
    start_changed_ = log_.start();
    out_.forget_before(log_.oldest_token().value_or(out_.next_token));
}

// How voters confirm that this node still leads, for waiting reads
// (consensus/crash_faults/read_queue.h).

void Core::begin_read_round() {
    ++round_;
    reads_.begin_round(round_, log_.position_at(commit_));
    send_to_all();
}

void Core::serve_reads() {
    // Until an entry of its own term is committed, a leader may not know everything that is.
    // [RaftDiss §6.4]
    if (commit_ < term_start_) return;
    for (;;) {
        const auto proven = reached<uint64_t>(
            [&](const Seat& seat) {
                const Peer* peer = peer_in(seat, peers_);
                return self_.sits_in(seat) ? round_ : peer != nullptr ? peer->round : 0;
            },
            round_);
        if (!reads_.serve(proven)) return;
        begin_read_round();
    }
}

}  // namespace holdfast::raft
