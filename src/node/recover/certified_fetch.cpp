// A block is proven by its certificate, by that of a later block, or by an approved recovery that
// names it. Blocks wait in memory until then, however many replies that takes.
#include "node/recover/certified_fetch.h"

#include "base/overload.h"
#include "env/memory_device.h"
#include "ledger/history/certificates.h"
#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "node/finality/uncertified.h"
#include "node/members/observing.h"

namespace holdfast::node {
namespace {

constexpr Duration blocks_timeout = 2s, pause_after_failure = 3s;
constexpr unsigned timeouts_max = 4;

/// A certificate covers all blocks before it. A running node fetches the missing ones instead, but
/// here all participants must come to the same newest certified block. A change of members needs a
/// certificate of its own, or no peer could check the later ones.
void vouch_for_gaps(env::StateStore& store) {
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    for (Height height = reader.certified().next(); height <= reader.head(); ++height)
        if (reader.certificate(height))
            ledger::vouch(store, height);
        else if (reader.members_since(height) == height)
            return;
}

}  // namespace

struct CertifiedFetch::UnusedJournal {
    env::MemoryDevice device;
    journal::Journal journal{device};
};

CertifiedFetch::CertifiedFetch(const Outside& outside, chain::Genesis genesis, Hooks hooks)
    : outside_(outside),
      genesis_(std::move(genesis)),
      hooks_(std::move(hooks)),
      journal_(std::make_unique<UnusedJournal>()) {}

CertifiedFetch::~CertifiedFetch() = default;

Result<std::unique_ptr<CertifiedFetch>> CertifiedFetch::open(NodeId self, const Outside& outside,
                                                             const chain::Genesis& genesis,
                                                             Hooks hooks) {
    std::unique_ptr<CertifiedFetch> fetch(new CertifiedFetch(outside, genesis, std::move(hooks)));
    const Ports ports{.transport = outside.transport,
                      .lanes = *fetch,
                      .clock = outside.clock,
                      .store = outside.store,
                      .journal = fetch->journal_->journal,
                      .events = *fetch,
                      .logger = outside.logger};
    Config config;
    config.self = self;
    fetch->context_ = std::make_unique<Context>(std::move(config), ports);
    TRY(fetch->reopen());
    // Before a recovery that it knows, a store may have certificates that the recovery has voided.
    if (!fetch->is_before_recovery()) vouch_for_gaps(outside.store);
    fetch->server_.emplace(*fetch->context_);
    fetch->watch_.emplace(*fetch->context_);
    const auto needs_approval = [&it = *fetch] {
        return it.is_notice_untrusted_ || it.hooks_.keeps_votes();
    };
    fetch->missed_recovery_.emplace(*fetch->context_,
                                    MissedRecovery::Hooks{.can_vote = needs_approval,
                                                          .never_could_vote = [] { return false; },
                                                          .stop = fetch->hooks_.stop});
    return fetch;
}

Status CertifiedFetch::reopen() {
    ledger_.reset();
    ledger_ = TRY(ledger::Ledger::open(outside_.store, genesis_));
    ledger_->keep_past(outside_.keeps_old_states);
    Context& context = *context_;
    context.instance = ledger_->instance();
    context.awaited.reset();
    if (ledger_->awaited()) {
        const chain::Recovery next =
            ledger::recoveries(outside_.store)[ledger::recoveries_reached(outside_.store)];
        context.awaited = {.height = next.height, .block = next.block};
    }
    context.members = ledger_->members();
    context.head = ledger_->head_block().header;
    context.genesis = ledger_->genesis();
    context.outsiders.observers = ledger::observers(context.reader());
    return {};
}

void CertifiedFetch::run(env::Lane /*lane*/, std::function<void()> work,
                         std::function<void()> done) {
    jobs_.push_back(std::move(work));
    jobs_.push_back(std::move(done));
}

void CertifiedFetch::run_jobs() {
    for (; !jobs_.empty(); jobs_.pop_front()) jobs_.front()();
    look_at_snapshot();
}

// ------------------------------------------------------------------------------------- sources

void CertifiedFetch::on_claim(NodeId peer, Height upto, bool is_certified) {
    Source& source = sources_[peer];
    source.claimed = upto;
    source.is_certified = is_certified;
}

// The block that this store has as its newest certified one is fetched from a running node too,
// because of its checkpoint.
bool CertifiedFetch::has_more(NodeId peer) const {
    const auto found = sources_.find(peer);
    if (found == sources_.end()) return false;
    const Source& source = found->second;
    const Height certified = ledger::certified_upto(outside_.store);
    if (source.is_certified) return source.claimed > certified;
    return source.claimed > source.examined && source.claimed >= certified;
}

std::string CertifiedFetch::error_of(NodeId peer) const {
    return has_more(peer) ? sources_.at(peer).error : "";
}

std::span<const SyncBlock> CertifiedFetch::unproven(NodeId peer) const {
    const auto found = sources_.find(peer);
    return found == sources_.end() ? std::span<const SyncBlock>() : found->second.unproven;
}

// An observer that this store does not know yet is not trusted either.
bool CertifiedFetch::is_observer(NodeId peer) const {
    const auto found = sources_.find(peer);
    return ledger_->members().find(peer) == nullptr &&
           (found == sources_.end() || !found->second.is_certified);
}

void CertifiedFetch::on_tick(const std::function<bool(NodeId)>& may_use) {
    const Instant now = outside_.clock.now();
    server_->on_tick();
    if (snapshot_) {
        if (snapshot_source_->deadline().value_or(Instant::max()) <= now) snapshot_->on_timeout();
        return run_jobs();
    }
    if (is_busy() && now >= request_again_at_) on_timeout();
    if (is_busy()) return;
    // A source that has failed comes last, so that it cannot keep the others from their turn.
    std::optional<std::tuple<bool, bool, Height, NodeId>> best;
    for (const auto& [id, source] : sources_)
        if (has_more(id) && now >= source.retry_at && may_use(id))
            best = std::max(best, {{source.error.empty(), !is_observer(id), source.claimed, id}});
    if (best) begin(std::get<NodeId>(*best));
}

void CertifiedFetch::on_message(NodeId from, Message& message) {
    const bool is_snapshot = snapshot_ && from == active_;
    std::visit(Overload{[&](BlocksRequest& it) { server_->on_blocks_request(from, it); },
                        [&](SnapshotRequest&) { server_->on_snapshot_request(from); },
                        [&](HistoryRequest& it) { server_->on_history_request(from, it); },
                        [&](ChunkRequest& it) { server_->on_chunk_request(from, it); },
                        [&](BlocksReply& it) {
                            if (is_snapshot) return snapshot_->on_blocks(from, it);
                            if (from == active_) on_blocks(it);
                        },
                        [&](SnapshotOffer& it) {
                            if (is_observer(from)) it.checkpoint = unchecked_checkpoint();
                            if (is_snapshot) snapshot_->on_offer(from, it);
                        },
                        [&](HistoryReply& it) {
                            if (is_snapshot) snapshot_->on_history(from, it);
                        },
                        [&](ChunkReply& it) {
                            if (is_snapshot) snapshot_->on_chunk(from, it);
                        },
                        [](auto&) {}},
               message);
    run_jobs();
}

// A running node ignores an observer's notice. Here the observer may have the only copy of the
// newest instance, so its notice counts if it continues this store's, with valid approvals.
void CertifiedFetch::on_recovery_notice(NodeId from, ByteView recoveries, bool is_trusted) {
    const auto all = chain::decode_recoveries(recoveries);
    if (!all || (!is_trusted && !ledger::follows(*all, ledger::recoveries(outside_.store)))) return;
    context_->members = ledger_->members();
    is_notice_untrusted_ = !is_trusted;
    const auto observers = std::exchange(context_->outsiders.observers, {});
    missed_recovery_->on_announced(from, recoveries);
    context_->outsiders.observers = observers;
}

// -------------------------------------------------------------------------------------- blocks

void CertifiedFetch::begin(NodeId peer) {
    active_ = peer;
    wanted_ = std::max(ledger::certified_upto(outside_.store),
                       ledger::reader_at_head(outside_.store).first().next());
    timeouts_ = 0;
    request();
}

void CertifiedFetch::request() {
    request_again_at_ = outside_.clock.now() + blocks_timeout;
    context_->send(active_, env::Priority::bulk, BlocksRequest{wanted_});
    request_ = watch_->begin(active_);
}

void CertifiedFetch::on_timeout() {
    const ReplyWatch::Verdict verdict = watch_->judge(request_);
    if (verdict == ReplyWatch::Verdict::too_slow) return end("or the line to it is slow");
    if (verdict == ReplyWatch::Verdict::arriving)
        request_again_at_ = outside_.clock.now() + ReplyWatch::look_interval;
    else
        ++timeouts_ < timeouts_max ? request() : end("does not send the blocks that it reports");
}

void CertifiedFetch::end(std::string error) {
    Source& source = sources_[active_];
    source.unproven = std::exchange(pending_, {});
    pending_bytes_ = 0;
    if (error.empty()) source.examined = wanted_.previous();
    if (error.empty() && source.is_certified && has_more(active_))
        error = fmt::format("has no proof of block {}, which it reports", source.claimed);
    if (!error.empty()) source.retry_at = outside_.clock.now() + pause_after_failure;
    source.error = std::move(error);
    active_ = {};
    outside_.store.flush();
    if (const Status opened = reopen(); !opened) hooks_.stop(opened.error());
}

void CertifiedFetch::on_blocks(BlocksReply& reply) {
    if (reply.lowest > wanted_ && reply.head >= wanted_) {
        if (reply.lowest > ledger_->head().next()) return begin_snapshot();
        // The peer has deleted only blocks that are here.
        pending_.clear();
        wanted_ = reply.lowest;
        return request();
    }
    if (reply.head >= wanted_) {
        if (reply.blocks.empty() || reply.blocks.front().header.number != wanted_) return;
        for (SyncBlock& block : reply.blocks)
            if (!take(std::move(block))) return;
    }
    timeouts_ = 0;
    wanted_ > reply.head ? end({}) : request();
}

bool CertifiedFetch::take(SyncBlock block) {
    const ledger::LedgerView reader = ledger::reader_at_head(outside_.store);
    const Height height = wanted_;
    // The members can change only in a block that has a certificate of its own.
    const Height proven = pending_.empty() ? height.previous() : height - pending_.size() - 1;
    const chain::Recoveries all = ledger::recoveries(outside_.store);
    const CheckedBlocks checked = examine(
        std::span(&block, 1), height, height, reader.members(proven).value_or(chain::MemberSet{}),
        chain::instance_at(all, height, reader.genesis()), {}, genesis_.quorum_rule());
    const auto refuse = [this, height](std::string_view what) {
        end(fmt::format("has sent a block {} that {}", height, what));
        return false;
    };
    if (checked.hashes.empty()) return refuse("is malformed");
    const Hash32& hash = checked.hashes.front();
    if (!pending_.empty() && block.header.parent_hash != chain::header_hash(pending_.back().header))
        return refuse("does not follow the one before");
    const auto named = ledger_->awaited()
                           ? all[ledger::recoveries_reached(outside_.store)].block_at(height)
                           : std::nullopt;
    if (named && named != hash) return refuse("an earlier recovery has discarded");

    if (is_observer(active_)) {
        if (can_resume_at(block.checkpoint, genesis_) && checked.certified > 0 &&
            height >= resume_by_observer_.value_or(ResumePoint{}).height)
            resume_by_observer_ = {.height = height, .checkpoint = block.checkpoint};
        block.checkpoint = unchecked_checkpoint();
    }
    const auto certificate = checked.certified > 0 ? block.certificate : std::nullopt;
    ++wanted_;
    if (height <= reader.certified() && !certificate) return true;
    for (const Bytes& raw : block.transactions) pending_bytes_ += raw.size();
    pending_.push_back(std::move(block));
    if (pending_.size() > chain::uncertified_max || pending_bytes_ > attachment_bytes_max)
        return refuse("follows too many blocks without a certificate");
    if (!certificate && !named) return true;
    const Status written = write_proven(certificate);
    if (written) return true;
    end(describe(written.error()));
    hooks_.stop(written.error());
    return false;
}

Status CertifiedFetch::write_proven(const std::optional<chain::Certificate>& certificate) {
    const ledger::LedgerView reader = ledger::reader_at_head(outside_.store);
    const Height last = pending_.back().header.number;
    pending_bytes_ = 0;
    for (const SyncBlock& block : std::exchange(pending_, {})) {
        const Height height = block.header.number;
        const Hash32 hash = chain::header_hash(block.header);
        const Status done =
            height > ledger_->head() ? execute_sync_block(*ledger_, block) : Status();
        if (!done && done.error().code == ledger::errc::unknown_rules) return done;
        if (!done || reader.block_hash(height).value_or(hash) != hash)
            return fail(errc::diverged,
                        fmt::format("this store does not lead to block {}, which a quorum has "
                                    "certified",
                                    height));
    }
    if (last <= reader.certified()) return {};
    if (certificate) ledger::put_certificate(outside_.store, *certificate);
    ledger::vouch(outside_.store, last);
    return ledger_->is_at_turn() ? reopen() : Status();
}

// ------------------------------------------------------------------------------------ snapshots

void CertifiedFetch::begin_snapshot() {
    if (!hooks_.may_take_snapshot()) return end("has deleted the blocks that follow this store's");
    if (const Status opened = reopen(); !opened) return hooks_.stop(opened.error());
    snapshot_source_.emplace(*context_);
    snapshot_source_->start_with(active_);
    snapshot_source_->want(SyncSource::SyncGoal::snapshot);
    // No quorum runs that could rebuild pieces of the archive. The old store is set aside instead.
    snapshot_.emplace(
        *context_, *ledger_, *snapshot_source_,
        SnapshotFetch::Hooks{.taken = [this](const SnapshotOffer&) { is_snapshot_taken_ = true; },
                             .saving = [](Height) { return [] { return true; }; },
                             .import_ended = [] {}});
    snapshot_->start();
}

void CertifiedFetch::look_at_snapshot() {
    if (!snapshot_) return;
    const bool is_taken = std::exchange(is_snapshot_taken_, false);
    if (!is_taken && snapshot_source_->expects_snapshot(active_)) return;
    snapshot_.reset();
    pending_.clear();
    if (!is_taken) return end("has deleted its old blocks, and sends no valid snapshot");
    if (const Status opened = reopen(); !opened) return hooks_.stop(opened.error());
    begin(active_);
}

}  // namespace holdfast::node
