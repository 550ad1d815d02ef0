// A source can only withhold blocks. The heights that members report show when it does.
#include "node/observers/feed.h"

#include "chain/receipt.h"
#include "node/members/observing.h"

namespace holdfast::node {
namespace {

constexpr Duration feed_look_interval = 1s;
/// The time-out doubles with each source that fails: this node's own network may be the slow one.
constexpr Duration source_timeout_min = 1s, source_timeout_max = 8s;
constexpr size_t members_queried_in_a_look = 2;
/// With so many blocks to execute, no more are requested.
constexpr size_t fed_blocks_max = 256;

bool is_certified(const SyncBlock& block, Height height, const chain::MemberSet& members,
                  const Hash32& instance, chain::QuorumRule rule, const crypto::KnownKeys& keys) {
    const auto& certificate = block.certificate;
    return block.header.number == height && chain::extra_of(block.header) && certificate &&
           certificate->height == height &&
           certificate->block_hash == chain::header_hash(block.header) &&
           chain::verify_certificate(*certificate, members, instance, rule, keys) &&
           block.header.transactions_root == chain::ordered_root(block.transactions);
}

bool changes_members(const SyncBlock& block, const Hash32& members) {
    const auto extra = chain::extra_of(block.header);
    return !extra || extra->next_members_hash != members;
}

}  // namespace

Feed::Feed(const Context& context, NodeId& feeder, Pipeline& pipeline, Sync& sync,
           std::function<Height()> members_at)
    : context_(context),
      feeder_(feeder),
      pipeline_(pipeline),
      sync_(sync),
      members_at_(std::move(members_at)),
      source_(context),
      watch_(context),
      look_at_(context.now()),
      fed_at_(context.now()),
      chosen_at_(context.now()),
      source_timeout_(source_timeout_min) {}

// The last blocks before a recovery have no certificates, and a new node may prefer a snapshot.
bool Feed::needs_sync() const {
    return context_.awaited || (context_.config.catch_up_blocks_max != 0 &&
                                context_.head.number == context_.genesis.first());
}

bool Feed::is_receiving() const {
    return requested_ && source_.is_connected(feeder_) && watch_.has_begun(request_);
}

void Feed::request() {
    if (const NodeId chosen = source_.choose(); chosen != feeder_ && !is_receiving()) {
        feeder_ = chosen;
        is_slow_ = false;
        chosen_at_ = context_.now();
        requested_.reset();
    }
    const Height next = pipeline_.next_height();
    if (feeder_ == NodeId{} || requested_ == next || is_checking_ || context_.stopped() ||
        !sync_.is_idle() || needs_sync() || pipeline_.depth() >= fed_blocks_max ||
        pipeline_.bytes() >= pipeline_.working_bytes() || context_.head.number < members_change_at_)
        return;
    requested_ = next;
    context_.send(feeder_, env::Priority::bulk, FeedRequest{next});
    request_ = watch_.begin(feeder_);
}

void Feed::on_reply(NodeId from, FeedReply& reply) {
    if (from != feeder_ || reply.from != requested_) return;
    requested_.reset();
    if (reply.blocks.empty()) {
        if (!context_.is_observer(from)) sync_.explore();
        return give_up(from, "lacks the next block, or its certificate");
    }
    watch_.on_reply(request_);
    const auto members = std::make_shared<const chain::MemberSet>(context_.members);
    const auto last = std::ranges::find_if(reply.blocks, [hash = members->hash()](const auto& one) {
        return changes_members(one, hash);
    });
    if (last != reply.blocks.end()) reply.blocks.erase(std::next(last), reply.blocks.end());

    is_checking_ = true;
    const auto sent = std::make_shared<FeedReply>(std::move(reply));
    const auto is_valid = std::make_shared<bool>(true);
    context_.ports.lanes.run(
        env::Lane::verify,
        [sent, is_valid, members, instance = context_.instance, keys = context_.voting_keys,
         rule = context_.genesis.quorum_rule()] {
            for (size_t i = 0; i < sent->blocks.size() && *is_valid; ++i)
                *is_valid =
                    is_certified(sent->blocks[i], sent->from + i, *members, instance, rule, *keys);
        },
        [this, sent, is_valid, members, from] {
            is_checking_ = false;
            if (!*is_valid) {
                ++context_.counters.messages_refused;
                return give_up(from, "sent a block without a valid certificate");
            }
            if (sync_.is_idle() && sent->from == pipeline_.next_height())
                take(from, sent->blocks, members);
            if (is_slow_) leave_slow_source();
            request();
        });
}

void Feed::take(NodeId from, std::span<SyncBlock> blocks,
                const std::shared_ptr<const chain::MemberSet>& signers) {
    fed_at_ = context_.now();
    if (changes_members(blocks.back(), signers->hash()))
        members_change_at_ = blocks.back().header.number;
    for (SyncBlock& block : blocks) {
        if (context_.is_observer(from)) block.checkpoint = unchecked_checkpoint();
        ++context_.counters.blocks_synced;
        context_.counters.signatures_verified += block.certificate->signatures.size();
        pipeline_.deliver_synced(block, signers);
    }
}

// After a member, the next request waits for the next look: all sources may fail alike.
void Feed::give_up(NodeId peer, std::string_view why) {
    source_.give_up(peer, why);
    requested_.reset();
    is_slow_ = false;
    chosen_at_ = context_.now();
    if (context_.is_observer(peer) && source_.choose() != peer) request();
}

void Feed::leave_slow_source() {
    source_.leave_slow(feeder_);
    source_timeout_ = std::min(2 * source_timeout_, source_timeout_max);
    requested_.reset();
    is_slow_ = false;
    chosen_at_ = context_.now();
}

// No block is that high, so the reply has only the member's height.
void Feed::query_members() {
    for (size_t i = 0; i < members_queried_in_a_look; ++i) {
        queried_ = context_.next_member(queried_);
        if (std::ranges::binary_search(context_.neighbours, queried_))
            context_.send(queried_, env::Priority::bulk, BlocksRequest{Height(INT64_MAX)});
    }
}

void Feed::judge_source() {
    constexpr int64_t intervals = 4;
    const Instant now = context_.now();
    const std::chrono::milliseconds interval(context_.genesis.parameters.empty_interval_ms);
    const bool is_behind = pipeline_.next_height() <= std::exchange(expected_, members_at_());
    if (!is_behind && now < fed_at_ + feed_look_interval + intervals * interval) {
        source_timeout_ = source_timeout_min;
        is_slow_ = false;
        return;
    }
    // While blocks wait for their execution, a faster source would not help.
    if (!requested_ || pipeline_.depth() > 0 || now < chosen_at_ + source_timeout_) return;
    const ReplyWatch::Verdict verdict = watch_.judge(request_);
    if (verdict == ReplyWatch::Verdict::too_slow) return leave_slow_source();
    is_slow_ = verdict == ReplyWatch::Verdict::arriving || now < request_.sent_at + source_timeout_;
    if (is_slow_) return;
    source_timeout_ = std::min(2 * source_timeout_, source_timeout_max);
    give_up(feeder_, is_behind ? "sent its blocks too late" : "sent no blocks");
}

void Feed::on_tick() {
    if (context_.now() < look_at_) return;
    look_at_ = context_.now() + feed_look_interval;
    if (!sync_.is_idle()) return;
    if (needs_sync()) return sync_.explore();
    query_members();
    judge_source();
    request();
}

}  // namespace holdfast::node
