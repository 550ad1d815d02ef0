// One request at a time, each to another peer, with a pause after each answer: nothing waits for
// it.
#include "node/archive/earlier_blocks.h"

#include "archive/range.h"
#include "base/portion.h"
#include "base/sometimes.h"
#include "ledger/history/block_records.h"
#include "node/archive/piece_fetch.h"

namespace holdfast::node {
namespace {

/// An older program does not know the request, and does not answer.
constexpr Duration request_timeout = 5s;
constexpr Duration look_again = 1s;
constexpr Duration passed_over_for = 30s;
/// An answer has one block, or several small ones.
constexpr uint64_t bytes_max = 256 << 20;
static_assert(bytes_max >= std::max(chunk_bytes, ledger::block_records_bytes_max));

}  // namespace

void EarlierBlocks::start() {
    is_lacking_ = context_.config.blocks_kept == 0 && context_.genesis.traits().members_vote;
    requested_.reset();
    next_ = context_.now();
}

std::optional<Instant> EarlierBlocks::deadline() const {
    return is_lacking_ && !is_busy_ ? std::optional(next_) : std::nullopt;
}

void EarlierBlocks::on_tick() {
    if (!is_lacking_ || is_busy_ || context_.now() < next_) return;
    if (requested_ && watch_.judge(request_) == ReplyWatch::Verdict::arriving) {
        next_ = context_.now() + ReplyWatch::look_interval;
        return;
    }
    if (requested_) pass_over();
    look();
}

void EarlierBlocks::look() {
    const Height lowest = context_.reader().lowest_block();
    if (lowest <= archived().next()) {
        is_lacking_ = false;
        if (std::exchange(is_logged_, false))
            context_.log().info("archive", "blocks from {} on are here", lowest);
        return;
    }
    next_ = context_.now() + look_again;
    if (is_fetching_()) return;
    const NodeId source = next_source();
    if (source == NodeId{}) return;
    if (!std::exchange(is_logged_, true))
        context_.log().info("archive", "blocks {} to {} are fetched from peers", archived().next(),
                            lowest.previous());
    source_ = source;
    requested_ = lowest.previous();
    bytes_.clear();
    began_ = context_.now();
    send_request();
}

void EarlierBlocks::send_request() {
    next_ = context_.now() + request_timeout;
    context_.send(source_, env::Priority::bulk,
                  EarlierRequest{.upto = *requested_, .offset = bytes_.size()});
    request_ = watch_.begin(source_);
}

// In turn, so that no peer has all the work.
NodeId EarlierBlocks::next_source() {
    std::erase_if(passed_over_,
                  [now = context_.now()](const auto& one) { return one.second <= now; });
    std::set<NodeId> peers;
    for (const NodeId one : peers_with_old_blocks(context_))
        if (!passed_over_.contains(one)) peers.insert(one);
    if (peers.empty()) return {};
    const auto next = peers.upper_bound(source_);
    return next != peers.end() ? *next : *peers.begin();
}

void EarlierBlocks::pass_over() {
    passed_over_[source_] = context_.now() + passed_over_for;
    requested_.reset();
}

void EarlierBlocks::on_reply(NodeId from, EarlierReply& reply) {
    if (is_busy_ || from != source_ || reply.upto != requested_ || reply.offset != bytes_.size())
        return;
    // Each part renews the time-out, so only the last may be short.
    const bool is_short = reply.bytes.size() < portion(chunk_bytes, 1) &&
                          reply.offset + reply.bytes.size() < reply.total;
    if (reply.bytes.empty() || is_short || reply.total > bytes_max) {
        pass_over();
        return look();
    }
    append(bytes_, reply.bytes);
    if (bytes_.size() < reply.total) return send_request();
    check();
}

void EarlierBlocks::check() {
    is_busy_ = true;
    auto fetched = std::make_shared<Fetched>(
        Fetched{.from = archived().next(), .upto = *requested_, .bytes = std::move(bytes_)});
    bytes_.clear();
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, fetched] {
            const ledger::LedgerView reader = context_.reader();
            fetched->is_outdated = reader.lowest_block() != fetched->upto.next();
            auto blocks = archive::decode_range(fetched->bytes);
            if (fetched->is_outdated) return;
            if (!blocks) {
                fetched->error = "they cannot be read";
                return;
            }
            blocks->erase(blocks->begin(), blocks->lower_bound(fetched->from));
            auto good = ledger::check_earlier_blocks(reader, *blocks);
            if (good)
                fetched->good = std::move(*good);
            else
                fetched->error = describe(good.error());
        },
        [this, fetched] { on_checked(fetched); });
}

void EarlierBlocks::on_checked(const std::shared_ptr<Fetched>& fetched) {
    if (!fetched->good) {
        is_busy_ = false;
        next_ = context_.now();
        if (fetched->is_outdated) return requested_.reset();
        HF_SOMETIMES("node.bad_earlier_blocks_refused");
        context_.log().warn("archive", "node {} sent something else than old blocks: {}", source_,
                            fetched->error);
        return pass_over();
    }
    context_.ports.lanes.run(
        env::Lane::execute,
        [this, fetched] {
            ledger::put_earlier_blocks(context_.ports.store, std::move(*fetched->good));
        },
        [this, fetched] {
            HF_SOMETIMES("node.earlier_blocks_fetched");
            is_busy_ = false;
            requested_.reset();
            next_ = context_.now() + rest_after(fetched->bytes.size(), context_.now() - began_);
        });
}

}  // namespace holdfast::node
