// Replies leave in rounds, so their number does not grow with the number of blocks.
#include "node/observers/feed_server.h"

#include "node/sync/sync_server.h"

namespace holdfast::node {
namespace {

/// Short, since it adds to the lag, and certificates of small blocks come in batches anyway.
constexpr Duration feed_round = 5ms;

struct FeedBatch {
    std::vector<NodeId> peers;
    Buffer reply;
    Height next;  ///< the first block that the reply says nothing about
};

void read_batch(const ledger::LedgerView& reader, Height from, Height upto, FeedBatch& batch) {
    FeedReply reply{.from = from, .blocks = read_sync_blocks(reader, from, upto)};
    const auto lacks_certificate = [](const SyncBlock& block) { return !block.certificate; };
    reply.blocks.erase(std::ranges::find_if(reply.blocks, lacks_certificate), reply.blocks.end());
    batch.next = from + std::max<size_t>(reply.blocks.size(), 1);
    batch.reply = encode_message(std::move(reply));
}

}  // namespace

Height FeedServer::last_for(NodeId peer) const {
    const auto& removed = context_.outsiders.removed_observers;
    const auto place = removed.find(peer);
    return place == removed.end() ? certified_ : std::min(certified_, place->second);
}

bool FeedServer::is_due(NodeId peer, const Subscriber& subscriber) const {
    return subscriber.wanted && *subscriber.wanted <= last_for(peer);
}

bool FeedServer::hold(NodeId from, const FeedRequest& request) {
    Subscriber& subscriber = subscribers_[from];
    subscriber.wanted.reset();
    const bool is_old = request.from < certified_ && certified_ - request.from > reply_blocks_max;
    if (is_old || request.from < subscriber.unsent) return false;
    subscriber.wanted = request.from;
    is_due_ = is_due_ || is_due(from, subscriber);
    return true;
}

void FeedServer::send_old(NodeId to, const FeedRequest& request) {
    const auto batch = std::make_shared<FeedBatch>();
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, batch, from = request.from, upto = last_for(to)] {
            read_batch(context_.reader(), from, upto, *batch);
        },
        [this, batch, to] {
            context_.ports.transport.send(to, env::Priority::bulk, batch->reply);
        });
}

void FeedServer::on_certified(Height upto) {
    certified_ = upto;
    is_due_ = std::ranges::any_of(
        subscribers_, [this](const auto& one) { return is_due(one.first, one.second); });
}

// Not on the bulk lane: a flush of the store can occupy that for a second.
void FeedServer::on_tick() {
    if (!is_due_ || is_reading_ || context_.now() < next_round_) return;
    is_due_ = false;
    is_reading_ = true;
    next_round_ = context_.now() + feed_round;
    const auto batches = std::make_shared<std::map<std::pair<Height, Height>, FeedBatch>>();
    for (const auto& [peer, subscriber] : subscribers_)
        if (is_due(peer, subscriber))
            (*batches)[{*subscriber.wanted, last_for(peer)}].peers.push_back(peer);
    context_.ports.lanes.run(
        env::Lane::verify,
        [this, batches] {
            const ledger::LedgerView reader = context_.reader();
            for (auto& [range, batch] : *batches)
                read_batch(reader, range.first, range.second, batch);
        },
        [this, batches] {
            is_reading_ = false;
            for (const auto& [range, batch] : *batches)
                for (const NodeId peer : batch.peers) {
                    Subscriber& subscriber = subscribers_.at(peer);
                    subscriber.unsent = batch.next;
                    if (subscriber.wanted < batch.next) subscriber.wanted.reset();
                    context_.ports.transport.send(peer, env::Priority::bulk, batch.reply);
                }
            on_certified(certified_);
        });
}

}  // namespace holdfast::node
