// Fetching blocks, and choosing chains by their work. One request is pending at a time.
#include "node/sync/work_sync.h"

#include "base/check.h"
#include "base/sometimes.h"
#include "consensus/proof_of_work.h"

namespace holdfast::node {
namespace {

constexpr Duration work_retry_timeout = 2s;
/// Fetched blocks stay in memory until they have more work than the chain here. The limit is above
/// the number of blocks that are not final, which such a chain has to outweigh.
constexpr size_t chain_blocks_max = 4096;
constexpr size_t chain_bytes_max = 64 << 20;
/// How long a finding is reported. The engine requests another search three times a minute.
constexpr Duration finding_kept = 60s;
/// This finding is kept for longer, since a whole chain had to be fetched for it.
constexpr Duration outweighed_kept = 600s;
/// The time allowed for fetching that chain. Its work is not known before all of it is here.
constexpr Duration parted_timeout = 60s;
/// The time in which a source must show more work than the chain here, however slow the line is.
constexpr Duration more_work_timeout = 1200s;

constexpr std::string_view parted = "its chain parts from what is final here";
constexpr std::string_view too_early = "it sends a block that is ahead of the clock here";
constexpr std::string_view arrives_slowly =
    "its blocks arrive slowly, perhaps because of this node's own line";
constexpr std::string_view too_old = "it keeps no blocks so old";

}  // namespace

void WorkSync::on_catch_up(const consensus::CatchUp& wanted) {
    if (phase_ != Phase::idle) return;
    first_ = from_ = wanted.from;
    target_ = wanted.upto;
    source_ = wanted.source;
    tried_ = lacking_ = 0;
    context_.log().info("sync", "behind: at block {}, fetching up to {} from peers",
                        context_.head.number, target_);
    phase_ = Phase::wanted;
    if (hooks_.is_level()) begin();
}

// Begins an attempt above the newest final block, and not above the head, because the peer may have
// other blocks between the two.
void WorkSync::begin() {
    const ledger::LedgerView reader = context_.reader();
    const Height base = from_.previous();
    const auto hash = reader.block_hash(base);
    const auto checkpoint = reader.checkpoint(base);
    if (!hash || !checkpoint) return finish("what is final here was pruned");
    chain_.clear();
    chain_bytes_ = 0;
    parent_hash_ = *hash;
    parent_checkpoint_ = *checkpoint;
    next_ = from_;
    slow_since_ = context_.now();
    request();
}

void WorkSync::request() {
    if (source_ == NodeId{} && !context_.neighbours.empty()) source_ = context_.neighbours.front();
    if (source_ == NodeId{}) return finish("no peer can be reached");
    phase_ = Phase::requesting;
    retry_at_ = context_.now() + work_retry_timeout;
    context_.send(source_, env::Priority::bulk, BlocksRequest{next_});
    request_ = watch_.begin(source_);
}

void WorkSync::try_next_peer(std::string_view why) {
    context_.log().info("sync", "node {} is of no use for catching up: {}", source_, why);
    if (why == too_old && from_ == first_) ++lacking_;
    from_ = first_;
    if (++tried_ > context_.neighbours.size()) {
        const bool no_peer_has_them = lacking_ == tried_;
        if (no_peer_has_them) left_behind_until_ = context_.now() + finding_kept;
        return finish(no_peer_has_them ? "no peer has the blocks between"
                                       : "no peer has more work to show");
    }
    choose_next_peer();
    begin();
}

void WorkSync::choose_next_peer() {
    const auto next = std::ranges::upper_bound(context_.neighbours, source_);
    source_ = next == context_.neighbours.end() ? NodeId{} : *next;
}

// A slow source is replaced only here, where its blocks are executed, because the next peer may not
// have its chain. If that peer fails, the blocks that have become final are not fetched again.
void WorkSync::request_next_batch() {
    const bool has_had_turn = was_slow_ && context_.now() >= slow_since_ + ReplyWatch::slow_turn;
    if (has_had_turn) {
        first_ = from_ = std::max(first_, context_.reader().final().next());
        choose_next_peer();
    }
    if (has_had_turn || !was_slow_) slow_since_ = context_.now();
    request();
}

/// The source's chain branches off below the final blocks here, because the network was divided for
/// too long. Begins again further down, to find the last block in common and compare the work from
/// there. Returns false if there is no point in that, or no lower block.
bool WorkSync::step_back() {
    // This chain was compared not long ago.
    if (source_ == outweighed_by_ && context_.now() < outweighed_until_) return false;
    if (from_ == first_) give_up_at_ = context_.now() + parted_timeout;
    const uint64_t distance = first_ - from_ + 1;  // twice as far each time
    const Height from(from_.value > distance ? from_.value - distance : 1);
    const ledger::LedgerView reader = context_.reader();
    const Height base = from.previous();
    if (from == from_ || !reader.block_hash(base) || !reader.checkpoint(base)) return false;
    from_ = from;
    begin();
    return true;
}

WorkSync::Finding WorkSync::finding() const {
    if (context_.now() < left_behind_until_) return Finding::left_behind;
    return context_.now() < outweighed_until_ ? Finding::outweighed : Finding::none;
}

// Nothing is retried here, since the engine asks again as long as it is behind.
void WorkSync::finish(std::string_view why) {
    context_.log().info("sync", "at block {}: {}", context_.head.number, why);
    phase_ = Phase::idle;
    retry_at_.reset();
    chain_.clear();
    chain_bytes_ = 0;
}

void WorkSync::on_blocks(NodeId from, BlocksReply& reply) {
    if (phase_ != Phase::requesting || from != source_ || context_.stopped()) return;
    if (reply.lowest > next_) return try_next_peer(too_old);
    const Height before = next_;
    for (SyncBlock& block : reply.blocks) {
        if (block.header.number < next_) continue;  // the answer to an earlier, repeated request
        const auto error = take(block);
        if (error == parted && chain_.empty() && step_back()) return;
        if (error == too_early && is_worth_more()) break;
        if (!error.empty()) return try_next_peer(error);
        if (from_ < first_ && context_.now() > give_up_at_)
            return try_next_peer("it takes long to show a chain that parts below what is final");
    }
    head_there_ = reply.head;
    was_slow_ = context_.now() >= request_.sent_at + ReplyWatch::slow_reply;
    if (is_worth_more()) {
        phase_ = Phase::ready;
        retry_at_.reset();
        if (hooks_.is_level()) replace();
        return;
    }
    if (next_ == before) return try_next_peer("it has no more work to show");
    if (chain_.size() > chain_blocks_max || chain_bytes_ > chain_bytes_max)
        return try_next_peer("it sends much with little work in it");
    if (context_.now() > slow_since_ + more_work_timeout) return try_next_peer(arrives_slowly);
    request();
}

/// Appends the block to `chain_`. Returns why it does not follow, or nothing if it does.
std::string_view WorkSync::take(SyncBlock& block) {
    const auto extra = chain::extra_of(block.header);
    if (!extra || block.header.number != next_) return "it sends blocks out of order";
    if (block.header.parent_hash != parent_hash_) return parted;
    const auto proven = hooks_.prove(parent_checkpoint_, block.checkpoint);
    if (!proven) return "it sends a block without proof of work";
    // The payload starts with the result of the block before. So this block's work confirms that
    // one, and the next block's work confirms this one.
    if (proven->payload != consensus::payload_digest(parent_hash_.view(), extra->payload_hash))
        return "it sends work that was done for another block";
    // A late time lowers the work that later blocks need, and makes earlier ones final.
    const WallMillis latest =
        context_.common_time() + context_.genesis.parameters.clock_ahead_max_ms;
    if (std::max(proven->time_ms, extra->time_ms) > latest) return too_early;
    parent_hash_ = chain::header_hash(block.header);
    parent_checkpoint_ = block.checkpoint;
    ++next_;
    for (const Bytes& raw : block.transactions) chain_bytes_ += raw.size();
    chain_.push_back({.block = std::move(block), .hash = parent_hash_, .work = proven->work});
    return {};
}

// Reads the head from the store, and not from the context: the lane may be rolling back the block
// that the context still names.
U256 WorkSync::work_here() const {
    const ledger::LedgerView reader = context_.reader();
    const Height head = reader.head();
    if (head.value == 0) return {};
    const auto parent = reader.checkpoint(head.previous());
    const auto checkpoint = reader.checkpoint(head);
    CHECK(parent && checkpoint, "node: what is not final has its marks");
    const auto proven = hooks_.prove(*parent, *checkpoint);
    CHECK(proven, "node: the head's mark follows its parent's");
    return proven->work;
}

// The work of the newest fetched block does not count, since that block will not be executed yet.
bool WorkSync::is_worth_more() const {
    return chain_.size() > 1 && chain_[chain_.size() - 2].work > work_here();
}

void WorkSync::on_level() {
    if (context_.stopped()) return;
    if (phase_ == Phase::wanted) return begin();
    if (phase_ == Phase::ready) return replace();
    if (phase_ != Phase::executing) return;
    // The engine continues from the ledger's head, which must not be lost again.
    context_.once_flushed([this] {
        hooks_.resume();
        if (chain_.empty() || head_there_ < next_) return finish("caught up");
        request_next_batch();
    });
}

// Rolls the ledger back to the last block in common, and executes the fetched chain from there. The
// ledger may have moved since the blocks were fetched, so the comparison is repeated first.
void WorkSync::replace() {
    const ledger::LedgerView reader = context_.reader();
    const Height base = chain_.front().block.header.number.previous();
    if (!is_worth_more() || reader.block_hash(base) != chain_.front().block.header.parent_hash)
        return finish("the ledger has moved on meanwhile");
    while (chain_.size() > 1 &&
           reader.block_hash(chain_.front().block.header.number) == chain_.front().hash)
        chain_.pop_front();
    const Height fork = chain_.front().block.header.number.previous();
    if (fork < reader.final()) {
        // Perhaps a dead branch: other peers may have more work on top of the final blocks here.
        outweighed_by_ = source_;
        outweighed_until_ = context_.now() + outweighed_kept;
        return try_next_peer("more work is done below what is final here");
    }
    HF_SOMETIMES("pow.more_work_fetched");
    left_behind_until_ = outweighed_until_ = {};
    phase_ = Phase::executing;
    hooks_.pause();
    if (fork < context_.head.number) pipeline_.roll_back(fork);
    for (; chain_.size() > 1; chain_.pop_front()) {
        pipeline_.deliver_synced(chain_.front().block);
        ++context_.counters.blocks_synced;
    }
    chain_bytes_ = 0;
}

// A miner worked for a block on which no honest node builds, or the peer sent only a part of the
// block. In both cases, the block that was executed here belongs to no chain.
void WorkSync::on_wrong_block(Height height) {
    HF_SOMETIMES("pow.wrong_block_fetched");
    context_.log().warn("sync", "block {} of node {} executes to another hash here", height,
                        source_);
    chain_.clear();
    pipeline_.clear();
    pipeline_.roll_back(height.previous());
}

void WorkSync::on_tick() {
    if (!retry_at_ || context_.now() < *retry_at_) return;
    retry_at_.reset();
    if (phase_ != Phase::requesting) return;
    const ReplyWatch::Verdict verdict = watch_.judge(request_);
    if (verdict == ReplyWatch::Verdict::silent) return try_next_peer("it does not answer");
    if (verdict == ReplyWatch::Verdict::too_slow) return try_next_peer(arrives_slowly);
    retry_at_ = context_.now() + ReplyWatch::look_interval;
}

}  // namespace holdfast::node
