// Which peers a node has: the members, former members as long as the engine counts them, and
// followers, observers and given-up members without a seat. Also which of their messages count.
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

    /// Call it once the context has its head, and the engine runs.
    void start();
    void on_executed(const ledger::Executed& executed);
    void on_members_changed();
    /// A snapshot has skipped the blocks whose logs would have shown a change of followers or
    /// observers, so both lists are read again.
    void on_jumped() { look_for_followers(); }
    void on_tick();

    [[nodiscard]] PeerSet all() const;
    /// Whether the message only requests data, and changes nothing at its receiver.
    [[nodiscard]] static bool is_request(const Message& message);
    /// Whether members accept this message from a follower. It has no vote: it can only send
    /// transactions, request blocks and certificates, and answer requests for blocks.
    [[nodiscard]] static bool follower_may_send(const Message& message);
    /// Whether the message is accepted from a member that a recovery gave up. It can request
    /// nothing, but it may have the only copy of some old blocks.
    [[nodiscard]] static bool given_up_may_send(const Message& message);
    /// Whether the message is accepted on a ledger with proof of work, where any node can be a
    /// peer.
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
    /// Set at the start and by each change of members, and cleared when the engine counts only
    /// present members. Until then, the engine may need the votes of former members to complete the
    /// change, so they stay peers.
    bool former_members_stay_ = false;
    /// The members and former members as they were last passed to the network, with the transport
    /// keys that it was given. The next list is compared with this one, to find who has left.
    chain::MemberSet published_;
    /// Until this time after a change of members, peers keep the transport keys in `published_`:
    /// see `with_former_keys`.
    std::optional<Instant> former_keys_until_;
    struct Leaving {
        chain::Member peer;
        Instant until;
    };
    /// Removed members and observers stay peers for a moment. Otherwise they might never get the
    /// block that removed them.
    std::vector<Leaving> leaving_;
    /// When to check again whether this node must change between observing and taking part. It is
    /// Instant::max() once the restart is requested, so that it is requested only once.
    Instant look_at_role_ = {};
    bool looking_ = false;  ///< a job on the bulk lane is reading the followers
    /// Another reading was requested while that job ran. The job may have seen an older state, so
    /// one more follows it.
    bool look_again_ = false;
};

}  // namespace holdfast::node
