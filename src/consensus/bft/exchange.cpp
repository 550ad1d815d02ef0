// R8 and R9: members help each other. A node without progress reports its place, and others send
// what it lacks, but no more: so a stuck cluster is not flooded with messages.
#include "base/sometimes.h"
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

constexpr size_t helped_views_max = 16;
constexpr size_t fetching_max = 64;
constexpr uint64_t fetch_tries_max = 6;
constexpr uint64_t announce_growth_max = 4;
constexpr Duration catch_up_again = 1s;
/// In `delta`: 30 s by default. Then each candidate is requested once, in case no ledger has it.
constexpr uint64_t fetch_pause_deltas = 200;

}  // namespace

// ------------------------------------------------------------------------------------- standstill

void Core::announce() {
    broadcast(
        ProgressReport{.floor = place(final_view_), .current = current_, .final = delivered_});
    announcements_ = std::min(announcements_ + 1, announce_growth_max);
    announce_at_ = now_ + grown_timeout(4) * (uint64_t{1} << announcements_);
}

void Core::on_progress_report(NodeId from, const ProgressReport& progress_report) {
    const bool is_behind =
        EpochView{progress_report.floor.epoch, progress_report.current} < place(current_) ||
        progress_report.floor < place(final_view_);
    if (progress_report.floor.epoch > epoch_.number && !is_closed())
        catch_up(progress_report.final, from);
    if (epoch_.voter(from) == nullptr && !is_behind) return;
    // An idle ledger causes one report in a view. After another, it may be waiting for this node,
    // and this node for a candidate that no ledger has.
    const EpochView reported{progress_report.floor.epoch, progress_report.current};
    if (epoch_.voter(from) != nullptr && std::exchange(reported_views_[from], reported) == reported)
        fetching_paused_until_ = std::min(fetching_paused_until_, now_);
    // Rarely, however often it asks; but again if it has reached this epoch since.
    const bool is_here = progress_report.floor.epoch >= epoch_.number;
    CatchUpThrottle& helped = catch_up_throttles_[from];
    if (now_ < helped.repeat_at && (helped.here || !is_here)) return;
    helped = {.repeat_at = now_ + config_.delta, .here = is_here};
    help(from, progress_report);
}

void Core::help(NodeId peer, const ProgressReport& progress_report) {
    if (progress_report.floor.epoch < epoch_.number) {
        if (progress_report.final >= closing_height_) return;  // it only waits for its own ledger
        if (closing_ && closing_->statement.epoch == progress_report.floor.epoch)
            send(peer, Certified{*closing_});
        else
            send(peer, SyncHint{delivered_});
        return;
    }
    if (progress_report.floor.epoch > epoch_.number) return;
    if (progress_report.floor.view < final_view_) {
        if (final_certificate_)
            send(peer, Certified{*final_certificate_});
        else
            send(peer, SyncHint{delivered_});
        // A candidate from this node could show the peer the place of its ledger, but after a
        // restart there is only the checkpoint.
        if (ledger_place_.checkpoint) send(peer, CheckpointHint{*ledger_place_.checkpoint});
    }
    size_t helped = 0;
    for (const auto& [view, slot] : slots_) {
        if (view < progress_report.current || view <= final_view_ || view > current_) continue;
        if (++helped > helped_views_max) break;
        for (const auto* one : {&slot.notarized, &slot.skipped})
            if (*one) send(peer, Certified{**one});
        const auto recorded = safety_.all().find(place(view));
        if (recorded == safety_.all().end() || (slot.is_cleared() && !slot.notarized)) continue;
        for (const StatementKind kind :
             {StatementKind::notarize, StatementKind::skip, StatementKind::finalize})
            if (const auto* one = recorded->second.find(kind); one != nullptr && is_durable(*one))
                send(peer, Vote{*one});
    }
    const auto* own = safety_.find(place(current_), StatementKind::propose);
    if (own == nullptr || progress_report.current != current_ || !is_durable(*own)) return;
    if (const CandidateEntry* known = candidates_.find(own->statement.digest))
        send(peer, Propose{known->candidate, justification(known->candidate.proposal.parent_view)});
}

// Statements of an earlier list that still wait for the disk must not leave in this one.
bool Core::is_durable(const SignedStatement& signed_statement) const {
    return is_signed(signed_statement) &&
           std::ranges::none_of(unsynced_, [&](const UnsyncedVote& one) {
               return one.signed_statement == signed_statement;
           });
}

// ------------------------------------------------------------------------------------- candidates

bool Core::is_missing(const Hash32& digest) const {
    const CandidateEntry* known = candidates_.find(digest);
    if (known == nullptr) return true;
    const EpochView where = known->candidate.proposal.place;
    return where.epoch == epoch_.number && where.view <= final_view_ &&
           where.view > delivered_view_ && certificate_of(*known) == nullptr;
}

void Core::want(const Hash32& digest, NodeId hint) {
    if (digest.is_zero() || fetching_.contains(digest) || fetching_.size() >= fetching_max) return;
    if (now_ < fetching_paused_until_) {
        fetching_[digest] = {.repeat_at = now_, .tries = fetch_tries_max};
        return;
    }
    fetching_[digest] = {.repeat_at = now_ + config_.delta, .tries = 1};
    send(hint != NodeId{} && hint != config_.self ? hint : some_voter_for(digest), Fetch{digest});
}

// A leader cannot wait for a candidate that may still be in flight, as `fetch_notarized` does.
void Core::want_for_own_turn(const Hash32& digest) {
    if (const auto at = fetching_.find(digest); at != fetching_.end() && at->second.tries == 0)
        fetching_.erase(at);
    want(digest, NodeId{});
}

// If no peer has sent it after several tries, the block comes from a ledger instead. The replies
// may only be waiting on a slow line, which more requests would fill with copies. So they pause.
void Core::want_final(const Hash32& digest, Height upto) {
    want(digest, NodeId{});
    const auto at = fetching_.find(digest);
    if (at == fetching_.end() || at->second.tries <= fetch_tries_max) return;
    catch_up(upto, NodeId{});
    if (upto > delivered_ && now_ >= fetching_paused_until_ && now_ < at->second.repeat_at)
        fetching_paused_until_ = now_ + config_.delta * fetch_pause_deltas;
}

// A member that returns without its disk helps to keep what may be final only once it has the
// candidates. They are usually in flight from their leader, so there is no hurry.
void Core::fetch_notarized() {
    for (const auto& [view, slot] : slots_) {
        if (view <= final_view_ || !slot.notarized || fetching_.size() >= fetching_max) continue;
        const Hash32& digest = slot.notarized->statement.digest;
        if (candidates_.find(digest) != nullptr || fetching_.contains(digest)) continue;
        fetching_[digest] = {.repeat_at = now_ + config_.delta, .tries = 0};
    }
}

void Core::fetch_again() {
    std::erase_if(fetching_, [this](const auto& entry) { return !is_missing(entry.first); });
    for (auto& [digest, fetching] : fetching_) {
        if (now_ < std::max(fetching.repeat_at, fetching_paused_until_)) continue;
        ++fetching.tries;
        fetching.repeat_at = now_ + config_.delta * std::min<uint64_t>(fetching.tries, 8);
        send(some_peer(), Fetch{digest});
    }
}

size_t Core::candidates_missing() const {
    return static_cast<size_t>(std::ranges::count_if(slots_, [this](const auto& entry) {
        const auto& notarized = entry.second.notarized;
        return notarized && candidates_.find(notarized->statement.digest) == nullptr;
    }));
}

// Not its leader: that member's proposal did not arrive, so its answer might not either.
NodeId Core::some_voter_for(const Hash32& digest) {
    std::vector<NodeId> voters;
    for (const auto& [view, slot] : slots_) {
        const auto& certificate = slot.notarized ? slot.notarized : slot.finalized;
        if (!certificate || certificate->statement.digest != digest) continue;
        for (const auto& [signer, signature] : certificate->signatures)
            if (signer != config_.self && signer != epoch_.leader_of(view) &&
                !idle_leaders_.contains(signer))
                voters.push_back(signer);
    }
    return voters.empty() ? some_peer() : voters[random_.below(voters.size())];
}

// A peer that was not heard since it missed a turn would probably not answer.
NodeId Core::some_peer() {
    std::vector<NodeId> peers;
    for (const consensus::Voter& one : epoch_.members.voters)
        if (one.id != config_.self) peers.push_back(one.id);
    const auto is_idle = [this](NodeId id) { return idle_leaders_.contains(id); };
    if (!std::ranges::all_of(peers, is_idle)) std::erase_if(peers, is_idle);
    return peers.empty() ? config_.self : peers[random_.below(peers.size())];
}

void Core::on_fetch(NodeId from, const Fetch& fetch) {
    const CandidateEntry* known = candidates_.find(fetch.digest);
    if (known == nullptr) {
        if (ledger_place_.checkpoint && fetch.digest == delivered_digest_)
            send(from, CheckpointHint{*ledger_place_.checkpoint});
        if (delivered_ > Height{}) send(from, SyncHint{delivered_});
        return;
    }
    Fetched fetched{known->candidate, std::nullopt};
    if (const Certificate* one = certificate_of(*known)) fetched.certificate = *one;
    send(from, fetched);
}

void Core::on_fetched(NodeId from, const Fetched& fetched) {
    const Candidate& candidate = fetched.candidate;
    if (!fetching_.contains(candidate.digest)) return;
    if (candidate.proposal.place.epoch != epoch_.number) return;
    HF_SOMETIMES("bft.candidate_fetched");
    // Now this node's journal also holds it, like those of its voters.
    changed_ = true;
    candidates_.add(candidate);
    write_with_ancestors(candidate.digest);
    if (fetched.certificate && fetched.certificate->statement.digest == candidate.digest)
        on_certificate(from, *fetched.certificate);
    // Makes room for the next: there may be many, and they arrive faster than any timer.
    if (!is_missing(candidate.digest)) fetching_.erase(candidate.digest);
}

void Core::catch_up(Height upto, NodeId source) {
    if (upto <= delivered_) return;
    upto = std::max(upto, ledger_.next());
    if (catch_up_again_at_ && now_ < *catch_up_again_at_) return;
    catch_up_again_at_ = now_ + catch_up_again;
    deliveries_.emplace_back(
        consensus::CatchUp{.from = ledger_.next(), .upto = upto, .source = source});
}

}  // namespace holdfast::bft
