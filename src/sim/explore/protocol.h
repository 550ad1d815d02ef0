// All that an exploration knows of one kind of engine.
#pragma once

#include <memory>
#include <span>

#include "consensus/digest.h"
#include "consensus/engine.h"
#include "sim/explore/explore.h"

namespace holdfast::sim::explore {

/// What a member has put into the world. It stays there.
struct Fact {
    enum class Kind : uint8_t {
        message,
        blocks,  ///< a ledger's blocks, for a member that asks to catch up
        claim,   ///< two different ones about the same subject break `rule`
    };
    Kind kind = Kind::message;
    NodeId from, to;
    Buffer bytes;  ///< of a claim: text
    std::string rule = {}, subject = {};
    uint64_t view = 0;  ///< see EngineBounds::views_ahead; 0: it may arrive in any
};

inline Fact claim(std::string rule, std::string subject, std::string_view value) {
    return {.kind = Fact::Kind::claim,
            .from = {},
            .to = {},
            .bytes = make_buffer(Bytes(value.begin(), value.end())),
            .rule = std::move(rule),
            .subject = std::move(subject)};
}

/// One part of a record that binds its member. In one view, a member gives a subject one value.
struct Promise {
    enum class Kind : uint8_t {
        vote,
        first_vote,  ///< later ones on its subject are allowed, and are no promises
        entry,       ///< a vote for a place in the log; later views of the member depend on it
        sent_entry,  ///< that left before it was on disk, and may never get there
        proposal,    ///< of a new payload; these are counted
        lead,        ///< not in a record: the member has won the view
    };
    Kind kind = Kind::vote;
    uint64_t view = 0;
    std::string subject;
    Bytes value;
    bool ends_view = false;  ///< that is all it is good for, so safety does not need it in the last
    auto operator<=>(const Promise&) const = default;
};

class Protocol {
  public:
    virtual ~Protocol() = default;

    /// What the engines share, and the exploration may rely on.
    struct Traits {
        bool is_symmetric = false;  ///< no rule prefers a member for its id
        /// A member that promises in a view promises nothing in earlier ones any more.
        bool leaves_views = true;
        NodeId dishonest;  ///< 0: all are honest
    };
    [[nodiscard]] virtual Traits traits() const = 0;
    [[nodiscard]] virtual const consensus::Members& members() const = 0;

    [[nodiscard]] virtual std::unique_ptr<consensus::Engine> restore(
        NodeId self, const consensus::Base& base,
        const std::vector<consensus::JournalRecord>& records, Instant now,
        consensus::Effects& out) const = 0;
    [[nodiscard]] virtual std::unique_ptr<consensus::Engine> clone(
        const consensus::Engine& engine) const = 0;
    virtual void digest(const consensus::Engine& engine, consensus::Digest& digest) const = 0;
    [[nodiscard]] virtual std::vector<std::string> broken_invariants(
        const consensus::Engine& engine) const = 0;

    /// `engine` has just written the record.
    [[nodiscard]] virtual std::vector<Promise> promises(ByteView record,
                                                        const consensus::Engine& engine) const = 0;
    /// Claims on the places of the log that `engine` takes for decided, also those without a block.
    /// Leaves out those up to `known`, and raises that.
    [[nodiscard]] virtual std::vector<Fact> decisions(const consensus::Engine& /*engine*/,
                                                      uint64_t& /*known*/) const {
        return {};
    }
    /// What an exploration takes from a message: usually itself, and what it claims.
    [[nodiscard]] virtual std::vector<Fact> facts(const Fact& message) const { return {message}; }
    /// What arrives of a message once the network is sound again.
    [[nodiscard]] virtual std::vector<Fact> carry(const Fact& message) const { return {message}; }
    /// Every message that the dishonest member can make of those that it has received.
    [[nodiscard]] virtual std::vector<Fact> forge(std::span<const Fact* const> /*received*/,
                                                  uint64_t /*view_max*/) const {
        return {};
    }
    [[nodiscard]] virtual std::string describe(ByteView message) const = 0;
};

/// The part that is the same for all engines.
template <class Core>
class ProtocolOf : public Protocol {
  public:
    explicit ProtocolOf(uint64_t count) {
        for (uint64_t id = 1; id <= count; ++id)
            members_.voters.push_back({.id = NodeId(id), .weight = 1, .voting_key = {}});
    }
    [[nodiscard]] const consensus::Members& members() const final { return members_; }
    [[nodiscard]] std::unique_ptr<consensus::Engine> clone(
        const consensus::Engine& engine) const final {
        return static_cast<const Core&>(engine).clone();
    }
    void digest(const consensus::Engine& engine, consensus::Digest& digest) const final {
        static_cast<const Core&>(engine).digest(digest);
    }
    [[nodiscard]] std::vector<std::string> broken_invariants(
        const consensus::Engine& engine) const final {
        return static_cast<const Core&>(engine).broken_invariants();
    }

  protected:
    consensus::Members members_;
};

std::unique_ptr<Protocol> raft_protocol(uint64_t members);
std::unique_ptr<Protocol> paxos_protocol(uint64_t members);
std::unique_ptr<Protocol> bft_protocol(NodeId dishonest, const EngineBounds& bounds);

}  // namespace holdfast::sim::explore
