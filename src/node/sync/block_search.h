// Asks all members whether they keep a block that one peer has deleted. A snapshot deletes the
// blocks and old states that are here, so the reply of a single peer must not cause one. A member
// that does not reply is listed as silent, and never as one that has deleted the block.
#pragma once

#include <map>
#include <set>

#include "node/shared/context.h"

namespace holdfast::node {

class BlockSearch {
  public:
    /// Silent members are asked again after this time: a busy node drops requests.
    static constexpr Duration round_time = 1s;

    explicit BlockSearch(const Context& context) : context_(context) {}

    /// Begins a search. All members count as silent, except the peer that has deleted the block.
    void start(Height block, NodeId deleted_by);
    /// Starts another round of requests. Returns false, and sends nothing, if all members have
    /// replied or the last round is over.
    [[nodiscard]] bool query_silent_members();
    /// Returns true if this member keeps the block, and should be asked for it. That ends the
    /// search.
    [[nodiscard]] bool take_reply(NodeId from, const BlocksReply& reply);
    void end() { is_open_ = false; }
    /// The next search also considers the members that have promised the block in vain.
    void forget_tries() { tries_.clear(); }

    [[nodiscard]] bool is_open_for(Height block) const { return is_open_ && block == block_; }
    [[nodiscard]] bool have_all_replied() const { return silent_.empty(); }
    /// Whether this is a second reply to a request of the search, from a member that was then
    /// chosen. It has no blocks, and must not be taken for a refusal to send the wanted one.
    [[nodiscard]] bool is_late_reply(NodeId from, const BlocksReply& reply, Height wanted) const;
    /// Whether the ledger may not have this block at all. That is so if a member has not reached
    /// the block, and those that claim to have deleted it could all be dishonest.
    [[nodiscard]] bool is_lie_suspected() const;
    /// For operators: what each member has replied.
    [[nodiscard]] std::string replies_text() const;

  private:
    static constexpr unsigned rounds_max = 3;
    /// A member that promises the block and never sends it must not prevent a snapshot forever.
    static constexpr unsigned tries_max = 2;

    [[nodiscard]] bool promises_block(const BlocksReply& reply) const {
        return reply.lowest <= block_ && block_ <= reply.head;
    }

    const Context& context_;
    /// The block of the newest search. It stays after the search has ended, for `is_late_reply`.
    Height block_;
    bool is_open_ = false;
    unsigned rounds_ = 0;
    /// Each member is in exactly one of these sets, by its reply in this search: it has sent none,
    /// has deleted the block, has not reached the block, or has promised it too often without
    /// sending it. The member that ends the search is in none.
    std::set<NodeId> silent_, deleted_, behind_, withholding_;
    /// How often each member was chosen as the source of `block_`. Unlike the sets, the counts last
    /// through repeated searches for the same block. Otherwise a member that promises the block and
    /// never sends it would be chosen each time.
    std::map<NodeId, unsigned> tries_;
};

}  // namespace holdfast::node
