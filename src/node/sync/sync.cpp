// Blocks are fetched as long as any member keeps them. Otherwise a snapshot comes first, unless it
// would delete old states.
#include "node/sync/sync.h"

namespace holdfast::node {

Sync::Sync(const Context& context, ledger::Ledger& ledger, Pipeline& pipeline, Hooks hooks)
    : context_(context),
      pipeline_(pipeline),
      hooks_(std::move(hooks)),
      source_(context),
      blocks_(context, pipeline, source_, [this] { finish_if_caught_up(); }),
      search_(context),
      snapshot_(context, ledger, source_,
                {.taken = [this](const SnapshotOffer& taken) { on_snapshot(taken); },
                 .saving = hooks_.saving,
                 .import_ended = hooks_.import_ended}) {}

void Sync::on_catch_up(const consensus::CatchUp& wanted) {
    blocks_.need(wanted.upto);
    is_notable_ = true;
    if (active()) return;
    context_.log().info("sync", "behind: at block {}, fetching up to {} from peers",
                        context_.head.number, blocks_.target());
    source_.want(SyncGoal::blocks);
    // An open request of `explore` is replaced unless its reply is arriving, since its peer may be
    // down. The source that the engine names is known to run.
    if (source_.is_receiving()) return;
    source_.start_with(wanted.source);
    blocks_.start();
}

void Sync::explore() {
    if (source_.wanted() != SyncGoal::nothing || context_.stopped()) return;
    source_.next();
    source_.want(SyncGoal::news);
    blocks_.look_for_more();
    blocks_.start();
}

void Sync::on_blocks(NodeId from, BlocksReply& reply) {
    if (is_searching()) return on_search_reply(from, reply);
    if (!source_.expects_blocks(from)) return snapshot_.on_blocks(from, reply);
    const Height next = pipeline_.next_height();
    if (active() && search_.is_late_reply(from, reply, next)) return;
    if (blocks_.is_repeated(reply)) return;
    const bool has_deleted = reply.lowest > next;
    if (!has_deleted && !reply.blocks.empty()) source_.on_blocks();
    if (!has_deleted) source_.on_useful_reply();
    if (source_.wanted() == SyncGoal::news && !learn_news(from, reply)) return;
    is_by_choice_ = !has_deleted;
    if (prefers_snapshot(from, reply.head)) {
        context_.log().info("sync", "node {} is at block {}; fetching a snapshot", from,
                            reply.head);
        return fetch_snapshot();
    }
    if (!has_deleted) return blocks_.on_blocks(reply);
    blocks_.pause();
    search_.start(next, from);
    continue_search();
}

// A search is over as soon as the engine has delivered its block, since the node then needs another
// one.
bool Sync::is_searching() const {
    return source_.wanted() == SyncGoal::blocks && !context_.stopped() &&
           search_.is_open_for(pipeline_.next_height());
}

void Sync::continue_search() {
    source_.stop_waiting();
    if (!search_.query_silent_members()) return on_block_not_found();
    source_.retry_within(BlockSearch::round_time);
}

void Sync::on_search_reply(NodeId from, const BlocksReply& reply) {
    if (search_.take_reply(from, reply)) {
        source_.start_with(from);
        return blocks_.start();
    }
    if (search_.have_all_replied()) on_block_not_found();
}

// A node without old states does not wait for silent members: they may never return, and the ledger
// may need its vote. It fetches the blocks below its snapshot later.
void Sync::on_block_not_found() {
    search_.end();
    const Height next = pipeline_.next_height();
    if (context_.config.old_states && next > context_.genesis.first().next())
        return wait_for_operator();
    context_.log().info("sync", "no member has sent block {} ({}); fetching a snapshot", next,
                        search_.replies_text());
    fetch_snapshot();
}

// No peer can give old states back. The node keeps asking, since a member with the block may
// return.
void Sync::wait_for_operator() {
    const Height next = pipeline_.next_height();
    if (!search_.is_lie_suspected()) {
        waiting_text_ = fmt::format(
            "no member has sent block {} ({}). A snapshot would delete this node's old states, so "
            "the node waits. Start a member that keeps the block. Or give up the old states: take "
            "a backup, set store.old_states = false, and restart this node",
            next, search_.replies_text());
        if (std::exchange(waits_for_, next) != next)
            context_.log().warn("sync", "{}", waiting_text_);
    }
    search_.forget_tries();
    if (!context_.observes || context_.awaited) return source_.retry_later();
    // An observer returns to its feed, which also asks the observer that this one follows.
    source_.want(SyncGoal::nothing);
    source_.stop_waiting();
}

void Sync::fetch_snapshot() {
    source_.on_useful_reply();
    source_.want(SyncGoal::snapshot);
    blocks_.pause();
    snapshot_.start();
}

// Only a node without blocks has the choice: a snapshot deletes the blocks and the old states that
// are here, and they may be the last copy.
bool Sync::prefers_snapshot(NodeId from, Height its_head) {
    const uint64_t most = context_.config.catch_up_blocks_max;
    const Height first = context_.genesis.first();
    return most != 0 && its_head > first + most && pipeline_.next_height() == first.next() &&
           tried_by_choice_.insert(from).second;
}

// A node that chose a snapshot does not wait for one, because the source has the blocks. The source
// may lack a certified block just because it needs this node's attestation.
void Sync::on_offer(NodeId from, SnapshotOffer& offer) {
    if (is_by_choice_ && !offer.block && snapshot_.expects_offer(from))
        return source_.give_up("it has no snapshot yet");
    snapshot_.on_offer(from, offer);
}

// Takes the reply to `explore`. Returns false if the peer has no block that is new here.
bool Sync::learn_news(NodeId from, const BlocksReply& reply) {
    const Height next = pipeline_.next_height();
    blocks_.raise_target(reply.head);
    found_ = reply.head >= next;
    source_.want(found_ ? SyncGoal::blocks : SyncGoal::nothing);
    if (!found_) {
        source_.stop_waiting();
        return false;
    }
    is_notable_ = !blocks_.is_trailing() || reply.head > next + trail_max;
    if (is_notable_ && left_behind().empty())
        context_.log().info("sync", "behind: at block {}, node {} is at {}", context_.head.number,
                            from, reply.head);
    return true;
}

void Sync::on_snapshot(const SnapshotOffer& taken) {
    const chain::Header& header = taken.block->header;
    hooks_.jumped(header, taken.members);
    context_.log().info("sync", "snapshot of block {} is in place", header.number);
    source_.want(SyncGoal::blocks);
    finish_if_caught_up();
    if (active()) blocks_.request();
}

void Sync::on_executed() {
    if (source_.wanted() != SyncGoal::blocks) return;
    finish_if_caught_up();
    if (active()) blocks_.on_executed();
}

void Sync::finish_if_caught_up() {
    if (source_.wanted() != SyncGoal::blocks || !blocks_.is_done()) return;
    source_.want(SyncGoal::nothing);
    source_.stop_waiting();
    search_.end();
    snapshot_.on_caught_up();
    if (is_notable_) context_.log().info("sync", "caught up at block {}", context_.head.number);
    hooks_.caught_up();
}

void Sync::on_tick() {
    if (!source_.deadline() || context_.now() < *source_.deadline()) return;
    if (source_.wanted() == SyncGoal::snapshot && !context_.stopped())
        return snapshot_.on_timeout();
    if (source_.on_timeout() == ReplyWatch::Verdict::arriving) return;
    // The peer has not replied. The next peer is asked when the node explores again.
    if (source_.wanted() == SyncGoal::news) source_.want(SyncGoal::nothing);
    if (source_.wanted() == SyncGoal::nothing || context_.stopped()) return;
    finish_if_caught_up();
    if (!active()) return;
    if (is_searching()) return continue_search();
    if (blocks_.is_full()) return source_.retry_later();
    source_.next();
    blocks_.request();
}

}  // namespace holdfast::node
