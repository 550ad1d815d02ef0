// R1, R3, R4, R5: the current view, and what this node signs in it. [Simplex §2]
#include "base/sometimes.h"
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

/// After so many views without finality, the timers grow by half in each view, up to a limit:
/// doubling without a limit once led to rounds of an hour (besu #7642). Only finality resets them.
constexpr View views_before_growth = 3;
constexpr uint64_t growth_max = 8;
/// The timer of a view can always grow to this. Otherwise a delta that is too short for the disks
/// would end all finality, also that of a vote for a longer one.
constexpr Duration grown_view_timeout = 4s;

Duration grown_for(View waiting, Duration usual, Duration most) {
    for (View extra = views_before_growth; extra < waiting && usual < most; ++extra)
        usual += usual / 2;
    return std::min(usual, most);
}

}  // namespace

// ---------------------------------------------------------------------------------------- views

// R1: the lowest view that is neither notarized, nor skipped, nor up to a final one.
bool Core::advance_view() {
    const View before = current_;
    current_ = std::max(current_, final_view_ + 1);
    while (const Slot* here = slot(current_)) {
        if (!here->is_cleared()) break;
        ++current_;
    }
    if (current_ == before) return false;
    if (const Slot* left = slot(before); left != nullptr && left->notarized && proposal_at_ &&
                                         epoch_.leader_of(before) != config_.self)
        pace_.on_notarized(now_ - *proposal_at_);
    pace_.on_view_ended(now_ - entered_at_);
    // After a lost journal, a member skips views far ahead. Such a skip leaves only from the view
    // before on, like any other: the next recovery could not know of it, and might contradict it.
    for (View view = std::max(before + 2, current_); view <= current_ + 1; ++view) {
        const SignedStatement* skip = safety_.find(place(view), StatementKind::skip);
        if (skip != nullptr && is_durable(*skip)) broadcast(Vote{*skip});
    }
    enter_view();
    return true;
}

void Core::enter_view() {
    entered_at_ = leader_last_seen_ = now_;
    laggards_.on_view(place(current_), now_);
    proposal_at_.reset();
    overdue_at_.reset();
    announcements_ = 0;
    announce_at_ = now_ + grown_timeout(4);
    if (const Slot* here = slot(current_); here != nullptr && !here->proposed.empty())
        proposal_at_ = now_;
}

Duration Core::grown_timeout(uint64_t deltas) const {
    return grown_for(current_ - final_view_, config_.delta, config_.delta * growth_max) * deltas;
}

Duration Core::view_timeout() const {
    const Duration grown = grown_for(current_ - final_view_, config_.delta, grown_view_timeout / 2);
    return std::max({grown_timeout(2), 2 * grown, view_timeout_min_});
}

// ---------------------------------------------------------------------------------------- voting

bool Core::may_participate() const {
    const consensus::Voter* self = epoch_.voter(config_.self);
    return !silenced_ && !forgetful_ && self != nullptr && self->voting_key == keys_.in_force();
}

// A device signs later: `on_signed`. Until then, the gate keeps what was promised.
std::optional<crypto::NodeSignature> Core::sign(const Statement& statement) {
    if (auto signature = keys_.sign(statement)) return signature;
    if (auto request = keys_.request_signature(statement, last_request_id_.next(), now_)) {
        ++last_request_id_;
        requests_.emplace_back(std::move(*request));
    }
    return std::nullopt;
}

/// So `sign_and_broadcast` will make all of them at once. If a device has to sign, its answers come
/// first.
bool Core::can_sign_all(const std::vector<Statement>& statements) {
    bool all = true;
    for (const Statement& one : statements) all = sign(one).has_value() && all;
    return all;
}

void Core::on_signed(const consensus::Signed& response) {
    const auto signed_statement = keys_.take(response, now_);
    if (!signed_statement) return;
    changed_ = true;
    if (forgetful_)
        return keys_.keep(*signed_statement);  // `remember` and `request_rejoin` need several
    const Statement& statement = signed_statement->statement;
    const auto* own = safety_.find(place_of(statement), statement.kind);
    if (!may_participate() || is_closed() || own == nullptr || own->statement != statement) return;
    // A proposal for a view that is over is of no use.
    if (statement.kind == StatementKind::propose &&
        (statement.view < current_ || proposing_->digest != statement.digest))
        return;
    safety_.sign(*signed_statement);
    publish(*signed_statement);
}

// The only way to make a statement: past the gate, into the record, and out when that is durable.
bool Core::sign_and_broadcast(StatementKind kind, View view, const Hash32& digest) {
    if (!may_participate() || is_closed()) return false;
    const Statement statement{.kind = kind, .epoch = epoch_.number, .view = view, .digest = digest};
    if (!safety_.allows(statement) || safety_.find(place(view), kind) != nullptr) return false;
    const auto signature = sign(statement);
    const SignedStatement signed_statement{statement, signature.value_or(crypto::NodeSignature{})};
    safety_.record(signed_statement);
    if (signature) publish(signed_statement);
    changed_ = true;
    return true;
}

void Core::vote() {
    if (!may_participate() || is_closed()) return;
    for (auto& [view, slot] : slots_) {
        if (view <= final_view_) continue;
        if (view > current_) break;
        notarize(view);
        // R4: not after skipping the view, and only the digest that was notarized.
        if (slot.notarized)
            sign_and_broadcast(StatementKind::finalize, view, slot.notarized->statement.digest);
    }
}

// R3. Also allowed after a skip, which excludes only finalizing.
void Core::notarize(View view) {
    if (safety_.find(place(view), StatementKind::notarize) != nullptr) return;
    for (const Hash32& digest : slots_.at(view).proposed) {
        CandidateEntry* here = candidates_.find(digest);
        if (here == nullptr || here->signature != SignatureState::good) continue;
        CandidateEntry& known = *here;
        const Proposal& proposal = known.candidate.proposal;
        if (known.validity == Validity::bad || !has_parent(proposal)) continue;
        const auto parent_height = height_of(proposal.parent_view, proposal.parent);
        if (!parent_height) {
            want(proposal.parent, epoch_.leader_of(view));
            continue;
        }
        if (!fits_parent(known, *parent_height)) {
            known.validity = Validity::bad;
        } else if (known.validity == Validity::unknown) {
            check(known);
        }
        if (known.validity != Validity::good) continue;
        if (sign_and_broadcast(StatementKind::notarize, view, digest)) write_with_ancestors(digest);
        return;
    }
}

// The parent is the newest final proposal or one notarized since, and all views between are
// skipped. A parent below the final view would contradict it.
bool Core::has_parent(const Proposal& proposal) const {
    const View parent = proposal.parent_view;
    if (parent < final_view_ || digest_at(parent) != proposal.parent) return false;
    for (View between = parent + 1; between < proposal.place.view; ++between) {
        const Slot* here = slot(between);
        if (here == nullptr || !here->skipped) return false;
    }
    return true;
}

// The final or notarized digest; zero if there is none.
Hash32 Core::digest_at(View view) const {
    if (view == final_view_) return final_digest_;
    const Slot* here = slot(view);
    return here != nullptr && here->notarized ? here->notarized->statement.digest : Hash32{};
}

std::optional<Height> Core::height_of(View view, const Hash32& digest) const {
    if (view == delivered_view_ && digest == delivered_digest_) return delivered_;
    const CandidateEntry* known = candidates_.find(digest);
    if (known == nullptr) return std::nullopt;
    return known->candidate.proposal.height;
}

bool Core::fits_parent(const CandidateEntry& known, Height parent_height) const {
    const Proposal& proposal = known.candidate.proposal;
    if (proposal.is_filler()) return proposal.height == parent_height;
    const bool may_grow = epoch_after(parent_height) == epoch_.number;
    return may_grow && proposal.height == parent_height.next() &&
           known.candidate.payload->size() <= config_.payload_bytes_max;
}

void Core::check(CandidateEntry& known) {
    if (known.candidate.proposal.is_filler()) {
        known.validity = Validity::good;
        changed_ = true;
        return;
    }
    known.validity = Validity::requested;
    ++last_request_id_;
    checking_.emplace(last_request_id_, known.candidate.digest);
    const CandidateEntry* parent = candidates_.find(known.candidate.proposal.parent);
    requests_.emplace_back(
        consensus::Check{.request_id = last_request_id_,
                         .parent = parent == nullptr ? nullptr : parent->candidate.payload,
                         .payload = known.candidate.payload});
}

void Core::on_checked(const consensus::Checked& checked) {
    const auto requested = checking_.find(checked.request_id);
    if (requested == checking_.end()) return;
    CandidateEntry* known = candidates_.find(requested->second);
    checking_.erase(requested);
    if (known == nullptr) return;
    switch (checked.verdict) {
        case consensus::Verdict::ok:
            known->validity = Validity::good;
            break;
        case consensus::Verdict::bad:
            known->validity = Validity::bad;
            break;
        case consensus::Verdict::later:
            known->validity = Validity::later;
            known->retry_at = now_ + config_.delta;
            break;
    }
}

// ---------------------------------------------------------------------------------------- skips

// R5. Each sign of life from its leader restarts the timer of a view, but an idle leader may delay
// it only up to a limit.
std::optional<Instant> Core::skip_at() const {
    if (!may_participate() || is_closed()) return std::nullopt;
    if (safety_.find(place(current_), StatementKind::skip) != nullptr ||
        !safety_.allows(skip_in(place(current_))))
        return std::nullopt;
    const NodeId leader = epoch_.leader_of(current_);
    const Duration timeout = view_timeout();
    if (proposal_at_) return *proposal_at_ + timeout;
    if (idle_leaders_.contains(leader) || is_leader_late() || is_turn_given_up(current_))
        return entered_at_;
    const Instant idle_until = std::min(leader_last_seen_, entered_at_ + config_.empty_interval);
    return std::min(idle_until + timeout, overdue_at_.value_or(Instant::max()));
}

void Core::skip_if_due() {
    const auto at = skip_at();
    if (!at) return;
    bool due = now_ >= *at;
    if (const Slot* here = slot(current_)) {
        // After an invalid proposal, or if the leader gives up, there is nothing to wait for.
        const auto is_bad = [this](const Hash32& digest) {
            const CandidateEntry* known = candidates_.find(digest);
            return known != nullptr && known->validity == Validity::bad;
        };
        if (!here->proposed.empty() && std::ranges::all_of(here->proposed, is_bad)) due = true;
        const bool gives_up =
            here->find(epoch_.leader_of(current_), StatementKind::skip) != nullptr;
        const auto has_chance = [this](const Hash32& digest) {
            const CandidateEntry* known = candidates_.find(digest);
            return known != nullptr && has_parent(known->candidate.proposal);
        };
        if (gives_up && std::ranges::none_of(here->proposed, has_chance)) due = true;
    }
    if (!due) return;
    if (!proposal_at_ && epoch_.leader_of(current_) != config_.self) {
        HF_SOMETIMES("bft.leader_let_its_turn_pass");
        idle_leaders_.insert(epoch_.leader_of(current_));
        const bool has_timed_out = *at > entered_at_ && now_ >= *at;
        if (has_timed_out) laggards_.on_missed_turn(epoch_.leader_of(current_));
    }
    sign_and_broadcast(StatementKind::skip, current_, Hash32{});
}

// R5, one view early: so the turn of an absent member costs no time. Only if it missed a turn
// before and no node has heard it since: a wrong guess costs a live member no turn. Or if it
// asks for that (R11). Never further ahead: `remember` depends on it.
void Core::skip_ahead() {
    const NodeId leader = epoch_.leader_of(current_ + 1);
    const bool is_absent = idle_leaders_.contains(leader) && silent_.contains(leader);
    if (!is_absent && !(config_.skips_slow_leaders && is_turn_given_up(current_ + 1))) return;
    if (sign_and_broadcast(StatementKind::skip, current_ + 1, Hash32{}))
        HF_SOMETIMES("bft.skipped_ahead");
}

}  // namespace holdfast::bft
