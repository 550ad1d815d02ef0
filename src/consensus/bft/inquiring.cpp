// Questions to all members: for linearizable reads, and for what a lost journal may have promised.
// No clock is trusted, so there are no leases.
//
// A read. What was acknowledged was final on some node, so more than two thirds of the weight had
// seen it notarized. If two thirds are asked later, an honest one of them has seen it, and names a
// place at or beyond it. Once this node has finalized the highest place named, it has executed, or
// will have, everything that was acknowledged. A place counts only if its certificate is here, so a
// dishonest member cannot name the far future. If the epoch is over by then, others may have
// continued in the next, unseen by those asked: then its voters are asked.
#include "base/sometimes.h"
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

constexpr size_t reads_max = 1024;
constexpr Duration reads_timeout = 5s;
/// Older programs do not report what they have notarized.
constexpr unsigned inquiry_attempts_max = 3;

/// Can nothing have been notarized in the view before the questions were asked? Else an honest
/// member would have reported a vote for it.
bool is_untouched(const Round& round, const Epoch& epoch, EpochView at) {
    consensus::Weight responded = 0, most = 0;
    std::map<Hash32, consensus::Weight> voted;
    for (const auto& [from, one] : round.rejoin_replies) {
        const consensus::Voter* voter = epoch.voter(from);
        // Up to its floor, it reports nothing.
        if (voter == nullptr || one.floor.epoch != at.epoch || one.floor >= at) continue;
        responded += voter->weight;
        for (const auto& [view, digest] : one.notarized)
            if (view == at.view) most = std::max(most, voted[digest] += voter->weight);
    }
    return epoch.can_exclude(responded - most);
}

}  // namespace

// The newest view that is over.
EpochView Core::seen() const {
    return place(current_ - 1);
}

const Certificate* Core::seen_certificate() const {
    if (const Slot* here = slot(current_ - 1)) {
        for (const auto* one : {&here->finalized, &here->notarized, &here->skipped})
            if (*one) return &**one;
    }
    return current_ - 1 == final_view_ && final_certificate_ ? &*final_certificate_ : nullptr;
}

// After closing its epoch, a member does not know what was signed in the next. And after a power
// cut, its ledger may not have reached the epoch of its last votes: what it has seen then hides
// blocks that it helped to make final.
bool Core::can_report() const {
    return may_participate() && !is_closed() && safety_.highest().epoch <= epoch_.number;
}

void Core::on_inquiry(NodeId from, const Inquiry& inquiry) {
    if (!can_report() || is_mute()) return;
    InquiryReply response{.number = inquiry.number,
                          .seen = seen(),
                          .highest_signed = safety_.highest(),
                          .certificate = std::nullopt};
    if (const Certificate* one = seen_certificate()) response.certificate = *one;
    send(from, response);
}

void Core::on_inquiry_reply(NodeId from, const InquiryReply& response) {
    if (!round_ || round_->number != response.number || epoch_.voter(from) == nullptr) return;
    if (response.certificate) on_certificate(from, *response.certificate);
    round_->responses.insert_or_assign(from, response);
    changed_ = true;
}

void Core::inquire() {
    const bool is_needed =
        !reads_next_.empty() || (forgetful_ && epoch_.voter(config_.self) != nullptr);
    if (!round_ && is_needed && !is_closed()) {
        round_ = Round{.number = random_.next(),
                       .repeat_at = now_,
                       .responses = {},
                       .rejoin_replies = {},
                       .attempts = 0,
                       .reads = std::move(reads_next_)};
        reads_next_.clear();
        if (forgetful_ && !epoch_.can_replace_journal_of(config_.self))
            note_ =
                "the journal was lost, and without this node the others are no quorum that could "
                "tell what it has said: every member stops its node and runs `holdfast recover`";
    }
    if (!round_ || now_ < round_->repeat_at) return;
    round_->repeat_at = now_ + config_.delta * 2;
    ++round_->attempts;
    for (const consensus::Voter& one : epoch_.members.voters) {
        if (one.id == config_.self) continue;
        if (!round_->responses.contains(one.id)) send(one.id, Inquiry{round_->number});
        if (forgetful_ && !round_->rejoin_replies.contains(one.id))
            send(one.id, RejoinRequest{round_->number});
    }
}

// ---------------------------------------------------------------------------------------- reads

void Core::on_read(consensus::ReadId id) {
    if (reads_next_.size() + reads_pending_.size() >= reads_max) {
        deliveries_.emplace_back(
            consensus::ReadRefused{.id = id, .why = "too many reads are waiting"});
        return;
    }
    if (reads_next_.empty() && reads_pending_.empty() && !round_)
        reads_expire_at_ = now_ + reads_timeout;
    reads_next_.push_back(id);
    inquire();
    changed_ = true;
}

void Core::serve_reads() {
    if (round_ && !round_->reads.empty()) {
        consensus::Weight weight = can_report() ? epoch_.voter(config_.self)->weight : 0;
        EpochView target = seen();
        for (const auto& [from, response] : round_->responses) {
            if (response.seen > seen() || epoch_.voter(from) == nullptr) continue;
            weight += epoch_.voter(from)->weight;
            target = std::max(target, response.seen);
        }
        if (consensus::more_than_two_thirds(weight, epoch_.whole)) {
            for (const consensus::ReadId id : round_->reads) reads_pending_.push_back({target, id});
            round_.reset();
        }
    }
    std::erase_if(reads_pending_, [this](const PendingRead& read) {
        if (place(final_view_) < read.target || final_digest_ != delivered_digest_) return false;
        if (is_closed() || read.target.epoch < epoch_.number) {
            HF_SOMETIMES("bft.read_asked_again");
            reads_next_.push_back(read.id);
        } else {
            deliveries_.emplace_back(consensus::ReadAt{.id = read.id, .height = delivered_});
        }
        return true;
    });
    inquire();
}

void Core::expire_reads() {
    if (now_ < reads_expire_at_) return;
    reads_expire_at_ = now_ + reads_timeout;
    const std::string why = "no quorum of validators answers; see which are down or cut off";
    const auto refuse = [&](consensus::ReadId id) {
        deliveries_.emplace_back(consensus::ReadRefused{.id = id, .why = why});
    };
    for (const PendingRead& read : reads_pending_) refuse(read.id);
    reads_pending_.clear();
    if (is_closed()) {  // then no round starts for these
        std::ranges::for_each(reads_next_, refuse);
        reads_next_.clear();
    }
    if (!round_) return;
    for (const consensus::ReadId id : round_->reads) refuse(id);
    round_->reads.clear();
    if (!forgetful_) round_.reset();
}

// ---------------------------------------------------------------------------------------- amnesia

// The epoch's last block may be notarized. Without its candidate, each view counts as a block.
bool Core::may_epoch_be_over() const {
    const View view = newest_notarized();
    const Height highest = delivered_ + (view - delivered_view_);
    return epoch_after(height_of(view, digest_at(view)).value_or(highest)) > epoch_.number;
}

// To sign in a view, a node must have left the one before, where more than two thirds of the weight
// signed. So if others of that weight report how far they have signed, this node was at most one
// view ahead. It may also have skipped the next one early, or proposed in it: it skips it now, and
// so proposes nothing there. The floors of the others count too, since they may have lost as much.
// (Sui, in #18009, asks only one third.)
//
// Up to there, it must not contradict itself. It skips the views in which nothing was notarized,
// since it cannot have finalized anything there: so they end even if another member stops now. In
// the others, it is silent.
//
// If the epoch may be over, this node may have been the only one to sign in the next, before a
// power cut put all ledgers back. So it waits until the others have ended the epoch.
void Core::remember() {
    if (!forgetful_ || !round_ || epoch_.voter(config_.self) == nullptr) return;
    consensus::Weight weight = 0;
    bool is_all_reported = true;
    EpochView highest = safety_.highest();
    for (const auto& [from, response] : round_->responses) {
        // No honest member has signed far beyond what is certified.
        const View plausible = response.seen.view + 1 + epoch_.members.voters.size();
        if (response.seen > seen() || epoch_.voter(from) == nullptr ||
            response.highest_signed.epoch > epoch_.number ||
            (response.highest_signed.epoch == epoch_.number &&
             response.highest_signed.view > plausible))
            continue;
        weight += epoch_.voter(from)->weight;
        highest = std::max(highest, response.highest_signed);
        is_all_reported = is_all_reported && round_->rejoin_replies.contains(from);
    }
    if (!consensus::more_than_two_thirds(weight, epoch_.whole) || may_epoch_be_over()) return;
    if (!is_all_reported && round_->attempts < inquiry_attempts_max) return;
    HF_SOMETIMES("bft.remembered");
    const View last = (highest.epoch == epoch_.number ? highest.view : 0) + 1;
    std::vector<View> untouched;
    for (View view = current_; view <= last; ++view)
        if (is_untouched(*round_, epoch_, place(view))) untouched.push_back(view);
    std::vector<Statement> skips{skip_in(place(last + 1))};
    for (const View view : untouched) skips.push_back(skip_in(place(view)));
    if (!can_sign_all(skips)) return;
    resume_from(place(untouched.empty() ? last : untouched.front() - 1));
    for (const View view : untouched) sign_and_broadcast(StatementKind::skip, view, Hash32{});
    if (!untouched.empty()) {
        HF_SOMETIMES("bft.skipped_what_nobody_notarized");
        safety_.close(place(last));
        record_.closed = place(last);
    }
    if (sign_and_broadcast(StatementKind::skip, last + 1, Hash32{})) return;
    // It lacks its voting key, but may have that again after a restart.
    safety_.close(place(last + 1));
    record_.closed = place(last + 1);
}

void Core::resume_from(EpochView floor) {
    safety_.raise_floor(floor);
    forgetful_ = false;
    record_.incarnation = incarnation_;
    record_.forgetful = false;
    record_.floor = safety_.floor();
    note_.clear();
    changed_ = true;
    if (round_->reads.empty()) round_.reset();
}

}  // namespace holdfast::bft
