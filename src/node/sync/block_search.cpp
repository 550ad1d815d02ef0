// A search requests a block that cannot exist. Every release replies to that with the range of
// blocks that it keeps, and sends none of them.
#include "node/sync/block_search.h"

#include <fmt/ranges.h>

#include "consensus/quorum.h"

namespace holdfast::node {

void BlockSearch::start(Height block, NodeId deleted_by) {
    if (block != block_) tries_.clear();
    block_ = block;
    is_open_ = true;
    rounds_ = 0;
    silent_.clear();
    behind_.clear();
    withholding_.clear();
    deleted_ = {deleted_by};
    NodeId member = context_.next_member(NodeId{}, {});
    while (member != NodeId{} && silent_.insert(member).second)
        member = context_.next_member(member, {});
    silent_.erase(deleted_by);
}

bool BlockSearch::query_silent_members() {
    if (silent_.empty() || rounds_ == rounds_max) return false;
    ++rounds_;
    for (const NodeId member : silent_)
        context_.send(member, env::Priority::bulk, BlocksRequest{Height(INT64_MAX)});
    return true;
}

bool BlockSearch::take_reply(NodeId from, const BlocksReply& reply) {
    if (silent_.erase(from) == 0) return false;
    if (!promises_block(reply)) {
        (reply.head < block_ ? behind_ : deleted_).insert(from);
        return false;
    }
    if (tries_[from] == tries_max) {
        withholding_.insert(from);
        return false;
    }
    ++tries_[from];
    end();
    return true;
}

bool BlockSearch::is_late_reply(NodeId from, const BlocksReply& reply, Height wanted) const {
    return wanted == block_ && tries_.contains(from) && reply.blocks.empty() &&
           promises_block(reply);
}

bool BlockSearch::is_lie_suspected() const {
    if (behind_.empty() || context_.genesis.quorum_rule() != chain::QuorumRule::two_thirds)
        return false;
    uint64_t weight = 0;
    for (const chain::Member& member : context_.members.members)
        if (deleted_.contains(member.id)) weight += member.weight;
    return !consensus::includes_honest_voter(weight, context_.members.total_weight());
}

std::string BlockSearch::replies_text() const {
    std::vector<std::string> parts;
    const auto add = [&parts](std::string_view reply, const std::set<NodeId>& nodes) {
        if (nodes.empty()) return;
        parts.push_back(fmt::format("{} node{} {}", reply, nodes.size() == 1 ? "" : "s",
                                    fmt::join(nodes, ", ")));
    };
    add("deleted at", deleted_);
    add("not reached yet by", behind_);
    add("promised but not sent by", withholding_);
    add("no answer from", silent_);
    return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace holdfast::node
