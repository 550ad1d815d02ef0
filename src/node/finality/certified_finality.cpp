// Execution, certificates, changes of members, and catching up with what is certified.
#include "node/finality/certified_finality.h"

#include "base/check.h"
#include "base/overload.h"
#include "base/sometimes.h"
#include "ledger/history/pruning.h"
#include "ledger/rules/rules_vote.h"
#include "node/members/observing.h"
#include "node/shared/deadlines.h"
#include "node/shared/engine_view.h"

namespace holdfast::node {
namespace {

/// Blocks delivered but not executed. With more, the node proposes nothing.
constexpr size_t pipeline_busy_depth = 16;
/// The same while blocks are slow. Transactions then wait in the pool, where a higher tip goes
/// first, and not in ordered blocks, which nothing overtakes.
constexpr size_t pipeline_busy_depth_if_slow = 2;
/// A member of a private ledger that has attested so recently may still be at the newest blocks.
constexpr Duration attestation_lag_max = 5s;
/// Below the newest certified block.
constexpr uint64_t checkpoint_epochs_kept = 2;

}  // namespace

CertifiedFinality::CertifiedFinality(Parts parts)
    : Finality(std::move(parts)),
      attestor_(context_, {.certified = [this] { on_certified(); },
                           .diverged =
                               [this](std::string why) {
                                   parts_.stop({.code = errc::diverged, .detail = std::move(why)});
                               }}),
      sync_(context_, parts_.ledger, parts_.pipeline,
            {.caught_up = [this] { on_caught_up(); },
             .jumped = [this](const chain::Header& header,
                              const chain::MemberSet& members) { on_jumped(header, members); },
             .saving = [this](Height below) { return parts_.archive.saving(below); },
             .import_ended = [this] { parts_.archive.on_import_ended(); }}) {
    if (context_.observes)
        feed_.emplace(context_, context_.feeder, parts_.pipeline, sync_,
                      [this] { return parts_.readiness.members_at(); });
}

void CertifiedFinality::start() {
    attestor_.start();
    parts_.certified(attestor_.certified());
}

void CertifiedFinality::on_neighbours() {
    parts_.host.step(consensus::Neighbours{context_.neighbours});
    if (feed_) feed_->request();
}

consensus::Base CertifiedFinality::base() {
    const ledger::LedgerView reader = context_.reader();
    const Height applied = head_for_engine();
    if (applied < context_.head.number)
        members_ahead_ = {.boundary = context_.head.number,
                          .members = engine_members(context_.members)};
    return {.applied = applied,
            .checkpoint = reader.checkpoint(applied).value_or(Bytes{}),
            .members = engine_members(reader.members(applied).value_or(context_.members)),
            .origin = engine_origin(reader, applied),
            .earlier = {},
            .final = {}};
}

// Members come first: requests and transactions of followers get half of the capacity at most.
bool CertifiedFinality::accepts_from(NodeId from, const Message& message) const {
    if (!context_.is_follower(from)) return true;
    if (!Peers::follower_may_send(message)) return false;
    if (std::holds_alternative<BlocksReply>(message)) return true;
    if (std::holds_alternative<Transactions>(message)) return !parts_.intake.is_half_full();
    return !parts_.sync_server.is_half_busy();
}

void CertifiedFinality::on_message(NodeId from, Message& message) {
    if (const auto* sent = std::get_if<Attestations>(&message);
        sent != nullptr && !sent->attestations.empty() && context_.genesis.traits().is_private)
        attested_[from] = {.height = sent->attestations.back().height,
                           .received_at = context_.now()};
    std::visit(
        Overload{
            [&](Attestations& it) {
                attestor_.on_attestations(from, it);
                // The next payload may wait for a block that this member has now executed.
                if (parts_.pipeline.depth() > 0) parts_.proposer.poke();
            },
            [&](AttestationRetry& it) { attestor_.on_attestation_retry(from, it.attestation); },
            [&](chain::Certificate& it) { attestor_.on_certificate(it); },
            [&](CertificatesRequest& it) { attestor_.on_certificates_request(from, it); },
            [&](Certificates& it) { attestor_.on_certificates(from, it); },
            [&](BlocksReply& it) { sync_.on_blocks(from, it); },
            [&](SnapshotOffer& it) { sync_.on_offer(from, it); },
            [&](ChunkReply& it) { sync_.on_chunk(from, it); },
            [&](HistoryReply& it) { sync_.on_history(from, it); },
            [&](FeedReply& it) {
                if (feed_) feed_->on_reply(from, it);
            },
            [](auto&) { CHECK(false, "node: a message that is the node's own"); },
        },
        message);
}

void CertifiedFinality::on_executed(PipelineItem& item) {
    const ledger::Executed& executed = *item.executed;
    const Height height = executed.block.header.number;
    // A peer that does not know the newer rules has used the old ones, and will notice. It executed
    // the same order.
    const bool is_outdated = item.by_first_rules && !executed.block.header.extra_preimage.empty();
    if (is_outdated) HF_SOMETIMES("node.block_of_an_outdated_peer");
    if (item.expected_hash && *item.expected_hash != executed.block.hash && !is_outdated) {
        parts_.stop(
            {.code = errc::diverged,
             .detail = fmt::format(
                 "block {} from a peer executes to {} here, not to {}: one of the two is wrong; "
                 "compare `holdfast verify` on both, and run `holdfast init --rejoin "
                 "--discard-store` on the wrong one",
                 height, to_hex0x(executed.block.hash.view()),
                 to_hex0x(item.expected_hash->view()))});
        return;
    }
    if (executed.is_at_turn) return context_.ports.events.on_turn({}, {});
    const chain::MemberSet attesting = context_.members;
    context_.counters.transactions_executed += executed.block.transactions.size();
    if (executed.next_genesis) take_parameters(height.next(), *executed.next_genesis);
    move_head(executed.block.header, executed.block.hash);
    if (executed.members_changed) {
        change_members(executed.members);
        log_if_outside();
    }
    parts_.peers.on_executed(executed);
    parts_.intake.on_executed(executed);
    context_.ports.events.on_block(item.executed);
    if (item.certified_by) {
        attestor_.on_executed_certified(*item.certificate, *item.certified_by);
    } else {
        attestor_.on_executed(height, executed.block.hash, attesting);
        if (item.certificate) attestor_.on_certificate(*item.certificate);
    }
    change_rules(height.next(), executed.next_rules);
    if (executed.next_genesis) announce_parameters();
    // At the end of an epoch, the engine waits for the next voters, whether they change or not.
    if (executed.members_changed || context_.genesis.is_boundary(height)) {
        members_ahead_ = {.boundary = height, .members = engine_members(executed.members)};
        // A member that every quorum needs cannot wait for the end of an epoch after it has lost
        // its journal: consensus/bft/README.md.
        may_flush_later_ =
            !executed.members_changed && !consensus::is_unanimous(members_ahead_->members);
        announce_members();
    }
    parts_.reads.on_executed(context_.head.number);
    sync_.on_executed();
    if (feed_) feed_->request();
    carry_out_forgets();
    prune();
    if (context_.genesis.is_boundary(height)) shorten_checkpoints();
    parts_.proposer.on_executed(*item.payload);
    parts_.proposer.poke();
}

// With `bft`, a checkpoint has a certificate of its own, which is nearly half of an empty block.
// Only an engine that continues from that block needs it, and can also do without. Proofs, links
// and snapshots use the certificate of attestations. A block without any checkpoint is not served.
void CertifiedFinality::shorten_checkpoints() {
    const uint64_t kept = checkpoint_epochs_kept * context_.genesis.bft.epoch_blocks;
    const Height certified = attestor_.certified();
    if (certified.value <= kept || std::exchange(is_shortening_, true)) return;
    const auto has_more = std::make_shared<bool>(false);
    context_.ports.lanes.run(
        env::Lane::execute,
        [&store = context_.ports.store, keep_from = certified - kept, has_more] {
            *has_more = ledger::replace_checkpoints(store, keep_from, unchecked_checkpoint());
        },
        [this, has_more] {
            is_shortening_ = false;
            if (*has_more && !context_.stopped()) shorten_checkpoints();
        });
}

void CertifiedFinality::log_if_outside() const {
    if (!context_.is_member() && !context_.observes)
        context_.log().warn(
            "node", "this node is no member: it follows for as long as its peers let it in");
}

void CertifiedFinality::on_certified() {
    parts_.certified(attestor_.certified());
    announce_members();
    parts_.proposer.poke();
}

// The engine continues without the members that leave, and the certificate allows that. No node may
// need these members for it again, so it is flushed first.
//
// If the members stay the same, the engine need not wait for the flush: after a power cut, their
// journals have the blocks, and they certify them again. It waits only for the flush of the epoch
// before, which limits that work.
void CertifiedFinality::announce_members() {
    if (!members_ahead_ || !attestor_.has_certificate(members_ahead_->boundary)) return;
    // If the engine has not reached the boundary itself, it learns by which block the ledger did.
    if (parts_.host.delivered() < members_ahead_->boundary) {
        members_ahead_.reset();
        return on_caught_up();
    }
    if (may_flush_later_ && is_flushing_epoch_) return;
    consensus::MembersChanged change = *std::exchange(members_ahead_, std::nullopt);
    if (!may_flush_later_)
        return context_.once_flushed(
            [this, change = std::move(change)]() mutable { parts_.host.step(std::move(change)); });
    is_flushing_epoch_ = true;
    context_.once_flushed([this] {
        is_flushing_epoch_ = false;
        announce_members();
    });
    parts_.host.step(std::move(change));
}

void CertifiedFinality::on_jumped(const chain::Header& header, const chain::MemberSet& members) {
    context_.ports.events.on_jumped(header);
    if (context_.awaited && header.number >= context_.awaited->height)
        return context_.ports.events.on_turn({}, {});
    const chain::Genesis genesis =
        ledger::genesis_at(context_.reader(), context_.genesis, header.number.next());
    const bool is_tuned = genesis != context_.genesis;
    if (is_tuned) take_parameters(header.number.next(), genesis);
    move_head(header, chain::header_hash(header));
    if (members != context_.members) {
        change_members(members);
        log_if_outside();
    }
    change_rules(header.number.next(),
                 ledger::rules_after(header.number, context_.reader(), context_.genesis));
    attestor_.on_snapshot(header.number);
    parts_.certified(attestor_.certified());
    parts_.peers.on_jumped();
    parts_.archive.on_jumped();
    parts_.pipeline.on_jumped();
    parts_.intake.on_jumped();
    if (is_tuned) announce_parameters();
    parts_.reads.on_executed(header.number);
}

// At the end of an epoch, the engine stops until a quorum of the outgoing set has certified the
// last block: that set may still need this node's vote to agree on it. The blocks before need no
// certificate of their own: a node that has just fetched them may lack a few.
Height CertifiedFinality::head_for_engine() const {
    const Height head = context_.head.number;
    const bool waits = context_.genesis.is_boundary(head) && !attestor_.has_certificate(head);
    return waits ? head.previous() : head;
}

// The engine continues from the ledger's head, which must not be lost again: so it is flushed
// first. The block is read now, because pruning or a snapshot may delete it during the flush.
void CertifiedFinality::on_caught_up() {
    if (feed_) return feed_->request();
    const Height position = head_for_engine();
    if (position <= context_.genesis.first()) return;
    const ledger::LedgerView reader = context_.reader();
    const auto checkpoint = reader.checkpoint(position);
    const auto members = reader.members(position);
    // A snapshot is replacing the block. That sync ends here too.
    if (!checkpoint && sync_.active()) return;
    CHECK(checkpoint && members, "node: the block just synced is not in the store");
    // A promoted observer sent it. The engine asks again, and that one has later blocks.
    if (!can_resume_at(*checkpoint, context_.genesis)) return;
    const consensus::Synced synced{.position = position,
                                   .checkpoint = *checkpoint,
                                   .members = engine_members(*members),
                                   .origin = engine_origin(reader, position)};
    context_.once_flushed([this, synced] { parts_.host.step(synced); });
}

// A node that is behind gets the state of the newest certified block, and executes the blocks after
// it. The certificates may wait for the signature of that very node.
Height CertifiedFinality::keep_from(Height wanted) const {
    return std::min(wanted, attestor_.certified());
}

bool CertifiedFinality::is_busy(size_t done_elsewhere) const {
    const Pipeline& pipeline = parts_.pipeline;
    if (pipeline.bytes() >= 2 * pipeline.working_bytes()) return true;
    return pipeline.depth() >= done_elsewhere + (pipeline.is_slow() ? pipeline_busy_depth_if_slow
                                                                    : pipeline_busy_depth);
}

// Otherwise blocks without certificates would pile up. But where members do not need each other,
// any of them may be away for long.
std::string CertifiedFinality::hold() const {
    if (const auto disputed = attestor_.disputed())
        return fmt::format(
            "members computed different hashes for block {}, so it can have no certificate; "
            "compare `holdfast verify` on the members and replace the wrong",
            *disputed);
    const uint64_t lag = context_.head.number - attestor_.certified();
    if (context_.genesis.traits().members_vote &&
        lag > context_.genesis.parameters.certificate_lag_max)
        return fmt::format("the newest certified block is {} behind the head; {}", lag,
                           attestor_.waits_for_backup()
                               ? "this node signs only what its backup has, so repair the backup"
                               : "start the members that are down");
    return {};
}

// There is a block at least every empty interval. If a node sees none, there may be no leader, or
// no peer may hear this node. Or it is a future member that knows the members of genesis only, and
// they may all be gone. In each case, another peer may have blocks. A node without a seat gets no
// blocks unasked: it asks more often while there are any, so that it is close when it gets its
// seat.
Duration CertifiedFinality::stall_timeout() const {
    constexpr Duration follower = 1s;
    constexpr Duration follower_at_work = 250ms;
    constexpr Duration least = 2s;
    constexpr int64_t intervals = 4;
    if (!context_.is_member()) return sync_.found_blocks() ? follower_at_work : follower;
    if (parts_.host.leader() == NodeId{}) return least;
    const std::chrono::milliseconds interval(context_.genesis.parameters.empty_interval_ms);
    return std::max<Duration>(least, intervals * interval);
}

void CertifiedFinality::poll_when_quiet() {
    if (!context_.genesis.traits().members_vote) return;  // then no peer has blocks for this node
    if (sync_.active()) moved_at_ = context_.now();
    if (context_.now() < moved_at_ + stall_timeout()) return;
    moved_at_ = context_.now();
    sync_.explore();
}

void CertifiedFinality::on_tick() {
    attestor_.on_tick();
    if (feed_)
        feed_->on_tick();
    else
        poll_when_quiet();
    sync_.on_tick();
}

std::optional<Instant> CertifiedFinality::deadline() const {
    if (feed_) return earliest_of({attestor_.deadline(), sync_.deadline(), feed_->deadline()});
    const bool polls = context_.genesis.traits().members_vote && !context_.is_member();
    return earliest_of({attestor_.deadline(), sync_.deadline(),
                        polls ? std::optional(moved_at_ + stall_timeout()) : std::nullopt});
}

bool CertifiedFinality::is_far_behind() const {
    return sync_.active() &&
           (context_.is_member() || sync_.target() > context_.head.number + Sync::trail_max);
}

// The members of a private ledger have no connections. Only their attestations show that they run.
uint64_t CertifiedFinality::count_signers() const {
    const auto signs = [this](const chain::Member& member) {
        if (member.id == context_.config.self) return true;
        const auto last = attested_.find(member.id);
        return last != attested_.end() &&
               (last->second.height >= context_.head.number ||
                context_.now() < last->second.received_at + attestation_lag_max);
    };
    return static_cast<uint64_t>(std::ranges::count_if(context_.members.members, signs));
}

void CertifiedFinality::describe(NodeStatus& status) const {
    if (context_.genesis.traits().is_private) status.members_in_touch = count_signers();
    status.certified = attestor_.certified();
    status.is_member = context_.is_member();
    status.queues.emplace_back("uncertified", attestor_.pending());
    if (!is_declared_observer(context_)) return;
    status.is_observer = true;
    status.follows = context_.feeder;
    status.agreement = {.role = "observer",
                        .leader = std::nullopt,
                        .final = context_.head.number,
                        .last = context_.head.number,
                        .members_epoch = context_.members.epoch,
                        .note = feed_->note()};
}

}  // namespace holdfast::node
