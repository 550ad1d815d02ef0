// Asks all members whether they keep a block that one peer has deleted. A snapshot deletes what is
// here, so the answer of one peer must not cause it. A member that is silent has not said no.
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

    /// All members count as silent, except the peer that has deleted the block.
    void start(Height block, NodeId deleted_by);
    /// False: all members have answered, or the silent ones have had their time.
    [[nodiscard]] bool query_silent_members();
    /// True: this member keeps the block, and should be asked for it. That ends the search.
    [[nodiscard]] bool take_reply(NodeId from, const BlocksReply& reply);
    void end() { is_open_ = false; }
    /// The next search also considers the members that have promised the block in vain.
    void forget_tries() { tries_.clear(); }

    [[nodiscard]] bool is_open_for(Height block) const { return is_open_ && block == block_; }
    [[nodiscard]] bool have_all_replied() const { return silent_.empty(); }
    /// Whether this answers a repeated question of the search, and not a request for the block.
    [[nodiscard]] bool is_late_reply(NodeId from, const BlocksReply& reply, Height wanted) const;
    /// Whether the ledger may not have this block at all: its deletion could be a lie.
    [[nodiscard]] bool is_lie_suspected() const;
    /// For operators: what each member has answered.
    [[nodiscard]] std::string replies_text() const;

  private:
    static constexpr unsigned rounds_max = 3;
    /// A member that promises the block and never sends it must not prevent a snapshot forever.
    static constexpr unsigned tries_max = 2;

    [[nodiscard]] bool promises_block(const BlocksReply& reply) const {
        return reply.lowest <= block_ && block_ <= reply.head;
    }

    const Context& context_;
    Height block_;
    bool is_open_ = false;
    unsigned rounds_ = 0;
    std::set<NodeId> silent_, deleted_, behind_, withholding_;
    std::map<NodeId, unsigned> tries_;  ///< how often each member was chosen for this block
};

}  // namespace holdfast::node
