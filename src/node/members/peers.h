// Which peers a node has: the members, former members as long as the engine counts them, and
// followers and observers without a seat. Also which messages of followers count.
#pragma once

#include <functional>

#include "node/shared/context.h"

namespace holdfast::node {

class Peers {
  public:
    /// `counted` returns the members that the engine counts.
    Peers(const Context& context, NonMembers& outsiders,
          std::function<std::vector<NodeId>()> counted)
        : context_(context), outsiders_(outsiders), counted_(std::move(counted)) {}

    /// Call it when the head and the engine are there.
    void start();
    void on_executed(const ledger::Executed& executed);
    void on_members_changed();
    void on_jumped() { look_for_followers(); }
    void on_tick();

    [[nodiscard]] PeerSet all() const;
    /// Whether it only requests data, and changes nothing at its receiver.
    [[nodiscard]] static bool is_request(const Message& message);
    /// Whether members accept this message from a follower. It has no vote: it can only send
    /// transactions, request blocks and certificates, and answer requests for blocks.
    [[nodiscard]] static bool follower_may_send(const Message& message);
    /// The same for all peers if work decides: then there are no signatures.
    [[nodiscard]] static bool any_peer_may_send(const Message& message);

  private:
    void publish_peers();
    [[nodiscard]] PeerSet with_outsiders(chain::MemberSet members) const;
    [[nodiscard]] chain::MemberSet counted_members() const;
    /// Null: the ledger does not name this node.
    [[nodiscard]] const chain::Member* named_self() const;
    void part_from_former_members();
    void let_leave(const chain::Member& peer);
    [[nodiscard]] PeerSet with_former_keys(PeerSet peers) const;
    void look_for_followers();
    void take_observers(std::vector<chain::Member> observers, Height at);
    void look_at_role();

    const Context& context_;
    NonMembers& outsiders_;
    std::function<std::vector<NodeId>()> counted_;
    /// A former member is still a peer.
    bool former_members_stay_ = false;
    /// As the network was last told. Their keys stay in use for a moment after a change.
    chain::MemberSet published_;
    std::optional<Instant> former_keys_until_;
    struct Leaving {
        chain::Member peer;
        Instant until;
    };
    /// Removed members and observers stay peers for a moment, to get the block that removed them.
    std::vector<Leaving> leaving_;
    Instant look_at_role_ = {};
    bool looking_ = false;     ///< for followers, on the bulk lane
    bool look_again_ = false;  ///< the head has moved meanwhile
};

}  // namespace holdfast::node
