// Leader election: which nodes may ask for votes, and which get them. [Raft §5.2, §5.4.1]
// Polls, quorum contact and stickiness work only together. A poll keeps a node that is cut off from
// raising terms. Stickiness keeps others from voting for it. A leader that a quorum no longer
// answers steps down, so that no node sticks to it. [RaftDiss §4.2.3, §6.2, §9.6]
#include "base/sometimes.h"
#include "consensus/raft/core.h"

namespace holdfast::raft {

// Voters campaign. So does a node whose removal is in its log but not known to be committed: if the
// others' logs are too short, only this node can complete it. It does not count itself.
// [RaftDiss §4.2.2]
bool Core::may_campaign() const {
    if (self_.is_stopping || out_.is_stuck()) return false;
    const bool voter = log_.configuration().seats(self_.id, self_.identity);
    const bool leaving = log_.configuration_index() > commit_ &&
                         log_.configuration_before().seats(self_.id, self_.identity);
    return hard_state_.term.value + 1 < ordinal_max && (voter || leaving);
}

void Core::become_follower(Term term, NodeId leader) {
    // Leave the role before entering the term: a leader must never create an entry of a term in
    // which it was not elected.
    if (self_.leads()) {
        out_.cancel_payload_request();
        reads_.refuse_all("leadership was lost");
        peers_.clear();
        transfer_.reset();
        hand_over_.on_leadership_lost();
        last_append_.reset();
        self_.restart_election_timer();
    }
    self_.role = Role::follower;
    self_.leader = leader;
    if (term > hard_state_.term) {
        hard_state_.term = term;
        hard_state_.vote = NodeId{};
        out_.hard_state_changed = true;
    }
}

void Core::become_poller() {
    self_.campaign(Role::poller);
    request_votes(Ballot::poll, false);
    // An answer to a poll promises nothing, so it need not be on disk.
    count_vote(self_.id, self_.identity, true);
    conclude_election();
}

void Core::become_candidate(bool transfer) {
    self_.campaign(Role::candidate);
    ++hard_state_.term;
    hard_state_.vote = self_.id;
    out_.hard_state_changed = true;
    request_votes(Ballot::vote, transfer);
}

void Core::become_leader() {
    self_.lead();
    beat_at_ = self_.now + config_.heartbeat;
    round_ = 0;
    peers_.clear();
    refresh_peers();
    reads_.lead();
    // Entries of earlier terms are committed only by committing one of this term on top.
    // [Raft §5.4.2, §8]
    append_own(EntryKind::no_op, make_buffer({}));
    term_start_ = log_.last_index();
}

// One request for each seat. It names the seat, so that the receiver knows whether it is meant.
void Core::request_votes(Ballot ballot, bool transfer) {
    const Configuration& configuration = log_.configuration();
    tally_incoming_ = consensus::VoteTally(configuration.voters.size());
    tally_outgoing_ = consensus::VoteTally(configuration.outgoing.size());
    std::vector<Seat> seats = configuration.voters;
    seats.insert(seats.end(), configuration.outgoing.begin(), configuration.outgoing.end());
    std::ranges::sort(seats);
    seats.erase(std::ranges::unique(seats).begin(), seats.end());
    for (const Seat& seat : seats) {
        if (seat.id == self_.id) continue;
        send(seat.id, VoteRequest{.ballot = ballot,
                                  .transfer = transfer,
                                  .seat_incarnation = seat.incarnation,
                                  .last = log_.last()});
    }
}

// A candidate's own vote counts like any other: once it survives a crash.
void Core::count_own_vote() {
    count_vote(self_.id, self_.identity, true);
    conclude_election();
}

void Core::count_vote(NodeId voter, const SenderId& identity, bool granted) {
    const auto count = [&](const std::vector<Seat>& seats, consensus::VoteTally& tally) {
        for (size_t i = 0; i < seats.size(); ++i)
            if (seats[i].id == voter && matches_seat(seats[i], identity)) tally.record(i, granted);
    };
    count(log_.configuration().voters, tally_incoming_);
    count(log_.configuration().outgoing, tally_outgoing_);
}

void Core::conclude_election() {
    // During a change, both majorities must agree. [Raft §6]
    const auto outgoing =
        log_.configuration().joint() ? tally_outgoing_.outcome() : consensus::Outcome::won;
    const auto outcome = consensus::joint_outcome(tally_incoming_.outcome(), outgoing);
    if (outcome == consensus::Outcome::lost) become_follower(hard_state_.term, NodeId{});
    if (outcome != consensus::Outcome::won) return;
    if (self_.role == Role::poller) {
        become_candidate(false);
    } else {
        become_leader();
    }
}

// RequestVote and its poll, the receiver's side. [Raft Fig. 2, §5.4.1]
void Core::on_vote_request(NodeId from, const Header& header, const VoteRequest& request) {
    const bool is_vote = request.ballot == Ballot::vote;
    // A node that hears a leader supports no other candidate. [RaftDiss §4.2.3]
    const bool loyal = self_.has_live_leader() && from != self_.leader && !request.transfer;
    if (loyal) {
        HF_SOMETIMES("raft.vote_refused_by_stickiness");
        send_ahead(from);
    }
    // One vote a term, but the same candidate may ask again after a lost reply. [Raft §5.2]
    const bool vote_is_free = hard_state_.vote == NodeId{} || hard_state_.vote == from;
    // Election restriction: never help elect a leader that could lack a committed entry. [Raft
    // §5.4.1]
    const bool log_is_current = request.last >= log_.last();
    // Asked as the voter that this journal was, or as one that is lost: only the former may answer.
    const bool seat_is_ours =
        matches_seat({.id = self_.id, .incarnation = request.seat_incarnation}, self_.identity);
    // A poll asks about the term after the asker's. [RaftDiss §9.6]
    const bool granted = header.term == hard_state_.term && !loyal && log_is_current &&
                         seat_is_ours && (!is_vote || vote_is_free);
    // Deviation [RaftDiss §9.6]: of two that poll at once, one gives way. Otherwise both would win
    // their polls and split the vote, the more often the further apart they are.
    const bool goes_first = request.last > log_.last() || from < self_.id;
    if (granted && !is_vote && self_.role == Role::poller && goes_first) {
        HF_SOMETIMES("raft.poller_gave_way");
        self_.role = Role::follower;
    }
    if (granted && is_vote) {
        if (hard_state_.vote != from) {
            hard_state_.vote = from;
            out_.hard_state_changed = true;
        }
        if (self_.role == Role::poller) self_.role = Role::follower;
        // Granting postpones our own candidacy, or rivals would outrun every new leader; refusing
        // and being polled must not. [Raft Fig. 2]
        self_.restart_election_timer();
    }
    // A refusal carries our term: a candidate with the better log but the lower term must learn it,
    // or its polls would never succeed.
    send_after_persist(from, VoteReply{.ballot = request.ballot, .granted = granted});
}

void Core::on_vote_reply(NodeId from, const Header& header, const VoteReply& reply) {
    const Role requested_as = reply.ballot == Ballot::vote ? Role::candidate : Role::poller;
    if (self_.role != requested_as) return;
    count_vote(from, header.identity, reply.granted);
    conclude_election();
}

void Core::on_timeout_now(NodeId from) {
    if (from != self_.leader || self_.leads()) return;
    if (self_.declines_to_lead() || !may_campaign()) return send(from, Declined{});
    hand_over_.on_appointed(self_.now);
    become_candidate(true);
}

// The asker cannot reach the leader, but we can. This may last, since a leader that a quorum
// answers is not replaced. So the asker gets the missing blocks from us.
void Core::send_ahead(NodeId to) {
    if (out_.delivered != Height{}) send(to, AheadNotice{out_.delivered});
}

// If the leader is only late, or was just replaced, a leader sends everything itself.
void Core::on_ahead(NodeId from, const AheadNotice& ahead) {
    constexpr int timeouts_to_wait = 4;
    const Instant wait_until = self_.leader_last_seen + timeouts_to_wait * self_.election_timeout;
    if (self_.leads() || self_.now < wait_until) return;
    HF_SOMETIMES("raft.blocks_of_a_refuser");
    out_.catch_up(ahead.upto, from);
}

// A leader that a quorum has not answered for a whole timeout steps down. Others may have elected
// another one, and nodes that still hear this one would stick to it in vain. [RaftDiss §6.2]
void Core::check_quorum_contact() {
    const Instant contact = reached<Instant>(
        [&](const Seat& seat) {
            if (seat.id == self_.id) return self_.now;
            const auto peer = peers_.find(seat.id);
            if (peer == peers_.end() || !peer->second.has_responded) return self_.leader_since;
            return matches_seat(seat, peer->second.identity) ? peer->second.last_seen : Instant{};
        },
        self_.now);
    if (contact + self_.election_timeout > self_.now) return;
    HF_SOMETIMES("raft.no_quorum_stepped_down");
    become_follower(hard_state_.term, NodeId{});
}

}  // namespace holdfast::raft
