// A snapshot is taken in steps: the offer, the history of the members, the state, the import.
#include "node/sync/snapshot_fetch.h"

#include "base/sometimes.h"
#include "chain/receipt.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::node {
namespace {

/// The pause before the node checks again whether the disk has space for its archive pieces.
constexpr Duration pause_without_space = 10s;
/// The pause before a peer without a certified block is asked again. It will soon have one.
constexpr Duration pause_without_offer = 200ms;
/// A third of the time for which a source keeps a snapshot without a request.
constexpr Duration offer_renewal_interval = 10s;

/// Whether the block may change the rules without its header showing that. By the first rules, no
/// header names the rules of the next block: only a vote in the body does.
bool may_hold_vote(const chain::Header& header) {
    return header.extra_preimage.empty() && header.transactions_root != chain::empty_trie_root();
}

/// Decodes the transactions without recovering their senders, which a vote does not need. Returns
/// null if they are not the transactions of the header.
std::optional<chain::Block> block_of(const SyncBlock& sent) {
    if (sent.header.transactions_root != chain::ordered_root(sent.transactions))
        return std::nullopt;
    chain::Block block{.header = sent.header, .hash = {}, .transactions = {}};
    for (const Bytes& raw : sent.transactions) {
        auto transaction = chain::decode_transaction(raw);
        if (!transaction) return std::nullopt;
        chain::RecoveredTransaction whole;
        whole.transaction = std::move(*transaction);
        block.transactions.push_back(
            std::make_shared<const chain::RecoveredTransaction>(std::move(whole)));
    }
    return block;
}

/// The members of the last change below `height`, unless a recovery has replaced them since.
chain::MemberSet voters_of(Height height, chain::MemberSet members, const chain::Recoveries& all) {
    for (const chain::Recovery& one : all)
        if (one.height < height && one.members.epoch > members.epoch) members = one.members;
    return members;
}

}  // namespace

void SnapshotFetch::start() {
    phase_ = Phase::offer;
    request();
}

void SnapshotFetch::request() {
    renewed_at_ = context_.now();
    switch (phase_) {
        case Phase::offer:
            return source_.send_request(SnapshotRequest{});
        case Phase::history:
            return source_.send_request(HistoryRequest{
                .after = history_requested_.value_or(Height(0)), .upto = last_of_history()});
        case Phase::body:
            return source_.send_request(BlocksRequest{offer_.block->header.number});
        case Phase::chunks:
            return source_.send_request(
                ChunkRequest{.height = offer_.block->header.number, .cursor = cursor_});
        case Phase::importing:
            return;
    }
}

// One chunk may take longer than the source keeps its snapshot. Every release keeps it longer when
// it is asked for the offer again, and the repeated offer is ignored here.
void SnapshotFetch::renew_offer() {
    if (phase_ == Phase::offer || context_.now() < renewed_at_ + offer_renewal_interval) return;
    renewed_at_ = context_.now();
    context_.send(source_.id(), env::Priority::bulk, SnapshotRequest{});
}

void SnapshotFetch::on_timeout() {
    const ReplyWatch::Verdict verdict = source_.on_timeout();
    if (verdict == ReplyWatch::Verdict::arriving) return renew_offer();
    if (phase_ == Phase::importing) return finish_import();
    if (phase_ == Phase::offer)
        source_.next();
    else if (verdict == ReplyWatch::Verdict::too_slow)
        return source_.drop();
    else if (++retries_ > retries_max)
        return source_.give_up("it stopped sending its snapshot");
    request();
}

// The members before the offered block have certified it, so the history may end below that block,
// and the offer brings the members after it. But if a recovery starts there, the offer has the
// members of the recovery. A change in the block itself then has to come with the history.
Height SnapshotFetch::last_of_history() const {
    const Height offered = offer_.block->header.number;
    return is_at_recovery_ ? offered : offered.previous();
}

Status SnapshotFetch::check_offer(const SnapshotOffer& offer,
                                  const chain::Recovery* recovery) const {
    const chain::Header& header = offer.block->header;
    const auto extra = TRY(chain::extra_of(header));
    if (header.number <= context_.head.number)
        return fail(ledger::errc::bad_snapshot, "older than what is here");
    if ((recovery != nullptr ? recovery->members.hash() : extra.next_members_hash) !=
        offer.members.hash())
        return fail(ledger::errc::bad_snapshot, "members differ from the header's");
    return {};
}

void SnapshotFetch::on_offer(NodeId from, SnapshotOffer& offer) {
    if (!expects(from, Phase::offer)) return;
    if (!offer.block) return source_.retry_within(pause_without_offer);
    const chain::Recoveries all = ledger::recoveries(context_.reader().view());
    const chain::Recovery* recovery = chain::last_before(all, offer.block->header.number.next());
    if (const auto status = check_offer(offer, recovery); !status)
        return source_.give_up(describe(status.error()));
    offer_ = std::move(offer);
    is_at_recovery_ = recovery != nullptr;
    phase_ = Phase::history;
    history_requested_.reset();
    source_.stop_waiting();
    context_.log().info("sync", "node {} offers a snapshot of block {}", from,
                        offer_.block->header.number);
    context_.ports.lanes.run(
        env::Lane::execute,
        [this] {
            ledger_.begin_import();
            members_before_ = ledger_.import_members();
        },
        [this] { follow_history({}); });
}

// Imports these changes, and then checks the offered block against the members to which they lead.
// No state is requested before that check has passed. If it fails, more changes are requested,
// until the source has no more.
void SnapshotFetch::follow_history(std::vector<chain::MemberChange> changes) {
    struct Job {
        std::vector<chain::MemberChange> changes;
        chain::CertifiedHeader block;
        Status good, attested;
        Height at;
    };
    auto job = std::make_shared<Job>(Job{std::move(changes), *offer_.block, {}, {}, {}});
    source_.stop_waiting();
    retries_ = 0;
    context_.ports.lanes.run(
        env::Lane::execute,
        [this, job] {
            job->good = import_history(job->changes, job->block.header.number);
            job->attested = ledger_.check_attested(job->block);
            job->at = ledger_.import_history_at();
        },
        [this, job, requested = history_requested_] {
            // The operators' approval can prove a block before the history has reached it.
            const bool passes_recovery =
                context_.awaited && context_.awaited->height <= job->block.header.number;
            if (!job->good) {
                // Early releases send a recovery as if it were a change of members. If no peer has
                // a better history, the valid part of this one must do.
                const std::string why = describe(job->good.error());
                if (!passes_recovery || !job->attested ||
                    with_bad_history_.insert(source_.id()).second)
                    return source_.give_up(why);
                context_.log().warn("sync",
                                    "the members' history from node {} ends at block {}: {}",
                                    source_.id(), job->at, why);
            }
            const bool has_ended = requested && (job->changes.empty() || !job->good);
            if (job->attested && (has_ended || !passes_recovery)) {
                if (!may_hold_vote(job->block.header)) return fetch_state();
                phase_ = Phase::body;
            } else if (has_ended) {
                return source_.give_up("its snapshot: " + describe(job->attested.error()));
            } else {
                history_requested_ = job->at;
            }
            request();
        });
}

Status SnapshotFetch::import_history(const std::vector<chain::MemberChange>& changes,
                                     Height offered) {
    for (const chain::MemberChange& change : changes) {
        TRY(ledger_.import_history({change}));
        if (change.block.header.number < offered) members_before_ = change.members;
    }
    return {};
}

void SnapshotFetch::on_history(NodeId from, HistoryReply& reply) {
    if (!expects(from, Phase::history) || !source_.is_waiting() ||
        reply.after != history_requested_)
        return;
    follow_history(std::move(reply.changes));
}

// If the block has a vote for newer rules, a node with its state but without its body would use the
// old rules. So the vote is counted here, and its result is stored before the state is fetched.
void SnapshotFetch::on_blocks(NodeId from, BlocksReply& reply) {
    if (!expects(from, Phase::body) || !source_.is_waiting()) return;
    const chain::Header& offered = offer_.block->header;
    if (reply.lowest > offered.number) {
        // A peer that took a snapshot itself lacks the body. If all peers lack it, the node takes
        // the state alone.
        if (without_body_.insert(source_.id()).second)
            return source_.give_up("it lacks the body of its snapshot's block");
        return fetch_state();
    }
    if (reply.blocks.empty() || reply.blocks.front().header != offered) return;
    source_.stop_waiting();
    struct Job {
        SyncBlock sent;
        Status good;
    };
    auto job = std::make_shared<Job>(Job{std::move(reply.blocks.front()), {}});
    const bool knows_votes = context_.config.newest_rules > chain::RuleSet{};
    context_.ports.lanes.run(
        env::Lane::execute,
        [this, job, knows_votes, genesis = context_.genesis] {
            const auto block = block_of(job->sent);
            if (!block) {
                job->good = fail(ledger::errc::bad_snapshot, "its block has other transactions");
                return;
            }
            const ledger::LedgerView reader = context_.reader();
            const chain::MemberSet voters =
                voters_of(block->header.number, members_before_, ledger::recoveries(reader.view()));
            const chain::RuleSet next = ledger::rules_after(*block, {}, voters, reader, genesis);
            if (next == chain::RuleSet{} || !knows_votes) return;
            ledger::put_rules_after(context_.ports.store, block->header.number, next);
        },
        [this, job] {
            if (!job->good) return source_.give_up(describe(job->good.error()));
            fetch_state();
        });
}

void SnapshotFetch::fetch_state() {
    phase_ = Phase::chunks;
    cursor_.clear();
    retries_ = 0;
    request();
}

void SnapshotFetch::on_chunk(NodeId from, ChunkReply& reply) {
    if (!expects(from, Phase::chunks) || !source_.is_waiting() ||
        reply.height != offer_.block->header.number || reply.cursor != cursor_)
        return;
    source_.stop_waiting();
    source_.on_useful_reply();
    retries_ = 0;
    const bool last = reply.next.empty();
    struct Job {
        Bytes chunk;
        Status status;
    };
    auto job = std::make_shared<Job>(Job{std::move(reply.chunk), {}});
    if (last) phase_ = Phase::importing;
    cursor_ = std::move(reply.next);
    context_.ports.lanes.run(
        env::Lane::execute, [this, job] { job->status = ledger_.import_chunk(job->chunk); },
        [this, job, last] {
            if (!job->status) return import_finished(job->status);
            if (last) return finish_import();
            request();
        });
}

// The snapshot replaces the blocks that are here. Other nodes may rely on this node's pieces of
// them. So if the disk has no space for these pieces, the snapshot waits, and is not fetched again.
void SnapshotFetch::finish_import() {
    struct Job {
        bool is_saved = false;
        Status status;
    };
    auto job = std::make_shared<Job>();
    context_.ports.lanes.run(
        env::Lane::execute,
        [this, job, save = hooks_.saving(offer_.block->header.number)] {
            job->is_saved = save();
            if (job->is_saved)
                job->status =
                    ledger_.finish_import(*offer_.block, offer_.members, offer_.checkpoint);
        },
        [this, job] {
            hooks_.import_ended();
            if (job->is_saved) return import_finished(job->status);
            context_.log().warn("sync", "no room for this node's pieces: the snapshot waits");
            source_.retry_within(pause_without_space);
        });
}

void SnapshotFetch::import_finished(const Status& status) {
    if (!status) return source_.give_up(describe(status.error()));
    with_bad_history_.clear();
    ++context_.counters.snapshots_synced;
    HF_SOMETIMES("node.snapshot_taken");
    hooks_.taken(offer_);
}

}  // namespace holdfast::node
