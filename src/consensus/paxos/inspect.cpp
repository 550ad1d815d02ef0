// Looks into the engine for tests and the simulator: its messages as text, and its state.
#include "consensus/paxos/inspect.h"

#include "base/check.h"
#include "consensus/paxos/core.h"

namespace holdfast::paxos {
namespace {

// Messages and records as text, one line each: for scripts, logs and the simulator. Never parsed.

/// Values, each with its slot; consecutive fillers are combined.
template <class Values, class SlotOf, class ValueOf>
std::string describe_values(const Values& values, SlotOf slot_of, ValueOf value_of) {
    std::string text;
    for (size_t i = 0; i < values.size();) {
        size_t end = i + 1;
        const Value& value = value_of(i);
        while (value.kind == Kind::filler && end < values.size() &&
               value_of(end).kind == Kind::filler && slot_of(end) == slot_of(end - 1).next())
            ++end;
        text += end - i == 1 ? fmt::format(" {}:{}", slot_of(i), describe(value))
                             : fmt::format(" {}-{}:fillers", slot_of(i), slot_of(end - 1));
        i = end;
    }
    return text;
}

struct BodyPrinter {
    std::string ballot;

    std::string operator()(const Poll& m) const {
        return fmt::format("Poll b={} chosen={}", ballot, m.chosen);
    }
    std::string operator()(const PollReply& m) const {
        return fmt::format("PollReply b={} {}", ballot, m.granted ? "granted" : "refused");
    }
    std::string operator()(const Prepare& m) const {
        return fmt::format("Prepare b={} from={}{}", ballot, m.first,
                           m.insists ? " (insists)" : "");
    }
    std::string operator()(const Promise& m) const {
        if (!m.granted) return fmt::format("Promise b={} refused", ballot);
        std::string text = fmt::format("Promise b={} from={}", ballot, m.first);
        if (m.start >= m.first) text += fmt::format(" forgotten={}", m.start);
        for (const Acceptance& one : m.accepted)
            text += fmt::format(" {}:{}@{}", one.slot, describe(one.value), describe(one.ballot));
        return text + (m.more ? " and more" : "");
    }
    std::string operator()(const Accept& m) const {
        const auto slot_of = [&](size_t i) { return m.first + i; };
        const auto value_of = [&](size_t i) -> const Value& { return m.values[i]; };
        return fmt::format("Accept b={} chosen={}{}{}", ballot, m.chosen,
                           m.round == 0 ? "" : fmt::format(" round={}", m.round),
                           describe_values(m.values, slot_of, value_of));
    }
    std::string operator()(const Accepted& m) const {
        if (!m.granted) return fmt::format("Accepted b={} refused", ballot);
        std::string text = fmt::format("Accepted b={} upto={}", ballot, m.durable);
        if (m.reached != m.durable) text += fmt::format(" reached={}", m.reached);
        if (m.count != 0 && m.first + m.count > m.durable.next())
            text += fmt::format(" and {}-{}", m.first, (m.first + m.count).previous());
        return text + (m.round == 0 ? "" : fmt::format(" round={}", m.round));
    }
    std::string operator()(const Decided& m) const {
        const auto slot_of = [&](size_t i) { return m.decided[i].slot; };
        const auto value_of = [&](size_t i) -> const Value& { return m.decided[i].value; };
        return "Decided" + describe_values(m.decided, slot_of, value_of);
    }
    std::string operator()(const CatchUpNotice& m) const {
        return fmt::format("Behind b={} upto={}", ballot, m.upto);
    }
    std::string operator()(const Campaign&) const { return fmt::format("Campaign b={}", ballot); }
    std::string operator()(const Declined&) const { return fmt::format("Declined b={}", ballot); }
    std::string operator()(const ReadRequest& m) const {
        return fmt::format("ReadRequest number={}", m.number);
    }
    std::string operator()(const ReadReply& m) const {
        return m.granted ? fmt::format("ReadReply number={} height={}", m.number, m.height)
                         : fmt::format("ReadReply number={} refused", m.number);
    }
};

}  // namespace

std::string describe(const Ballot& ballot) {
    return fmt::format("{}.{}", ballot.round, ballot.proposer);
}

std::string describe(const Configuration& configuration) {
    return fmt::format("epoch {} of {}", configuration.epoch, describe(configuration.voters));
}

std::string describe(const Value& value) {
    if (value.kind == Kind::filler) return "filler";
    if (value.kind == Kind::configuration) {
        const auto configuration = decoded<Configuration>(*value.data);
        return fmt::format("({})", configuration ? describe(*configuration) : "undecodable");
    }
    return consensus::describe_payload(*value.data);
}

std::string describe(const Message& message) {
    return std::visit(BodyPrinter{describe(message.header.ballot)}, message.body);
}

std::string describe_message(ByteView bytes) {
    const auto message = decode(bytes);
    return message ? describe(*message) : "undecodable";
}

std::string describe_record(ByteView bytes) {
    const auto record = decode_record(bytes);
    if (!record) return "undecodable";
    std::string text;
    const auto add = [&](const std::string& more) { text += (text.empty() ? "" : " ") + more; };
    if (record->hard_state) add("promise " + describe(record->hard_state->ballot));
    if (record->start)
        add(fmt::format("start={} height={}", record->start->slot, record->start->position));
    if (record->accepted.empty()) return text;
    const auto slot_of = [&](size_t i) { return record->accepted[i].slot; };
    const auto value_of = [&](size_t i) -> const Value& { return record->accepted[i].value; };
    add("accept" + describe_values(record->accepted, slot_of, value_of));
    return text;
}

// Invariants of one node, checked from inside. Other checkers compare nodes.

std::vector<std::string> broken_invariants(const consensus::Engine& engine) {
    const auto* core = dynamic_cast<const Core*>(&engine);
    if (core == nullptr) return {"not an engine made by paxos::restore"};
    return core->broken_invariants();
}

std::vector<std::string> Core::broken_invariants() const {
    std::vector<std::string> broken;
    const auto expect = [&](bool holds, std::string_view rule) {
        if (!holds) broken.emplace_back(rule);
    };
    const Slot start = slots_.start().slot;
    expect(slots_.chosen() >= start, "what is before the start is chosen");
    expect(delivered_ <= slots_.chosen(), "only what is chosen is delivered");
    expect(delivered_ == slots_.chosen() || delivered_ < start, "what is chosen is delivered");
    expect(out_.hard_state_token < out_.next_token,
           "the hard_state is in the journal, or on its way");
    Height position = slots_.start().position;
    for (Slot slot = start.next(); slot <= slots_.last(); ++slot) {
        const Slots::Cell* cell = slots_.find(slot);
        expect(cell != nullptr || slot > slots_.chosen(), "what is chosen is known");
        if (cell == nullptr) continue;
        expect(cell->ballot <= hard_state_.ballot, "what is accepted is promised");
        expect(cell->token < out_.next_token, "what is accepted is in the journal, or on its way");
        if (slot > slots_.chosen()) continue;
        if (cell->value.kind == Kind::payload) ++position;
        expect(cell->position == position, "positions count the chosen payloads");
    }
    expect(slots_.schedule().newest().from <= slots_.chosen() + config_.alpha,
           "only a chosen configuration governs");

    if (self_.role == Role::follower || self_.role == Role::poller) {
        expect(peers_.empty() && promises_.empty() && recovered_.empty(),
               "only a proposer keeps a proposer's books");
    } else {
        expect(hard_state_.ballot.proposer == self_.id, "a proposer has promised itself");
    }
    if (!self_.leads()) {
        expect(!out_.payload_request && !transfer_ && !reads_.serves_any(),
               "only a leader keeps a leader's books");
        return broken;
    }
    expect(self_.leader == self_.id, "a leader knows that it leads");
    expect(next_slot_ > slots_.chosen(), "what is chosen is not proposed any more");
    expect(next_slot_ <= slots_.chosen() + config_.alpha + 1, "a leader is at most alpha ahead");
    expect(!out_.payload_request || recovered_.empty(),
           "what was found is proposed before anything new");
    for (Slot slot = slots_.chosen().next(); slot < next_slot_; ++slot) {
        const Slots::Cell* cell = slots_.find(slot);
        expect(cell != nullptr && cell->ballot == hard_state_.ballot,
               "a leader accepts what it proposes");
        expect(promised_by_quorum(slot), "nothing is proposed without a quorum's promise");
    }
    for (const auto& [slot, found] : recovered_) {
        expect(slot >= next_slot_, "what was found is still to be proposed");
        expect(found.first < hard_state_.ballot, "what was found is older than this ballot");
    }
    for (const auto& [id, peer] : peers_) {
        expect(id != self_.id, "a leader is not its own peer");
        expect(peer.match < next_slot_, "no peer has accepted what was never proposed");
        expect(peer.next <= next_slot_, "nothing is sent that was not proposed");
        expect(peer.in_flight.size() <= config_.messages_in_flight_max,
               "the window is never exceeded");
        expect(peer.has_responded || peer.match == Slot{},
               "only answers move what a peer is known to have");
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
      slots_(other.slots_),
      hard_state_(other.hard_state_),
      announced_ballot_(other.announced_ballot_),
      announced_chosen_(other.announced_chosen_),
      delivered_(other.delivered_),
      round_seen_(other.round_seen_),
      polled_(other.polled_),
      polls_(other.polls_),
      peers_(other.peers_),
      promises_(other.promises_),
      recovered_(other.recovered_),
      recovered_upto_(other.recovered_upto_),
      next_slot_(other.next_slot_),
      changed_at_(other.changed_at_),
      beat_at_(other.beat_at_),
      notice_(other.notice_),
      round_(other.round_),
      transfer_(other.transfer_),
      hand_over_(other.hand_over_),
      last_accept_(other.last_accept_),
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
    out(hard_state_.ballot, delivered_, round_seen_, slots_.start(), slots_.chosen(),
        slots_.last());
    // An announcement matters only while it is ahead of what this node knows.
    out(announced_chosen_ > slots_.chosen()
            ? std::optional(std::pair(announced_ballot_, announced_chosen_))
            : std::nullopt);
    for (Slot slot = slots_.start().slot.next(); slot <= slots_.last(); ++slot) {
        const Slots::Cell* cell = slots_.find(slot);
        out(cell != nullptr);
        if (cell != nullptr) out(cell->ballot, cell->value, out_.writes_until(cell->token));
    }
    if (self_.role == Role::poller)
        for (const auto response : polls_.responses()) out(static_cast<uint8_t>(response));
    if (proposes()) out(recovered_upto_, next_slot_, changed_at_, round_, transfer_.has_value());
    auto promises = promises_;  // their order decides nothing
    std::ranges::sort(promises);
    out.list(promises, SIZE_MAX);
    out.list(recovered_, SIZE_MAX);
    for (const auto& [id, peer] : peers_) {
        out(id, peer.identity, peer.has_responded, static_cast<uint8_t>(peer.send_mode),
            peer.requested, peer.match, peer.next, peer.chosen_sent, peer.round,
            consensus::is_recent(peer.last_seen, self_.now), peer.leaving.has_value());
        out.list(peer.beyond, SIZE_MAX);
    }
}

}  // namespace holdfast::paxos
