// It reads fewer kinds of messages, and no header with more than Ethereum's fields.
#include "sim/world/first_release.h"

#include <algorithm>

#include "consensus/bft/messages.h"
#include "consensus/raft/messages.h"
#include "node/shared/messages.h"

namespace holdfast::sim {
namespace {

/// Kinds count from 0, and new ones come last. No other engine has new ones.
constexpr size_t node_kinds = 15, raft_kinds = 8, bft_kinds = 10;

bool reads(const chain::Header& header) {
    return header.extra_preimage.empty();
}
bool reads(const node::SyncBlock& block) {
    return reads(block.header);
}
bool reads(const chain::MemberChange& change) {
    return reads(change.block.header);
}

}  // namespace

bool first_release_reads(ByteView message, chain::EngineKind engine) {
    const auto decoded = node::decode_message(message);
    if (!decoded || decoded->index() >= node_kinds) return false;
    if (const auto* of_engine = std::get_if<node::EngineMessage>(&*decoded)) {
        if (engine == chain::EngineKind::bft) {
            const auto body = bft::decode(of_engine->bytes);
            return body && body->index() < bft_kinds;
        }
        if (engine != chain::EngineKind::raft) return true;
        const auto raft_message = raft::decode(of_engine->bytes);
        return raft_message && raft_message->body.index() < raft_kinds;
    }
    if (const auto* reply = std::get_if<node::BlocksReply>(&*decoded))
        return std::ranges::all_of(reply->blocks, [](const auto& it) { return reads(it); });
    if (const auto* offer = std::get_if<node::SnapshotOffer>(&*decoded))
        return !offer->block || reads(offer->block->header);
    if (const auto* reply = std::get_if<node::HistoryReply>(&*decoded))
        return std::ranges::all_of(reply->changes, [](const auto& it) { return reads(it); });
    return true;
}

}  // namespace holdfast::sim
