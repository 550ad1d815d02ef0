// The whole state machine behind paxos.h: one object in five files. core.cpp has inputs, output and
// timers. The rest is in acceptor.cpp, election.cpp, proposing.cpp and membership.cpp.
#pragma once

#include <set>

#include "consensus/crash_faults/commit_notice.h"
#include "consensus/crash_faults/hand_over.h"
#include "consensus/crash_faults/outbox.h"
#include "consensus/crash_faults/read_queue.h"
#include "consensus/crash_faults/reconfiguration.h"
#include "consensus/digest.h"
#include "consensus/paxos/messages.h"
#include "consensus/paxos/records.h"

namespace holdfast::paxos {

using consensus::Role;

/// How a proposer sends to a peer.
enum class SendMode : uint8_t {
    requesting,  ///< phase 1: its promise is not here yet, or not complete
    stream,      ///< phase 2: a window of messages in flight
    behind,      ///< what it needs is forgotten here: it must catch up by other means
};

/// What a proposer keeps of each peer; plain data.
/// What a proposer knows of one peer. `match` and `beyond` belong to the identity that accepted.
struct Peer {
    SenderId identity;
    bool has_responded = false;  ///< under this ballot; only then is `identity` known
    SendMode send_mode = SendMode::requesting;
    Slot requested;         ///< where its requested promise starts; 0: not requested yet
    Slot match;             ///< it has accepted everything up to here
    std::set<Slot> beyond;  ///< and these: the slots between are lost or late
    Slot next;
    std::deque<Slot> in_flight;  ///< the last slot of each message in flight
    Slot chosen_sent;
    uint64_t round = 0;  ///< the latest proof of leadership that it has answered
    Instant last_seen;
    std::optional<Instant> leaving;  ///< removed: gets messages until it knows, or until then
    consensus::FollowerPace pace;

    [[nodiscard]] bool has(Slot slot) const { return slot <= match || beyond.contains(slot); }
};

/// The last encoded Accept, and what must match to send it again.
struct EncodedAccept {
    Slot first, chosen;
    size_t count = 0;
    uint64_t round = 0;
    bool wants_reply = true;
    Buffer bytes;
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
    [[nodiscard]] const Slots& slots() const { return slots_; }
    [[nodiscard]] Role role() const { return self_.role; }
    [[nodiscard]] const HardState& hard_state() const { return hard_state_; }

  private:
    Core(const Core& other);

    // core.cpp: inputs, output, timers
    void on_tick();
    void on_received(NodeId from, const Buffer& bytes);
    void on_durable(consensus::Token token);
    void on_payload(const consensus::PayloadReady& ready);
    void on_synced(const consensus::Synced& synced);
    void send(NodeId to, const Body& body);
    void send_after_persist(NodeId to, const Body& body);
    void flush(consensus::Effects& out);
    void flush_record(consensus::Effects& out);
    [[nodiscard]] bool proposes() const { return self_.role == Role::candidate || self_.leads(); }
    [[nodiscard]] bool writes() const {
        return out_.writes_hard_state() || start_changed_ || !accepted_.empty();
    }

    // acceptor.cpp: what is promised and accepted, learnt and delivered
    void on_prepare(NodeId from, const Header& header, const Prepare& prepare);
    void send_promise(NodeId to, Slot first, bool granted);
    void on_accept(NodeId from, const Header& header, const Accept& accept);
    void on_behind(NodeId from, const Header& header, const CatchUpNotice& behind);
    bool follow(NodeId from, const Header& header);
    bool store(Slot slot, const Value& value);
    void learn();
    void inquire();
    void send_decided(NodeId to, Slot after);
    void on_decided(const Decided& decided);
    void choose();
    void deliver();
    void compact();
    [[nodiscard]] Accepted standing(uint64_t round) const;

    // election.cpp
    void become_follower(NodeId leader);
    void become_poller();
    void become_candidate(bool transfer);
    void become_leader();
    void count_poll(NodeId from, const SenderId& identity, bool granted);
    void on_poll(NodeId from, const Poll& poll);
    void on_poll_reply(NodeId from, const Header& header, const PollReply& reply);
    void on_campaign(NodeId from);
    [[nodiscard]] bool may_campaign() const;
    void check_quorum_contact();

    // election.cpp: phase 1, the proposer's side
    void request_promise(NodeId id, Peer& peer, bool insists);
    void on_promise(NodeId from, const Header& header, const Promise& promise);
    void count_own_promise();
    void adopt(const Acceptance& acceptance);
    void recover();
    [[nodiscard]] bool promised_by_quorum(Slot slot) const;

    // proposing.cpp: phase 2, the proposer's side
    void pump();
    void propose(Value value, Duration notice_delay = {});
    [[nodiscard]] bool may_propose() const;
    [[nodiscard]] Value own_value(Kind kind, Buffer data) const;
    void advance_chosen();
    void watch_disks();
    void replicate(NodeId id, Peer& peer);
    void send_accept(NodeId id, Peer& peer);
    void send_empty_accept(NodeId id, Peer& peer, bool wants_reply);
    void send_behind(NodeId id);
    void beat();
    void send_chosen();
    void request_payload();
    Peer* note_response(NodeId from, const Header& header, uint64_t round);
    void on_accepted(NodeId from, const Header& header, const Accepted& accepted);

    // membership.cpp
    void learn_members(const consensus::Members& members);
    void drive_membership();
    void propose_configuration(const Configuration& configuration);
    void refresh_peers();
    void leave_if_removed();
    void drive_transfer();
    void on_admin(const consensus::Admin& admin);
    [[nodiscard]] Slot governed_from() const;
    [[nodiscard]] const Configuration& now_in_force() const {
        return slots_.configuration_at(slots_.chosen().next());
    }
    [[nodiscard]] bool seated() const;
    [[nodiscard]] consensus::Reconfiguration<Peer> succession() const;

    // proposing.cpp
    void begin_read_round();
    void serve_reads();

    /// The highest value that a majority of `configuration` has reached: this node has `own`.
    template <class T, class F>
    [[nodiscard]] T reached(const Configuration& configuration, T own, F value, T fallback) const {
        std::vector<T> values;
        for (const Seat& seat : configuration.voters) {
            const auto peer = peers_.find(seat.id);
            if (seat.id == self_.id) {
                values.push_back(self_.sits_in(seat) ? own : T{});
            } else if (peer == peers_.end() || !peer->second.has_responded) {
                values.push_back(fallback);
            } else {
                values.push_back(matches_seat(seat, peer->second.identity) ? value(peer->second)
                                                                           : T{});
            }
        }
        return consensus::reached_by_majority(std::move(values), T{});
    }

    Config config_;
    consensus::ThisNode self_;
    Slots slots_;
    HardState hard_state_;

    // acceptor and learner
    Ballot announced_ballot_;  ///< of the leader that announced...
    Slot announced_chosen_;    ///< ...that everything up to here is chosen
    Slot delivered_;
    uint64_t round_seen_ = 0;  ///< the highest in any message so far
    std::vector<Seat> polled_;
    consensus::VoteTally polls_;

    // proposer: candidate or leader
    std::map<NodeId, Peer> peers_;
    std::vector<std::pair<NodeId, SenderId>> promises_;   ///< of acceptors that completed phase 1
    std::map<Slot, std::pair<Ballot, Value>> recovered_;  ///< to be proposed again
    Slot recovered_upto_;                                 ///< the highest of them so far
    // leader
    Slot next_slot_;
    Slot changed_at_;  ///< newest slot in which it proposed a configuration
    Instant beat_at_;
    consensus::CommitNotice<Slot> notice_;
    uint64_t round_ = 0;
    std::optional<consensus::Transfer> transfer_;
    consensus::HandOver hand_over_{config_.hands_over_if_slow};
    std::optional<EncodedAccept> last_accept_;  ///< shared by peers that need the same

    consensus::Outbox out_;
    // what this step writes
    bool start_changed_ = false;
    bool start_leaps_ = false;
    std::vector<Slot> accepted_;

    consensus::ReadQueue reads_{
        self_,
        {.responses = out_.deliveries,
         .send_request = [this](NodeId to, const ReadRequest& request) { send(to, request); },
         .reply = [this](NodeId to, const ReadReply& reply) { send(to, reply); }}};
};

}  // namespace holdfast::paxos
