// What an engine asks of its host, and what it ignores of what the host reports. One rule decides
// the order: no message leaves before the hard state is on disk, that is, every promise that a
// crash must not erase. [Raft Fig. 2] [PMS §2.5]
#pragma once

#include "consensus/crash_faults/this_node.h"
#include "consensus/digest.h"
#include "consensus/engine.h"

namespace holdfast::consensus {

struct Outbox {
    /// `last`: the newest record in the journal. A restart writes the hard state again.
    Outbox(const ThisNode& node, Token last, Height applied)
        : self(&node),
          next_token(last.next()),
          hard_state_token(next_token),
          durable(last),
          delivered(applied) {}

    [[nodiscard]] bool hard_state_durable() const {
        return !hard_state_changed && hard_state_token <= durable;
    }

    /// Requests the next payload.
    void request_payload(std::vector<Buffer> ancestors, size_t bytes_max);
    void cancel_payload_request();
    /// A block that is final at once.
    void deliver(Deliver block);
    /// Requests the blocks that the ledger lacks, and not again before it had some time for that.
    void catch_up(Height upto, NodeId source);
    /// The ledger has got blocks by other means.
    void on_synced(Height position);
    /// The journal may drop all records before `oldest`, since this step repeats the hard state.
    void forget_before(Token oldest);

    // The end of a step, in this order. `persist` writes a record: the first one has to contain the
    // hard state if that has changed.
    void begin_flush(Instant deadline, Effects& out);
    void persist(Buffer record, Effects& out);
    void end_flush(Effects& out);

    /// Between two steps. Tokens are written as their distance from `durable`.
    void digest(Digest& digest) const;
    [[nodiscard]] uint64_t writes_until(Token token) const {
        return token > durable ? token - durable : 0;
    }

    const ThisNode* self;

    // The journal
    Token next_token;        ///< of the first record that this step may write
    Token hard_state_token;  ///< of the record that holds the hard state
    Token durable;
    Token forgotten;
    bool hard_state_changed = true;

    // What this step does
    std::vector<Send> sends;
    std::vector<Send> sends_after;  ///< these wait for the records of this step
    std::vector<Effect> deliveries;
    std::vector<Effect> requests;
    std::optional<Token> forget;

    Height delivered;  ///< the newest block that the ledger has, or will have
    std::optional<RequestId>
        payload_request;  ///< the request for a payload that is not answered yet
    RequestId last_request_id;
    std::optional<Instant> catch_up_again_at;
    std::optional<Instant> armed_at;  ///< the timer that the host has set
};

/// Such engines request no checks, signatures or work. Their peers are the members, and elections
/// have their own timer.
struct IgnoredInputs {
    void operator()(const Checked&) const {}
    void operator()(const Verified&) const {}
    void operator()(const Sealed&) const {}
    void operator()(const Neighbours&) const {}
    void operator()(const SilentMembers&) const {}
    void operator()(const Signed&) const {}
};

}  // namespace holdfast::consensus
