// Raft and Paxos for an exploration.
#include "consensus/paxos/core.h"
#include "consensus/paxos/inspect.h"
#include "consensus/raft/core.h"
#include "consensus/raft/inspect.h"
#include "sim/explore/protocol.h"

namespace holdfast::sim::explore {
namespace {

// Raft for an exploration.

class Raft final : public ProtocolOf<raft::Core> {
  public:
    using ProtocolOf::ProtocolOf;

    [[nodiscard]] Traits traits() const override { return {.is_symmetric = true, .dishonest = {}}; }

    [[nodiscard]] std::unique_ptr<consensus::Engine> restore(
        NodeId self, const consensus::Base& base,
        const std::vector<consensus::JournalRecord>& records, Instant now,
        consensus::Effects& out) const override {
        // Every tick of a leader is a heartbeat, though time stands still. No speed is measured.
        const raft::Config config{.self = self, .heartbeat = {}, .hands_over_if_slow = false};
        return raft::restore(config, base, records, consensus::JournalHealth::intact, now, out);
    }

    // A term alone binds to nothing, and a new start only repeats what is committed.
    [[nodiscard]] std::vector<Promise> promises(ByteView bytes,
                                                const consensus::Engine& engine) const override {
        const raft::Record record = *raft::decode_record(bytes);
        const uint64_t term = static_cast<const raft::Core&>(engine).term().value;
        std::vector<Promise> all;
        if (record.hard_state && record.hard_state->vote != NodeId{})
            all.push_back(
                {Promise::Kind::vote, term, "its vote", encoded(record.hard_state->vote)});
        for (size_t i = 0; i < record.entries.size(); ++i)
            all.push_back({Promise::Kind::entry, term, fmt::format("entry {}", record.first + i),
                           encoded(record.entries[i])});
        return all;
    }

    [[nodiscard]] std::vector<Fact> decisions(const consensus::Engine& engine,
                                              uint64_t& known) const override {
        const auto& core = static_cast<const raft::Core&>(engine);
        std::vector<Fact> all;
        while (known < core.commit().value)
            if (const auto term = core.log().term_at(raft::Index(++known)))
                all.push_back(claim("agreement", fmt::format("entry {}", known),
                                    fmt::format("of term {}", *term)));
        return all;
    }

    [[nodiscard]] std::string describe(ByteView message) const override {
        return raft::describe_message(message);
    }
};

}  // namespace

std::unique_ptr<Protocol> raft_protocol(uint64_t members) {
    return std::make_unique<Raft>(members);
}

// Paxos for an exploration.

namespace {

class Paxos final : public ProtocolOf<paxos::Core> {
  public:
    using ProtocolOf::ProtocolOf;

    /// Not symmetric: of two ballots of one round, that of the higher id wins.
    [[nodiscard]] Traits traits() const override { return {}; }

    [[nodiscard]] std::unique_ptr<consensus::Engine> restore(
        NodeId self, const consensus::Base& base,
        const std::vector<consensus::JournalRecord>& records, Instant now,
        consensus::Effects& out) const override {
        // Every tick of a leader is a heartbeat, though time stands still. No speed is measured.
        const paxos::Config config{.self = self, .heartbeat = {}, .hands_over_if_slow = false};
        return paxos::restore(config, base, records, consensus::JournalHealth::intact, now, out);
    }

    // A new start, and values that a peer reports from older ballots, only repeat what is chosen.
    [[nodiscard]] std::vector<Promise> promises(ByteView bytes,
                                                const consensus::Engine& engine) const override {
        const paxos::Record record = *paxos::decode_record(bytes);
        const paxos::Ballot& ballot = static_cast<const paxos::Core&>(engine).hard_state().ballot;
        std::vector<Promise> all;
        if (record.hard_state && ballot.round > 0)
            all.push_back(
                {Promise::Kind::first_vote, ballot.round, "its promise", encoded(ballot.proposer)});
        for (const paxos::Acceptance& one : record.accepted)
            if (one.ballot == ballot)
                all.push_back({Promise::Kind::entry, ballot.round, fmt::format("slot {}", one.slot),
                               encoded(one.value)});
        return all;
    }

    [[nodiscard]] std::vector<Fact> decisions(const consensus::Engine& engine,
                                              uint64_t& known) const override {
        const paxos::Slots& slots = static_cast<const paxos::Core&>(engine).slots();
        std::vector<Fact> all;
        while (known < slots.chosen().value)
            if (const paxos::Slots::Cell* cell = slots.find(paxos::Slot(++known)))
                all.push_back(claim("agreement", fmt::format("slot {}", known),
                                    fmt::format("{} of round {}", paxos::describe(cell->value),
                                                cell->value.origin.view)));
        return all;
    }

    [[nodiscard]] std::string describe(ByteView message) const override {
        return paxos::describe_message(message);
    }
};

}  // namespace

std::unique_ptr<Protocol> paxos_protocol(uint64_t members) {
    return std::make_unique<Paxos>(members);
}

}  // namespace holdfast::sim::explore
