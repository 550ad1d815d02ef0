// Builds the replies, and keeps a snapshot pinned for each peer that is fetching one.
#include "node/sync/sync_server.h"

#include "archive/range.h"
#include "base/portion.h"
#include "env/limits.h"
#include "ledger/queries/prove.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/state/store_layout.h"
#include "node/shared/deadlines.h"
#include "node/shared/sync_block.h"

namespace holdfast::node {
namespace {

namespace keys = ledger::keys;

constexpr size_t chunk_bytes_least = 256;

static_assert(history_changes_max >= ledger::member_changes_max);
/// The last change may exceed a page, and sizes are estimates.
static_assert(history_bytes_max >= 4 * ledger::member_changes_bytes_max);

/// More than the tag, numbers and lengths of a reply, or of one block in it.
constexpr size_t framing_bytes = 128;
constexpr size_t signer_bytes = sizeof(uint64_t) + crypto::NodeSignature::size_bytes;

// The largest block fits into a reply of its own, and the other answers fit too.
static_assert(2 * framing_bytes + chain::header_bytes_max + checkpoint_bytes_max +
                  chain::members_max * signer_bytes + chain::payload_bytes_max <=
              env::sent_bytes_max);
static_assert(framing_bytes + history_bytes_max <= env::sent_bytes_max);
static_assert(2 * chunk_bytes + chain::code_bytes_most <= env::sent_bytes_max);

/// The first block from which a peer can continue. A peer needs each block's checkpoint, and the
/// old blocks that this node fetched after a snapshot have none.
Height lowest_served(const ledger::LedgerView& reader) {
    Height lowest = reader.head().next();
    const Bytes from = keys::block_part(keys::BlockPart::checkpoint, reader.lowest_block());
    reader.view().scan(env::Column::blocks, from, [&](ByteView key, ByteView /*checkpoint*/) {
        if (key.front() == from.front()) lowest = Height(keys::read_big_endian(key.subspan(1)));
        return false;
    });
    return lowest;
}

BlocksReply read_blocks(const ledger::LedgerView& reader, Height from) {
    BlocksReply reply{.lowest = lowest_served(reader), .head = reader.head()};
    if (from >= reply.lowest) reply.blocks = read_sync_blocks(reader, from, reply.head);
    return reply;
}

// Offers the newest certified block, and not the head. The head is nearly always above that block,
// and may stay uncertified until the requesting peer has executed it too.
SnapshotOffer make_offer(const ledger::LedgerView& reader, const chain::Genesis& genesis,
                         chain::RuleSet newest) {
    SnapshotOffer offer;
    const Height height = reader.certified();
    if (height == genesis.first()) return offer;
    auto certificate = reader.certificate(height);
    auto members = reader.members(height);
    auto header = reader.header(height);
    auto checkpoint = reader.checkpoint(height);
    // The last block before a recovery needs no certificate, since the operators have named it.
    if (!certificate && reader.vouched_for(height)) certificate.emplace();
    if (!certificate || !members || !header || !checkpoint) return offer;
    // Headers of the first rules do not name the rules of the next block. If the block has a vote
    // for newer rules, a node that takes its state needs the body to see the vote. A node that
    // knows no other rules knows no votes either.
    if (const auto extra = chain::extra_of(*header);
        newest > chain::RuleSet{} && !reader.block(height) &&
        (!extra || extra->next_rules != ledger::rules_after(height, reader, genesis)))
        return offer;
    offer.block = {.header = std::move(*header), .signatures = std::move(certificate->signatures)};
    offer.members = std::move(*members);
    offer.checkpoint = std::move(*checkpoint);
    return offer;
}

}  // namespace

std::vector<SyncBlock> read_sync_blocks(const ledger::LedgerView& reader, Height from,
                                        Height upto) {
    std::vector<SyncBlock> blocks;
    size_t bytes = framing_bytes;
    for (Height height = from; height <= upto; ++height) {
        if (blocks.size() == portion(reply_blocks_max, 4) || bytes > reply_bytes_max) break;
        auto block = read_sync_block(reader, height);
        if (!block) break;
        // A program of the first release cannot read headers of newer rules, and would drop the
        // whole answer. So the answer ends before them, unless its last block has no certificate
        // and relies on a later one.
        if (!blocks.empty() &&
            block->header.extra_preimage.empty() != blocks.back().header.extra_preimage.empty() &&
            !reader.vouched_for(height.previous()))
            break;
        bytes += encoded_bytes_max(*block);
        if (bytes > env::sent_bytes_max) break;
        blocks.push_back(std::move(*block));
    }
    return blocks;
}

void SyncServer::respond(NodeId from, std::function<Buffer()> read) {
    if (jobs_ >= jobs_max) return;
    ++jobs_;
    auto reply = std::make_shared<Buffer>();
    context_.ports.lanes.run(
        env::Lane::bulk, [reply, read = std::move(read)] { *reply = read(); },
        [this, reply, from] {
            --jobs_;
            context_.ports.transport.send(from, env::Priority::bulk, *reply);
        });
}

void SyncServer::on_blocks_request(NodeId from, const BlocksRequest& request) {
    respond(from, [this, from_height = request.from] {
        return encode_message(read_blocks(context_.reader(), from_height));
    });
}

// A pinned snapshot is offered again only while the blocks after it are still here. Otherwise a
// peer that has installed it could not continue, and would request it again and again.
bool SyncServer::still_of_use(const PinnedSnapshot& held) const {
    return !held.is_sent &&
           lowest_served(context_.reader()) <= held.offer.block->header.number.next();
}

void SyncServer::on_snapshot_request(NodeId from) {
    if (context_.head.number == context_.genesis.first()) return;
    const auto place = held_.find(from);
    if (place != held_.end() && still_of_use(place->second)) {
        place->second.expires = context_.now() + held_for;
        context_.send(from, env::Priority::bulk, place->second.offer);
        return;
    }
    if (jobs_ >= jobs_max) return;
    ++jobs_;
    auto held = std::make_shared<PinnedSnapshot>();
    held->taken_at = context_.now();
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, held, genesis = context_.genesis] {
            const ledger::LedgerView reader = context_.reader();
            held->offer = make_offer(reader, genesis, context_.config.newest_rules);
            if (!held->offer.block) return;
            held->reader = reader.back_at(held->offer.block->header.number);
            if (!held->reader) held->offer = {};
        },
        [this, held, from] {
            --jobs_;
            if (!held->offer.block) return context_.send(from, env::Priority::bulk, held->offer);
            // The peer may have asked twice, and may already be fetching the first one.
            const auto [kept, fresh] = held_.try_emplace(from);
            if (fresh || !still_of_use(kept->second)) kept->second = std::move(*held);
            kept->second.expires = context_.now() + held_for;
            context_.send(from, env::Priority::bulk, kept->second.offer);
        });
}

// If this node lacks some of the changes, its reply is empty, and the peer turns to another node.
void SyncServer::on_history_request(NodeId from, const HistoryRequest& request) {
    respond(from, [this, request] {
        const ledger::LedgerView reader = context_.reader();
        auto changes = ledger::member_changes_after(reader, request.after,
                                                    std::min(request.upto, reader.certified()));
        HistoryReply history{.after = request.after, .changes = {}};
        if (changes) history.changes = std::move(*changes);
        return encode_message(history);
    });
}

void SyncServer::on_chunk_request(NodeId from, const ChunkRequest& request) {
    const auto place = held_.find(from);
    if (place == held_.end() || place->second.offer.block->header.number != request.height ||
        jobs_ >= jobs_max)
        return;
    place->second.expires = context_.now() + held_for;
    ++jobs_;
    struct Job {
        std::shared_ptr<const ledger::LedgerView> reader;
        ChunkReply reply;
        Buffer message;
    };
    auto job = std::make_shared<Job>();
    job->reader = place->second.reader;
    job->reply.height = request.height;
    job->reply.cursor = request.cursor;
    job->reply.next = request.cursor;
    context_.ports.lanes.run(
        env::Lane::bulk,
        [job] {
            job->reply.chunk = ledger::export_chunk(*job->reader, job->reply.next,
                                                    portion(chunk_bytes, chunk_bytes_least));
            job->message = encode_message(job->reply);
        },
        [this, job, from] {
            --jobs_;
            context_.ports.transport.send(from, env::Priority::bulk, job->message);
            const auto held = held_.find(from);
            if (held != held_.end() && job->reply.next.empty()) held->second.is_sent = true;
        });
}

// A repeated request selects the same blocks, so that the peer can fetch a large block in parts.
void SyncServer::on_earlier_request(NodeId from, const EarlierRequest& request) {
    respond(from, [this, request] {
        const size_t most = portion(chunk_bytes, 8 * chunk_bytes_least);
        const Bytes all = archive::read_backwards(context_.reader(), request.upto, most);
        const size_t offset = std::min<size_t>(request.offset, all.size());
        const size_t size = std::min(most, all.size() - offset);
        return encode_message(EarlierReply{.upto = request.upto,
                                           .offset = request.offset,
                                           .total = all.size(),
                                           .bytes = to_bytes(ByteView(all).subspan(offset, size))});
    });
}

void SyncServer::on_tick() {
    std::erase_if(held_, [this, now = context_.now()](const auto& one) {
        return one.second.expires < now || (context_.is_observer(one.first) &&
                                            one.second.taken_at + held_for_observer_max < now);
    });
}

std::optional<Instant> SyncServer::deadline() const {
    std::optional<Instant> earliest;
    for (const auto& [peer, held] : held_)
        earliest = earliest_of({earliest, held.expires + Duration(1)});
    return earliest;
}

}  // namespace holdfast::node
