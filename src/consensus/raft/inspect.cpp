// Looks into the engine for tests and the simulator: its messages as text, and its state.
#include "consensus/raft/inspect.h"

#include "base/check.h"
#include "consensus/raft/core.h"

namespace holdfast::raft {
namespace {

// Messages and records as text, one line each: for scripts, logs and the simulator. Never parsed.

std::string describe_entries(const std::vector<Entry>& entries, Index before) {
    std::string text;
    for (const Entry& entry : entries) text += " " + describe(entry, ++before);
    return text;
}

std::string_view outcome(bool granted) {
    return granted ? "granted" : "refused";
}

struct BodyPrinter {
    uint64_t term;

    std::string operator()(const VoteRequest& m) const {
        const bool is_poll = m.ballot == Ballot::poll;
        return fmt::format(
            "{} term={} last={}{}{}", is_poll ? "PollRequest" : "VoteRequest", term,
            describe(m.last), m.transfer ? " (by order)" : "",
            m.seat_incarnation == 0 ? "" : fmt::format(" of incarnation {}", m.seat_incarnation));
    }
    std::string operator()(const VoteReply& m) const {
        const bool is_poll = m.ballot == Ballot::poll;
        return fmt::format("{} term={} {}", is_poll ? "PollReply" : "VoteReply", term,
                           outcome(m.granted));
    }
    std::string operator()(const Append& m) const {
        return fmt::format("Append term={} previous={} commit={}{}{}", term, describe(m.previous),
                           m.commit, m.round == 0 ? "" : fmt::format(" round={}", m.round),
                           describe_entries(m.entries, m.previous.index));
    }
    std::string operator()(const AppendReply& m) const {
        const std::string round = m.round == 0 ? "" : fmt::format(" round={}", m.round);
        if (m.accepted)
            return fmt::format("AppendReply term={} durable={}{}", term, m.index, round);
        return fmt::format("AppendReply term={} refused={} hint={}{}", term, m.index,
                           describe(m.hint), round);
    }
    std::string operator()(const CatchUpNotice& m) const {
        return fmt::format("Behind term={} upto={}", term, m.upto);
    }
    std::string operator()(const TimeoutNow&) const {
        return fmt::format("TimeoutNow term={}", term);
    }
    std::string operator()(const Declined&) const { return fmt::format("Declined term={}", term); }
    std::string operator()(const ReadRequest& m) const {
        return fmt::format("ReadRequest term={} number={}", term, m.number);
    }
    std::string operator()(const ReadReply& m) const {
        return m.granted
                   ? fmt::format("ReadReply term={} number={} height={}", term, m.number, m.height)
                   : fmt::format("ReadReply term={} number={} refused", term, m.number);
    }
    std::string operator()(const AheadNotice& m) const {
        return fmt::format("Ahead term={} upto={}", term, m.upto);
    }
};

}  // namespace

std::string describe(EntryId id) {
    return fmt::format("{}:{}", id.term, id.index);
}

std::string describe(const Configuration& configuration) {
    const std::string leaving =
        configuration.joint() ? " leaving " + describe(configuration.outgoing) : "";
    return fmt::format("epoch {} of {}{}", configuration.epoch, describe(configuration.voters),
                       leaving);
}

std::string describe(const Entry& entry, Index index) {
    const std::string id = describe(EntryId{entry.term, index});
    if (entry.kind == EntryKind::no_op) return id + "(no-op)";
    if (entry.kind == EntryKind::configuration) {
        const auto change = decoded<Change>(*entry.data);
        return fmt::format("{}({})", id, change ? describe(change->configuration) : "undecodable");
    }
    return id + consensus::describe_payload(*entry.data);
}

std::string describe(const Message& message) {
    return std::visit(BodyPrinter{message.header.term.value}, message.body);
}

std::string describe_message(ByteView bytes) {
    const auto message = decode(bytes);
    return message ? describe(*message) : "undecodable";
}

std::string describe_record(ByteView bytes) {
    const auto record = decode_record(bytes);
    if (!record) return "undecodable";
    std::string text;
    if (record->hard_state) {
        const HardState& hard_state = *record->hard_state;
        text += fmt::format("term={} vote={}", hard_state.term,
                            hard_state.vote == NodeId{} ? "none" : fmt::to_string(hard_state.vote));
    }
    if (record->start) {
        if (!text.empty()) text += " ";
        text += fmt::format("start={} height={}",
                            describe(EntryId{record->start->term, record->start->index}),
                            record->start->position);
    }
    if (!record->entries.empty()) {
        if (!text.empty()) text += " ";
        text += (record->entries.size() == 1 ? "entry" : "entries") +
                describe_entries(record->entries, record->first.previous());
    }
    return text;
}

// Invariants of one node, checked from inside. Other checkers compare nodes.

std::vector<std::string> broken_invariants(const consensus::Engine& engine) {
    const auto* core = dynamic_cast<const Core*>(&engine);
    if (core == nullptr) return {"not an engine made by raft::restore"};
    return core->broken_invariants();
}

std::vector<std::string> Core::broken_invariants() const {
    std::vector<std::string> broken;
    const auto expect = [&](bool holds, std::string_view rule) {
        if (!holds) broken.emplace_back(rule);
    };
    expect(commit_ <= log_.last_index(), "the commit index is inside the log");
    expect(commit_ >= log_.start().index, "what is before the log's start is committed");
    expect(delivered_ <= commit_, "only what is committed is delivered");
    expect(delivered_ == commit_ || delivered_ < log_.start().index,
           "what is committed is delivered");
    expect(log_.durable_index() <= log_.last_index(), "what is durable is inside the log");
    expect(out_.hard_state_token < out_.next_token,
           "the hard_state is in the journal, or on its way");
    expect(log_.last().term <= hard_state_.term || log_.last_index() == commit_,
           "an entry that is not committed is of no term beyond ours");

    Term term = log_.start().term;
    Height position = log_.start().position;
    Index newest_configuration = log_.start().index;
    size_t open_configurations = 0;
    for (Index i = log_.start().index.next(); i <= log_.last_index(); ++i) {
        const Entry& entry = log_.at(i);
        if (entry.kind == EntryKind::payload) ++position;
        expect(entry.term >= term, "terms never fall along the log");
        expect(entry.position == position, "positions count the payloads");
        if (entry.kind == EntryKind::configuration) {
            newest_configuration = i;
            if (i > commit_ && entry.term == hard_state_.term) ++open_configurations;
        }
        term = entry.term;
    }
    expect(log_.configuration_index() == newest_configuration,
           "the newest configuration is in force");

    if (self_.role == Role::candidate)
        expect(hard_state_.vote == self_.id, "a candidate votes for itself");
    if (!self_.leads()) {
        expect(peers_.empty() && !out_.payload_request && !transfer_ && !reads_.serves_any(),
               "only a leader keeps a leader's books");
        return broken;
    }
    // On other nodes, several may seem open if they have not heard of the commits.
    expect(open_configurations <= 1, "a leader changes one thing at a time");
    expect(self_.leader == self_.id, "a leader knows that it leads");
    expect(log_.last().term == hard_state_.term, "a leader's log ends in its own term");
    expect(log_.term_at(term_start_).value_or(hard_state_.term) == hard_state_.term,
           "a leader's term opens with its own entry");
    for (const auto& [id, peer] : peers_) {
        expect(id != self_.id, "a leader is not its own peer");
        expect(peer.match <= log_.last_index(), "no peer has acknowledged what was never sent");
        expect(peer.next > peer.match, "what is acknowledged is not sent again");
        expect(peer.next <= log_.last_index().next(), "nothing is sent from beyond the end");
        expect(peer.has_responded || peer.match == Index{},
               "only answers move what a peer is known to have");
        expect(peer.in_flight.size() <= config_.appends_in_flight_max,
               "the window is never exceeded");
        expect(std::ranges::is_sorted(peer.in_flight), "appends are under way in order");
    }
    return broken;
}

// Copies the engine, and writes its state as consensus/digest.h describes. What a role sets when it
// begins, and no other role reads, is left out in the other roles.

// Not the default one: `out_` and `reads_` point into their own engine.
Core::Core(const Core& other)
    : consensus::Engine(other),
      config_(other.config_),
      self_(other.self_),
      log_(other.log_),
      hard_state_(other.hard_state_),
      commit_(other.commit_),
      delivered_(other.delivered_),
      tally_incoming_(other.tally_incoming_),
      tally_outgoing_(other.tally_outgoing_),
      peers_(other.peers_),
      term_start_(other.term_start_),
      beat_at_(other.beat_at_),
      notice_(other.notice_),
      round_(other.round_),
      transfer_(other.transfer_),
      hand_over_(other.hand_over_),
      last_append_(other.last_append_),
      out_(other.out_) {
    CHECK(other.reads_.size() == 0, "an engine is not copied while reads wait");
    out_.self = &self_;
}

std::unique_ptr<Core> Core::clone() const {
    return std::unique_ptr<Core>(new Core(*this));
}

void Core::digest(consensus::Digest& digest) const {
    ByteWriter& out = digest.out;
    self_.digest(out);
    out_.digest(digest);
    out(hard_state_.term, hard_state_.vote, commit_, delivered_, log_.start(), log_.last_index(),
        log_.durable_index());
    for (Index i = log_.start().index.next(); i <= log_.last_index(); ++i) out(log_.at(i));
    if (self_.role == Role::poller || self_.role == Role::candidate)
        for (const auto* tally : {&tally_incoming_, &tally_outgoing_})
            for (const auto response : tally->responses()) out(static_cast<uint8_t>(response));
    if (self_.leads()) out(term_start_, round_, transfer_.has_value());
    for (const auto& [id, peer] : peers_) {
        out(id, peer.identity, peer.has_responded, static_cast<uint8_t>(peer.send_mode),
            peer.probing, peer.match, peer.next, peer.commit_sent, peer.round,
            consensus::is_recent(peer.last_seen, self_.now), peer.leaving.has_value());
    }
}

}  // namespace holdfast::raft
