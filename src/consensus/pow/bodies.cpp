// Bodies are requested one by one along the heaviest chain of headers: only work makes this node
// download anything. If a peer does not send one in time, the next peer is asked.
#include "base/sometimes.h"
#include "consensus/pow/core.h"

namespace holdfast::pow {
namespace {

/// No peer sent it: all are asked again after so many timeouts.
constexpr int put_off_timeouts = 4;

}  // namespace

void Core::fetch() {
    for (auto& [id, peer] : peers_) {
        const Block* tip = tree_.find(peer.tip);
        const bool has_capacity =
            tip != nullptr && tip->height() < delivered_->height() + config_.headers_max / 4;
        if (peer.has_more && has_capacity) request_headers(id, peer, *tip);
    }
    if (Block* tip = best_header()) fetch_along(*tip);
}

void Core::fetch_along(Block& tip) {
    std::vector<Block*> missing;
    const Height limit =
        delivered_->height() + config_.bodies_ahead_max + config_.rules.final_depth;
    for (Block* one = &tip; one != nullptr && !one->whole; one = one->parent) {
        const bool is_here = one->payload != nullptr || fetches_.contains(one->hash);
        if (!is_here && one->height() <= limit) missing.push_back(one);
    }
    std::map<NodeId, BodiesRequest> requests;
    for (; !missing.empty() && fetches_.size() < config_.bodies_in_flight_max; missing.pop_back()) {
        Block& block = *missing.back();
        NodeId source;
        const Source found = find_source(block, source);
        if (found == Source::none) give_up(block);
        if (found != Source::found) break;
        begin_fetch(block.hash, source);
        requests[source].blocks.push_back(block.hash);
    }
    for (const auto& [id, request] : requests) send(id, request);
}

bool Core::may_have(const Peer& peer, const Block& block) const {
    const Block* tip = tree_.find(peer.tip);
    return tip != nullptr && is_in_past(block, *tip);
}

// A peer that is known to have it, or else any; of several, the least busy.
Core::Source Core::find_source(const Block& block, NodeId& source) const {
    Source result = Source::none;
    const Peer* best = nullptr;
    for (const bool known : {true, false}) {
        for (const auto& [id, peer] : peers_) {
            if (peer.muted_until || peer.lacks.contains(block.hash)) continue;
            if (may_have(peer, block) != known) continue;
            if (peer.bodies_requested >= config_.bodies_in_flight_per_peer_max) {
                result = Source::busy;
            } else if (best == nullptr || peer.bodies_requested < best->bodies_requested) {
                best = &peer;
                source = id;
            }
        }
        if (best != nullptr) return Source::found;
        if (result == Source::busy) return result;
    }
    return result;
}

// Every body that is here is sent on request: its header is sealed, so its work is done.
void Core::on_bodies_request(NodeId from, const BodiesRequest& request) {
    for (const Hash32& hash : request.blocks) {
        const Block* block = tree_.find(hash);
        const bool is_here = block != nullptr && block->payload != nullptr && block->seen != 0;
        if (is_here) {
            send(from, Body{.block = hash, .payload = block->payload});
        } else {
            send(from, BodyNotFound{hash});
        }
    }
}

// A body that does not match its header says nothing about the block: else any peer could spoil a
// good one for all.
void Core::on_body(NodeId from, const Body& body) {
    if (!fetches_.contains(body.block)) return;
    Block* block = tree_.find(body.block);
    if (block == nullptr || block->payload != nullptr) return end_fetch(body.block);
    if (consensus::payload_digest(*body.payload) != block->header.payload) {
        HF_SOMETIMES("pow.wrong_body");
        ++counters_.wrong_bodies;
        return mute(from);
    }
    end_fetch(body.block);
    if (body.payload->size() > config_.rules.payload_bytes_max) {
        ++counters_.bad_blocks;
        tree_.mark_bad(*block);
        return;
    }
    keep_body(*block, body.payload);
}

// Written before it is sent or delivered, and used once that is durable.
void Core::keep_body(Block& block, Buffer payload) {
    block.payload = std::move(payload);
    block.put_off.reset();
    out_.blocks.push_back(block.hash);
}

void Core::on_body_not_found(NodeId from, const BodyNotFound& response) {
    const auto fetch = fetches_.find(response.block);
    if (fetch != fetches_.end() && fetch->second.from == from)
        fail_fetch(response.block, Failure::refused);
}

void Core::begin_fetch(const Hash32& hash, NodeId source) {
    ++peers_.at(source).bodies_requested;
    fetches_[hash] = {.from = source, .due = now_ + config_.request_timeout};
}

void Core::end_fetch(const Hash32& hash) {
    const auto fetch = fetches_.find(hash);
    if (fetch == fetches_.end()) return;
    const auto peer = peers_.find(fetch->second.from);
    if (peer != peers_.end() && peer->second.bodies_requested > 0) --peer->second.bodies_requested;
    fetches_.erase(fetch);
}

// The next peer is asked or, if there is none, all again after a while.
void Core::fail_fetch(const Hash32& hash, Failure failure) {
    const NodeId from = fetches_.at(hash).from;
    end_fetch(hash);
    if (const auto peer = peers_.find(from); peer != peers_.end()) {
        constexpr size_t lacks_max = 1000;
        if (peer->second.lacks.size() >= lacks_max) peer->second.lacks.clear();
        peer->second.lacks[hash] = failure == Failure::refused;
    }
    Block* block = tree_.find(hash);
    if (block == nullptr || block->payload != nullptr) return;
    NodeId next;
    const Source found = find_source(*block, next);
    if (found == Source::none) return give_up(*block);
    if (found == Source::busy) return;  // its turn comes
    HF_SOMETIMES("pow.next_peer_for_a_body");
    begin_fetch(hash, next);
    send(next, BodiesRequest{{hash}});
}

void Core::give_up(Block& block) {
    HF_SOMETIMES("pow.nobody_gives_a_body");
    bool is_refused = false;  // else it seems to be lost on the way
    for (auto& [id, peer] : peers_) {
        const auto lacks = peer.lacks.find(block.hash);
        if (lacks == peer.lacks.end()) continue;
        is_refused = is_refused || lacks->second;
        peer.lacks.erase(lacks);
    }
    block.put_off = now_ + (is_refused ? put_off_timeouts : 1) * config_.request_timeout;
    if (!is_refused) return;
    // A peer whose chain contains it may have it only in its ledger.
    for (const auto& [id, peer] : peers_)
        if (!peer.muted_until && may_have(peer, block))
            return catch_up(tree_.find(peer.tip)->height(), id);
}

void Core::fail_fetches_from(NodeId id) {
    std::vector<Hash32> lost;
    for (const auto& [hash, fetch] : fetches_)
        if (fetch.from == id) lost.push_back(hash);
    for (const Hash32& hash : lost) fail_fetch(hash, Failure::late);
}

}  // namespace holdfast::pow
