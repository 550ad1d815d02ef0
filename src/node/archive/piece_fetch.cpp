// One pending request for each piece, for the next part of it.
#include "node/archive/piece_fetch.h"

#include "base/sometimes.h"
#include "chain/genesis/genesis_lists.h"
#include "crypto/hash.h"
#include "env/limits.h"
#include "ledger/history/block_records.h"

namespace holdfast::node {

// No piece is larger than its range.
static_assert(piece_bytes_max >= chain::archive_range_bytes_max + ledger::block_records_bytes_max);
static_assert(piece_bytes_max <= env::stored_bytes_max);

namespace {

constexpr Duration piece_timeout = 5s;

}  // namespace

std::vector<NodeId> peers_with_old_blocks(const Context& context) {
    std::vector<NodeId> peers;
    peers.reserve(context.members.members.size());
    for (const chain::Member& member : context.members.members) peers.push_back(member.id);
    // A member that lost its seat keeps its pieces until another one has them.
    for (const NodeId former : context.outsiders.former_members) peers.push_back(former);
    // A follower is never unreachable, and a member that a recovery has given up may never return.
    for (const NodeId connected : context.neighbours)
        if (context.is_follower(connected) || context.outsiders.has_given_up(connected))
            peers.push_back(connected);
    std::erase_if(peers, [&](NodeId one) {
        return one == context.config.self || context.is_unreachable(one);
    });
    return peers;
}

void PieceFetch::begin(PieceId id, const Hash32& name, std::vector<NodeId> from, Done done) {
    const auto [place, is_new] = fetches_.try_emplace(id);
    place->second.done.push_back(std::move(done));
    if (!is_new) return;
    place->second.name = name;
    place->second.sources.assign(from.begin(), from.end());
    place->second.due = context_.now();  // without sources, the next tick reports that
    if (!from.empty()) send_request(id, place->second);
}

void PieceFetch::send_request(const PieceId& id, Fetch& fetch) {
    fetch.due = context_.now() + piece_timeout;
    context_.send(fetch.sources.front(), env::Priority::bulk,
                  PieceRequest{.id = id, .offset = fetch.bytes.size()});
    fetch.request = watch_.begin(fetch.sources.front());
}

void PieceFetch::request_from_next(const PieceId& id) {
    Fetch& fetch = fetches_.at(id);
    fetch.bytes.clear();
    fetch.is_checked = false;
    if (!fetch.sources.empty()) fetch.sources.pop_front();
    if (fetch.sources.empty()) return finish(id, nullptr);
    send_request(id, fetch);
}

void PieceFetch::on_reply(NodeId from, PieceReply& reply) {
    const auto place = fetches_.find(reply.id);
    if (place == fetches_.end()) return;
    Fetch& fetch = place->second;
    if (fetch.is_checked || fetch.sources.empty() || fetch.sources.front() != from ||
        reply.offset != fetch.bytes.size())
        return;
    if (reply.bytes.empty() || reply.total > piece_bytes_max) return request_from_next(reply.id);
    append(fetch.bytes, reply.bytes);
    if (fetch.bytes.size() >= reply.total) return check(reply.id, fetch);
    // Each part renews the time-out, so only the last may be short.
    if (reply.bytes.size() < chunk_bytes) return request_from_next(reply.id);
    send_request(reply.id, fetch);
}

void PieceFetch::check(const PieceId& id, Fetch& fetch) {
    fetch.is_checked = true;
    auto piece = make_buffer(std::move(fetch.bytes));
    fetch.bytes.clear();
    auto is_good = std::make_shared<bool>(false);
    context_.ports.lanes.run(
        env::Lane::verify,
        [piece, is_good, name = fetch.name] { *is_good = crypto::sha256(*piece) == name; },
        [this, piece, is_good, id] {
            if (*is_good) return finish(id, piece);
            HF_SOMETIMES("node.bad_piece_refused");
            context_.log().warn("archive", "node {} sent something else than piece {} of range {}",
                                fetches_.at(id).sources.front(), id.piece, id.range);
            request_from_next(id);
        });
}

void PieceFetch::finish(const PieceId& id, const Buffer& piece) {
    const auto done = std::move(fetches_.at(id).done);
    fetches_.erase(id);
    for (const Done& one : done) one(piece);
}

void PieceFetch::on_tick() {
    std::vector<PieceId> late;
    for (auto& [id, fetch] : fetches_) {
        if (fetch.is_checked || fetch.due > context_.now()) continue;
        if (!fetch.sources.empty() && watch_.judge(fetch.request) == ReplyWatch::Verdict::arriving)
            fetch.due = context_.now() + ReplyWatch::look_interval;
        else
            late.push_back(id);
    }
    for (const PieceId& id : late)
        if (fetches_.contains(id)) request_from_next(id);
}

std::optional<Instant> PieceFetch::deadline() const {
    std::optional<Instant> earliest;
    for (const auto& [id, fetch] : fetches_)
        if (!fetch.is_checked && (!earliest || fetch.due < *earliest)) earliest = fetch.due;
    return earliest;
}

}  // namespace holdfast::node
