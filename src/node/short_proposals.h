// A compression between the engine and the transport: a large proposal names its transactions by
// parts of their hashes, and the receiver takes them from its pool [BIP-152]. The receiving engine
// gets the same bytes in the same order, or loses a message. See "Short proposals" in DESIGN.md.
#pragma once

#include <deque>
#include <functional>
#include <map>

#include "node/shared/context.h"

namespace holdfast::node {

class Intake;

class ShortProposals {
  public:
    /// Gives a peer's message to the engine.
    using Deliver = std::function<void(NodeId from, Buffer bytes)>;

    ShortProposals(const Context& context, Intake& intake, Deliver deliver)
        : context_(context), intake_(intake), deliver_(std::move(deliver)) {}

    /// This node has built a payload, whose transactions have these hashes.
    void on_proposed(const Buffer& payload, const std::vector<Hash32>& hashes);
    /// Sends any message of the engine.
    void send(NodeId to, const Buffer& bytes);
    /// Handles the messages of engines and those about short proposals. False for other kinds.
    bool take(NodeId from, const Message& message);
    /// A peer that was disconnected may return with an older program.
    void on_neighbours();
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

    /// For the simulator's checkers: the engine's message that `send` shortens right now, or null.
    [[nodiscard]] const Buffer& original() const { return original_; }

  private:
    struct Receiver {
        Bytes before, after;
        size_t responses = 0;
    };
    struct Proposed {
        Instant at;
        Buffer payload;
        std::vector<ByteView> raw;  ///< in `payload`
        std::vector<Hash32> hashes;
        ShortProposal message;  ///< as all receivers get it first
        std::map<NodeId, Receiver> receivers;
    };
    /// The next step for a short proposal that cannot be rebuilt.
    enum class Remedy : uint8_t { await_gossip, request_missing, request_all, none };
    struct Held {
        Buffer message;       ///< encoded
        uint64_t number = 0;  ///< of a short proposal
        Instant until = {};
        Remedy next = Remedy::await_gossip;
        bool is_complete = false;  ///< then `message` is for the engine, or null if it is lost
    };
    struct Encoded {
        Buffer of, message;
        uint64_t number = 0;  ///< of a short proposal
    };

    [[nodiscard]] bool is_worth_it(size_t bytes) const;
    bool send_short(NodeId to, const Buffer& bytes);
    void on_request(NodeId from, const MissingRequest& request);
    void on_short(NodeId from, const ShortProposal& proposal);
    void complete(NodeId from, Held& held, const ShortProposal& proposal);
    void end_gossip_wait(NodeId from, uint64_t number);
    [[nodiscard]] Held* find_incomplete(NodeId from, uint64_t number);
    void release(NodeId from);
    void welcome(size_t received_bytes);

    const Context& context_;
    Intake& intake_;
    Deliver deliver_;

    std::map<NodeId, Instant> welcome_until_;
    std::deque<Proposed> proposed_;  ///< the newest first
    uint64_t last_number_ = 0;
    Encoded last_whole_, last_short_;  ///< a broadcast is encoded once
    Buffer original_;

    /// Of each peer: an incomplete short proposal, and the messages behind it.
    std::map<NodeId, std::deque<Held>> held_;
    Instant welcome_again_at_;
    size_t gossip_waits_ = 0;
};

}  // namespace holdfast::node
