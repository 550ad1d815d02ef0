// Execution of blocks that may be rolled back, and the work on new ones.
#include "node/finality/work_finality.h"

#include "base/check.h"
#include "consensus/proof_of_work.h"
#include "ledger/rules/rules_vote.h"
#include "node/shared/engine_view.h"

namespace holdfast::node {

WorkFinality::WorkFinality(Parts parts)
    : Finality(std::move(parts)),
      work_sync_(
          context_, parts_.pipeline,
          {.prove = [this](ByteView parent,
                           ByteView checkpoint) { return parts_.host.prove(parent, checkpoint); },
           .is_level = [this] { return is_level(); },
           .pause = [this] { parts_.host.pause(); },
           .resume = [this] { resume_engine(); }}) {}

consensus::Base WorkFinality::base() {
    const ledger::LedgerView reader = context_.reader();
    const Height applied = context_.head.number;
    return {.applied = applied,
            .checkpoint = reader.checkpoint(applied).value_or(Bytes{}),
            .members = engine_members(reader.members(applied).value_or(context_.members)),
            .earlier = earlier_checkpoints(),
            .final = reader.final()};
}

bool WorkFinality::accepts_from(NodeId /*from*/, const Message& message) const {
    return Peers::any_peer_may_send(message);
}

void WorkFinality::on_message(NodeId from, Message& message) {
    if (auto* blocks = std::get_if<BlocksReply>(&message)) work_sync_.on_blocks(from, *blocks);
}

void WorkFinality::on_neighbours() {
    parts_.host.step(consensus::Neighbours{context_.neighbours});
}

void WorkFinality::on_seal(const consensus::Seal& effect) {
    CHECK(context_.ports.miner != nullptr, "node: there is work, and no miner to do it");
    sealing_ = effect.request_id;
    context_.ports.miner->seek(
        effect.header, effect.target, [this, request_id = effect.request_id](uint64_t nonce) {
            if (sealing_ == request_id)
                parts_.host.step(consensus::Sealed{.request_id = request_id, .nonce = nonce});
        });
}

void WorkFinality::on_cancel(consensus::RequestId request_id) {
    if (check_waits_ && check_waits_->request_id == request_id) check_waits_.reset();
    if (sealing_ != request_id || sealing_ == consensus::RequestId{}) return;
    sealing_ = {};
    context_.ports.miner->stop();
}

bool WorkFinality::may_check(const consensus::Check& effect) {
    if (is_level()) return true;
    check_waits_ = effect;
    return false;
}

// The engine's questions are about the block delivered last.
bool WorkFinality::is_level() const {
    return !parts_.host.holds_orders() && parts_.pipeline.depth() == 0;
}

void WorkFinality::on_level() {
    carry_out_forgets();
    if (const auto check = std::exchange(check_waits_, {})) parts_.check(*check);
    // If the check was answered at once, the next block may already be in the pipeline.
    if (is_level()) work_sync_.on_level();
    parts_.proposer.poke();
}

void WorkFinality::on_executed(PipelineItem& item) {
    if (item.kind == PipelineItem::Kind::roll_back) on_rolled_back(item);
    if (item.kind == PipelineItem::Kind::block) on_block(item);
    if (!context_.stopped() && is_level()) on_level();
}

void WorkFinality::on_block(PipelineItem& item) {
    const ledger::Executed& executed = *item.executed;
    context_.counters.transactions_executed += executed.block.transactions.size();
    move_head(executed.block.header, executed.block.hash);
    if (executed.members_changed) change_members(executed.members);
    parts_.intake.on_executed(executed);
    context_.ports.events.on_block(item.executed);
    change_rules(executed.block.header.number.next(), executed.next_rules);
    if (item.expected_hash && *item.expected_hash != executed.block.hash)
        work_sync_.on_wrong_block(executed.block.header.number);
    prune();
}

void WorkFinality::on_rolled_back(PipelineItem& item) {
    if (!item.taken)
        return parts_.stop({.code = item.taken.error().code,
                            .detail = item.taken.error().detail +
                                      "; run `holdfast verify`, and `holdfast init --rejoin` if it "
                                      "finds anything wrong"});
    const ledger::LedgerView reader = context_.reader();
    const Height head = item.ordered.height;
    const auto header = reader.header(head);
    const auto hash = reader.block_hash(head);
    const auto members = reader.members(head);
    CHECK(header && hash && members, "node: the block that is the head again is in the store");
    context_.log().info("node", "{} blocks are rolled back, down to {}", item.taken->blocks.size(),
                        head);
    context_.counters.blocks_rolled_back += item.taken->blocks.size();
    move_head(*header, *hash);
    if (*members != context_.members) change_members(*members);
    change_rules(head.next(), ledger::rules_after(head, reader, context_.genesis));
    parts_.intake.on_rolled_back(*item.taken);
    context_.ports.events.on_rolled_back(
        std::make_shared<const ledger::RolledBack>(std::move(*item.taken)));
}

/// The checkpoints of all blocks that may be rolled back, and of the one below them.
std::vector<Bytes> WorkFinality::earlier_checkpoints() const {
    std::vector<Bytes> checkpoints;
    const ledger::LedgerView reader = context_.reader();
    for (Height height = std::max(reader.final(), Height(1)); height < context_.head.number;
         ++height) {
        auto checkpoint = reader.checkpoint(height);
        CHECK(checkpoint.has_value(), "node: what is not final has its marks");
        checkpoints.push_back(std::move(*checkpoint));
    }
    return checkpoints;
}

void WorkFinality::resume_engine() {
    const Height position = context_.head.number;
    parts_.host.resume({.position = position,
                        .checkpoint = context_.reader().checkpoint(position).value_or(Bytes{}),
                        .members = engine_members(context_.members),
                        .earlier = earlier_checkpoints()});
}

Status WorkFinality::set_mining(bool on) {
    parts_.host.step(consensus::Admin{
        .action = on ? consensus::AdminAction::start_mining : consensus::AdminAction::stop_mining,
        .target = {}});
    return {};
}

void WorkFinality::describe(NodeStatus& status) const {
    status.certified = {};
    status.is_member = true;
    status.queues.emplace_back("uncertified", 0);
    const bool is_outweighed = work_sync_.finding() == WorkSync::Finding::outweighed;
    if (!is_outweighed && left_behind().empty()) return;
    status.agreement.note = is_outweighed ? consensus::outweighed_note : left_behind();
    status.agreement.must_rejoin = is_outweighed;
}

std::string_view WorkFinality::left_behind() const {
    if (work_sync_.finding() != WorkSync::Finding::left_behind) return {};
    return "far behind, and no peer has the blocks between: `holdfast restore` a newer backup";
}

}  // namespace holdfast::node
