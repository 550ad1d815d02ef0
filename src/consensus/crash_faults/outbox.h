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
    Outbox(const ThisNode& node, Token last, Height applied, size_t backlog_bytes_max)
        : self(&node),
          unsynced_bytes_max(backlog_bytes_max),
          next_token(last.next()),
          hard_state_token(next_token),
          durable(last),
          delivered(applied) {}

    [[nodiscard]] bool hard_state_durable() const {
        return !hard_state_changed && hard_state_token <= durable;
    }

    /// The record of this step has to contain the hard state.
    [[nodiscard]] bool writes_hard_state() const {
        return hard_state_changed || hard_state_repeated;
    }

    void on_durable(Token token);
    /// How long the oldest record has waited for the disk.
    [[nodiscard]] Duration sync_wait() const {
        return unsynced.empty() ? Duration{} : self->now - unsynced.front().written_at;
    }
    /// Then a leader proposes nothing new.
    [[nodiscard]] bool is_backlog_full() const { return unsynced_bytes >= unsynced_bytes_max; }
    /// The backlog is full, and the disk hangs. Then a follower ignores its peers, and does not
    /// campaign: each answer would add a record, and wait for it in memory.
    [[nodiscard]] bool is_stuck() const;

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
    // hard state if `writes_hard_state` says so.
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
    struct UnsyncedRecord {
        Token token;
        Instant written_at;
        size_t bytes = 0;
    };
    std::vector<UnsyncedRecord> unsynced;  ///< oldest first
    size_t unsynced_bytes = 0;
    size_t unsynced_bytes_max;
    Token next_token;        ///< of the first record that this step may write
    Token hard_state_token;  ///< of the first record that holds the present hard state
    Token durable;
    Token forgotten;
    bool hard_state_changed = true;
    bool hard_state_repeated = false;  ///< written again as it is, which promises nothing new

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

/// Such engines request no checks, signatures or work. Elections have their own timer, which
/// usually expires long before a member counts as silent.
struct IgnoredInputs {
    void operator()(const Checked&) const {}
    void operator()(const Verified&) const {}
    void operator()(const Sealed&) const {}
    void operator()(const SilentMembers&) const {}
    void operator()(const Signed&) const {}
};

}  // namespace holdfast::consensus
