// Raft for an exploration.
#include "consensus/raft/core.h"
#include "consensus/raft/describe.h"
#include "sim/explore/protocol.h"

namespace holdfast::sim::explore {
namespace {

class Raft final : public ProtocolOf<raft::Core> {
  public:
    using ProtocolOf::ProtocolOf;

    [[nodiscard]] Traits traits() const override { return {.is_symmetric = true, .dishonest = {}}; }

    [[nodiscard]] std::unique_ptr<consensus::Engine> restore(
        NodeId self, const consensus::Base& base,
        const std::vector<consensus::JournalRecord>& records, Instant now,
        consensus::Effects& out) const override {
        // Every tick of a leader is a heartbeat, though time stands still.
        const raft::Config config{.self = self, .heartbeat = {}};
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

}  // namespace holdfast::sim::explore
