// R6 and R10: delivers what is final, in order and once, and starts the next epoch.
#include <ranges>

#include "base/check.h"
#include "base/sometimes.h"
#include "chain/members/epochs.h"
#include "consensus/bft/checkpoints.h"
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

/// If a node is further behind, blocks come faster from a peer's ledger than one by one.
constexpr uint64_t fetched_blocks_max = 32;

// Only one block is final at each height. So the ancestors of a final proposal are in the ledger if
// the ledger is that high.
bool follows(const Proposal& proposal, Height ledger) {
    return proposal.height <= ledger || (proposal.height == ledger.next() && !proposal.is_filler());
}

}  // namespace

void Core::finalize(const Certificate& certificate) {
    const Statement& statement = certificate.statement;
    if (statement.view <= final_view_) return;
    final_view_ = statement.view;
    final_digest_ = statement.digest;
    final_certificate_ = certificate;
    safety_.raise_floor(place(final_view_));
    changed_ = true;
}

// The candidates above the last delivered one, newest first. Below one that follows the ledger,
// nothing is needed: after a power cut of all members, no node may have the fillers there any more.
// Null if some are missing: then they are requested.
std::optional<std::vector<const CandidateEntry*>> Core::path_to_final() {
    std::vector<const CandidateEntry*> path;
    Hash32 digest = final_digest_;
    View above = final_view_ + 1;
    while (digest != delivered_digest_) {
        const CandidateEntry* known = candidates_.find(digest);
        if (known == nullptr) {
            if (!path.empty() && follows(path.back()->candidate.proposal, ledger_)) return path;
            const Height newest =
                path.empty() ? delivered_.next() : path.front()->candidate.proposal.height;
            want_final(digest, newest);
            if (newest.value > delivered_.value + fetched_blocks_max) catch_up(newest, NodeId{});
            return std::nullopt;
        }
        const Proposal& proposal = known->candidate.proposal;
        const bool passes_by =
            proposal.parent_view <= delivered_view_ && proposal.parent != delivered_digest_;
        // A checkpoint may be of a proposal that was notarized at this height, but did not become
        // final. Then this node does not know its place.
        const bool is_checkpoint_final =
            !ledger_place_.checkpoint ||
            ledger_place_.checkpoint->certificate.statement.kind == StatementKind::finalize;
        if (!is_checkpoint_final && (passes_by || proposal.place.view <= delivered_view_)) {
            HF_SOMETIMES("bft.mark_was_not_of_the_final_proposal");
            ledger_place_ = {};
            delivered_ = root_of_epoch(epoch_.number);
            delivered_view_ = 0;
            delivered_digest_ = root_digest(config_.genesis, epoch_.number);
            changed_ = true;  // so this is tried again at once
            return std::nullopt;
        }
        if (proposal.place.view <= delivered_view_ || proposal.place.view >= above || passes_by) {
            note_ =
                "what is certified to be final does not continue this node's ledger: more than a "
                "third of the weight lies, or this store is of another ledger; compare `holdfast "
                "verify` on the members";
            silenced_ = true;
            return std::nullopt;
        }
        path.push_back(known);
        above = proposal.place.view;
        digest = proposal.parent;
    }
    return path;
}

void Core::deliver() {
    if (final_digest_ == delivered_digest_ || is_closed()) return;
    auto path = path_to_final();
    if (!path) return;
    for (const CandidateEntry* known : std::views::reverse(*path)) {
        // If a later certificate made an ancestor final, the ancestor's own comes with its
        // candidate. What is in the ledger needs none.
        if (is_missing(known->candidate.digest)) {
            if (known->candidate.proposal.height <= ledger_) continue;
            want_final(known->candidate.digest, known->candidate.proposal.height);
            break;
        }
        mark_delivered(*known);
    }
    prune();
}

// Of either kind; null if there is none yet.
const Certificate* Core::certificate_of(const CandidateEntry& known) const {
    if (known.certificate) return &*known.certificate;
    const Slot* here = slot(known.candidate.proposal.place.view);
    if (here == nullptr || known.candidate.proposal.place.epoch != epoch_.number) return nullptr;
    for (const auto* one : {&here->notarized, &here->finalized})
        if (*one && (*one)->statement.digest == known.candidate.digest) return &**one;
    return nullptr;
}

// A quorum can be faster than this member, which then never votes for the proposal. If this member
// is the only one left, a recovery needs it from this journal, to reach those that build on it.
void Core::write_with_ancestors(const Hash32& digest) {
    for (CandidateEntry* known = candidates_.find(digest); known != nullptr && !known->is_written;
         known = candidates_.find(known->candidate.proposal.parent)) {
        known->is_written = true;
        record_.keep(known->candidate);
    }
}

void Core::mark_delivered(const CandidateEntry& known) {
    const Candidate& candidate = known.candidate;
    const Proposal& proposal = candidate.proposal;
    write_with_ancestors(candidate.digest);
    const Certificate& certificate =
        candidates_.mark_delivered(candidate.digest, *certificate_of(known));
    delivered_view_ = proposal.place.view;
    delivered_digest_ = candidate.digest;
    ledger_place_ = {};
    changed_ = true;
    delivered_ = proposal.height;
    if (proposal.is_filler() || delivered_ <= ledger_) return;
    ledger_ = delivered_;
    ledger_origin_.reset();
    deliveries_.emplace_back(consensus::Deliver{
        .position = proposal.height,
        .payload = candidate.payload,
        .origin = {.proposer = epoch_.leader_of(proposal.place.view),
                   .epoch = epoch_.number,
                   .view = proposal.place.view},
        .checkpoint = encoded(Checkpoint{.proposal = proposal, .certificate = certificate}),
        .payload_hash = proposal.payload_hash});
    deliveries_.emplace_back(consensus::Final{delivered_});
}

// Delivered candidates are kept for a while, for slower peers. What was skipped is dropped.
void Core::prune() {
    slots_.erase(slots_.begin(), slots_.upper_bound(delivered_view_));
    std::erase_if(candidates_.open(), [this](const auto& entry) {
        const EpochView where = entry.second.candidate.proposal.place;
        return where.epoch == epoch_.number && where.view <= delivered_view_;
    });
    candidates_.forget_old();
    std::erase_if(fetching_, [this](const auto& entry) { return !is_missing(entry.first); });
    std::erase_if(accused_,
                  [this](const auto& entry) { return entry.second <= place(delivered_view_); });
}

// --------------------------------------------------------------------------------------- epochs

Height Core::root_of_epoch(uint64_t epoch) const {
    return std::max(Height(epoch * config_.epoch_blocks), config_.first_block);
}

// The ledger has decided on the next voters, in a block that the outgoing set certified.
void Core::on_members(const consensus::MembersChanged& change) {
    if (!chain::is_boundary(change.boundary, config_.epoch_blocks) ||
        change.boundary != delivered_ || !is_closed())
        return;
    const auto early = early_.take();
    start_epoch(epoch_after(change.boundary), change.members, change.boundary);
    announce();
    for (const auto& [from, body] : early) handle(from, body);
}

void Core::start_epoch(uint64_t number, const consensus::Members& members, Height root) {
    CHECK(!members.voters.empty(), "an epoch has voters");
    if (final_certificate_) closing_ = final_certificate_;
    closing_height_ = root;
    epoch_ = Epoch(number, members);
    keys_.choose(epoch_, config_.self);
    slots_.clear();
    candidates_.open().clear();
    fetching_.clear();
    fetching_paused_until_ = {};
    reported_views_.clear();
    checking_.clear();
    verifying_.clear();
    certifying_.clear();
    unsynced_.clear();
    std::erase_if(idle_leaders_, [this](NodeId id) { return epoch_.voter(id) == nullptr; });
    notice_readers_.clear();
    laggards_.keep_voters(epoch_);
    early_ = {};
    // Replies about the epoch before do not show in which views of this one it may skip.
    if (forgetful_ && round_) {
        round_->rejoin_replies.clear();
        round_->attempts = 0;
        round_->repeat_at = now_;
    }
    accused_.clear();
    catch_up_throttles_.clear();
    final_view_ = delivered_view_ = checkpoint_view_ = 0;
    final_digest_ = delivered_digest_ = root_digest(config_.genesis, number);
    final_certificate_.reset();
    ledger_place_ = {};
    delivered_ = root;
    safety_.raise_floor({.epoch = number, .view = 0});
    current_ = 1;
    enter_view();
    restore_epoch();
    changed_ = true;
}

// What the journal holds of this epoch, from before a restart.
void Core::restore_epoch() {
    std::vector<Statement> own;
    for (const auto& [at, recorded] : safety_.all()) {
        if (at.epoch != epoch_.number) continue;
        recorded.each([&](const SignedStatement& one) {
            add_statement(config_.self, one, SignatureState::good);
            own.push_back(one.statement);
            // If it proposed early, its vote for that may still be due.
            const View view = one.statement.view;
            if (one.statement.kind == StatementKind::propose && view > delivered_view_)
                slots_[view].proposed.push_back(one.statement.digest);
        });
    }
    for (const Candidate& candidate : restored_.candidates) {
        if (candidate.proposal.place.epoch != epoch_.number) continue;
        CandidateEntry& known = candidates_.add(candidate);
        known.signature = SignatureState::good;
        known.validity = Validity::good;
        known.is_written = true;
    }
    for (const Certificate& certificate : restored_.certificates)
        if (is_wanted(certificate.statement)) adopt(certificate);
    // A member with enough weight alone may have crashed before it counted its own vote.
    if (may_participate())
        for (const Statement& statement : own) certify(statement);
    const auto is_past = [this](uint64_t epoch) { return epoch <= epoch_.number; };
    std::erase_if(restored_.candidates, [&](const Candidate& candidate) {
        return is_past(candidate.proposal.place.epoch);
    });
    std::erase_if(restored_.certificates, [&](const Certificate& certificate) {
        return is_past(certificate.statement.epoch);
    });
}

// ---------------------------------------------------------------------------------------- syncing

// The ledger now stands at `position`, by other means than this engine. The engine follows once it
// knows the place of that block in the sequence of views.
void Core::on_synced(const consensus::Synced& synced) {
    catch_up_again_at_.reset();
    if (now_ < std::exchange(fetching_paused_until_, {})) fetching_.clear();
    if (synced.position >= ledger_) {
        ledger_ = synced.position;
        ledger_origin_ = synced.origin;
    }
    // At an epoch's end, the next voters may have been announced before this engine got there.
    const bool is_awaited = is_closed() && synced.position == delivered_;
    if (synced.position <= delivered_ && !is_awaited) return;
    if (chain::is_boundary(synced.position, config_.epoch_blocks)) {
        start_epoch(epoch_after(synced.position), synced.members, synced.position);
        return announce();
    }
    const CheckpointBlock block{synced.position, synced.members, synced.origin};
    const auto checkpoint = decoded<Checkpoint>(synced.checkpoint);
    auto items = checkpoint ? signatures_of(*checkpoint, block, config_) : std::nullopt;
    if (!items) return refuse_checkpoint(block);
    verify(CheckpointCheck{block, *checkpoint}, std::move(*items));
}

// The others know the block's place. They answer when this node reports that it makes no progress,
// and in which epoch.
void Core::refuse_checkpoint(const CheckpointBlock& block) {
    const uint64_t epoch = epoch_after(block.position);
    if (epoch > epoch_.number) start_epoch(epoch, block.members, root_of_epoch(epoch));
    if (delivered_ >= ledger_) return;
    HF_SOMETIMES("bft.mark_refused");
    ledger_place_.is_lost = true;
    announce_at_ = std::min(announce_at_, now_ + config_.delta);
}

void Core::on_placed(const CheckpointHint& placed) {
    const Proposal& proposal = placed.checkpoint.proposal;
    const bool is_needed = delivered_view_ == 0 || delivered_ < ledger_;
    if (!is_needed || is_closed() || proposal.place.epoch != epoch_.number ||
        proposal.place.view <= delivered_view_ || proposal.height > ledger_ ||
        verifying_.size() >= verifying_max)
        return;
    CheckpointBlock block{proposal.height, epoch_.members, std::nullopt};
    if (proposal.height == ledger_) block.origin = ledger_origin_;
    if (auto items = signatures_of(placed.checkpoint, block, config_))
        verify(CheckpointCheck{std::move(block), placed.checkpoint}, std::move(*items));
}

void Core::end_sync(Height position, const consensus::Members& members,
                    const Checkpoint& checkpoint) {
    const Proposal& proposal = checkpoint.proposal;
    if (proposal.place.epoch != epoch_.number) start_epoch(proposal.place.epoch, members, position);
    if (proposal.place.view <= delivered_view_) return;
    HF_SOMETIMES("bft.went_on_from_a_mark");
    delivered_ = position;
    delivered_view_ = proposal.place.view;
    delivered_digest_ = proposal.digest();
    ledger_place_ = {.checkpoint = checkpoint};
    if (delivered_view_ > final_view_) {
        final_view_ = delivered_view_;
        final_digest_ = delivered_digest_;
        final_certificate_.reset();
        safety_.raise_floor(place(final_view_));
    }
    if (delivered_view_ == final_view_ &&
        checkpoint.certificate.statement.kind == StatementKind::finalize)
        final_certificate_ = checkpoint.certificate;
    prune();
    changed_ = true;
}

}  // namespace holdfast::bft
