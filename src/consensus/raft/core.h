// The whole state machine behind raft.h: one object in four files. core.cpp has inputs, output and
// timers. The rest is in election.cpp, replication.cpp and membership.cpp.
#pragma once

#include <map>

#include "consensus/crash_faults/commit_notice.h"
#include "consensus/crash_faults/hand_over.h"
#include "consensus/crash_faults/outbox.h"
#include "consensus/crash_faults/read_queue.h"
#include "consensus/crash_faults/reconfiguration.h"
#include "consensus/digest.h"
#include "consensus/raft/messages.h"
#include "consensus/raft/records.h"

namespace holdfast::raft {

using consensus::Role;

/// How a leader sends to a peer.
enum class SendMode : uint8_t {
    probe,      ///< it is unknown where the logs diverge: one message at a time
    replicate,  ///< known: a window of messages in flight
    behind,     ///< what it needs is no longer in the log: it must catch up by other means
};

/// What a leader keeps of each peer; plain data.
/// What a leader knows of one peer. `match` belongs to the identity that acknowledged it.
struct Peer {
    SenderId identity;
    bool has_responded = false;  ///< in this term; only then is `identity` known
    SendMode send_mode = SendMode::probe;
    bool probing = false;  ///< a probe is in flight
    Index match;
    Index next;
    std::deque<Index> in_flight;  ///< the last index of each append in flight
    Index commit_sent;
    uint64_t round = 0;  ///< the latest proof of leadership that it has answered
    Instant last_seen;
    std::optional<Instant> leaving;  ///< removed: gets messages until it knows, or until then
    consensus::FollowerPace pace;
};

class Core final : public consensus::Engine {
  public:
    Core(const Config& config, const consensus::Base& base, RestoredState restored,
         consensus::ThisNode self);
    /// The first step: records that the node has restarted, and sets the timer.
    void begin(consensus::Effects& out);
    void step(Instant now, consensus::Input input, consensus::Effects& out) override;
    [[nodiscard]] consensus::EngineStatus status() const override;
    [[nodiscard]] NodeId leader() const override { return self_.leader; }
    [[nodiscard]] std::vector<NodeId> counted() const override;
    [[nodiscard]] consensus::Probe probe() const override;
    [[nodiscard]] std::vector<std::string> broken_invariants() const;  // inspect.cpp
    // inspect.cpp: for exploration. No read may wait.
    [[nodiscard]] std::unique_ptr<Core> clone() const;
    void digest(consensus::Digest& digest) const;
    [[nodiscard]] const Log& log() const { return log_; }
    [[nodiscard]] Role role() const { return self_.role; }
    [[nodiscard]] Term term() const { return hard_state_.term; }
    [[nodiscard]] Index commit() const { return commit_; }

  private:
    Core(const Core& other);

    // core.cpp: inputs, output, timers
    void on_tick();
    void on_received(NodeId from, const Buffer& bytes);
    void on_durable(consensus::Token token);
    void on_payload(const consensus::PayloadReady& ready);
    void on_synced(const consensus::Synced& synced);
    bool accept_term(NodeId from, const Message& message);
    void send(NodeId to, const Body& body);
    void send_after_persist(NodeId to, const Body& body);
    void flush(consensus::Effects& out);
    [[nodiscard]] Header header() const { return {hard_state_.term, hard_state_.identity}; }

    // election.cpp
    void become_follower(Term term, NodeId leader);
    void become_poller();
    void become_candidate(bool transfer);
    void become_leader();
    void request_votes(Ballot ballot, bool transfer);
    void count_own_vote();
    void count_vote(NodeId voter, const SenderId& identity, bool granted);
    void conclude_election();
    void on_vote_request(NodeId from, const Header& header, const VoteRequest& request);
    void on_vote_reply(NodeId from, const Header& header, const VoteReply& reply);
    void on_timeout_now(NodeId from);
    void send_ahead(NodeId to);
    void on_ahead(NodeId from, const AheadNotice& ahead);
    [[nodiscard]] bool may_campaign() const;
    void check_quorum_contact();

    // replication.cpp, the leader's side
    void pump();
    void append_own(EntryKind kind, Buffer data, Duration notice_delay = {});
    void replicate(NodeId id, Peer& peer);
    void send_append(NodeId id, Peer& peer, bool wants_reply = true);
    void send_behind(NodeId id);
    void send_to_all();
    void beat();
    void send_commit();
    void advance_commit();
    void watch_disks();
    void request_payload();
    void on_append_reply(NodeId from, const Header& header, const AppendReply& reply);
    void on_refusal(Peer& peer, const AppendReply& reply);
    // replication.cpp, the follower's side
    void on_append(NodeId from, const Append& append);
    void on_behind(NodeId from, const CatchUpNotice& behind);
    bool store_entries(const Append& append);
    void refuse_append(NodeId to, const Append& append);
    void follow(NodeId leader);
    // both sides
    void commit_through(Index index);
    void deliver();
    void compact();

    // membership.cpp
    void learn_members(const consensus::Members& members);
    void drive_membership();
    void append_configuration(const Configuration& configuration);
    void refresh_peers();
    void leave_if_removed();
    void drive_transfer();
    void on_admin(const consensus::Admin& admin);
    [[nodiscard]] consensus::Reconfiguration<Peer> succession() const;

    // replication.cpp
    void begin_read_round();
    void serve_reads();

    /// The highest value that a quorum has reached; `value` returns that of a seat.
    template <class T, class F>
    [[nodiscard]] T reached(F value, T if_empty) const {
        const auto side = [&](const std::vector<Seat>& seats) {
            std::vector<T> values;
            values.reserve(seats.size());
            for (const Seat& seat : seats) values.push_back(value(seat));
            return values;
        };
        const Configuration& configuration = log_.configuration();
        return consensus::reached_by_both(side(configuration.voters), side(configuration.outgoing),
                                          if_empty);
    }

    Config config_;
    consensus::ThisNode self_;
    Log log_;
    HardState hard_state_;
    Index commit_, delivered_;
    consensus::VoteTally tally_incoming_;
    consensus::VoteTally tally_outgoing_;

    // leader
    std::map<NodeId, Peer> peers_;
    Index term_start_;  ///< of the no-op that starts the term
    Instant beat_at_;
    consensus::CommitNotice<Index> notice_;
    uint64_t round_ = 0;
    std::optional<consensus::Transfer> transfer_;
    consensus::HandOver hand_over_{config_.hands_over_if_slow};
    struct EncodedAppend {
        Index previous;
        size_t count = 0;
        Index commit;
        uint64_t round = 0;
        bool wants_reply = true;
        Buffer bytes;
    };
    std::optional<EncodedAppend> last_append_;  ///< shared by peers that need the same

    consensus::Outbox out_;
    // what this step writes
    std::optional<Checkpoint> start_changed_;
    std::optional<Index> first_appended_;

    consensus::ReadQueue reads_{
        self_,
        {.responses = out_.deliveries,
         .send_request = [this](NodeId to, const ReadRequest& request) { send(to, request); },
         .reply = [this](NodeId to, const ReadReply& reply) { send(to, reply); }}};
};

}  // namespace holdfast::raft
