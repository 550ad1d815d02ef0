// A voter that lost its journal, where a quorum needs all: two or three of equal weight. It cannot
// keep silent until the others are past whatever it may have signed, since they need its vote. So
// it asks all of them what they have notarized. From that follows what it can have signed, and it
// signs nothing that contradicts it:
//
// - It has finalized a view only if the view was notarized. Then all others have notarized the same
//   there, and their journals know. So it skips every other view up to the last that it can have
//   signed in, and notarizes what they have.
// - It may have led or skipped any of these views. So it adds neither a proposal nor a vote to
//   finalize. A later final view settles them.
//
// A member that answers forgets the votes that it has heard from before the loss: they must not
// make a certificate later that the asker does not expect.
//
// No member here is dishonest, since each weighs a third. Every certificate needs all the others,
// and none of them contradicts itself. So agreement would hold even if this node did.
#include "base/sometimes.h"
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

/// Null if one of them has notarized nothing there, or something else.
std::optional<Hash32> notarized_by_all(const std::map<NodeId, RejoinReply>& reported, View view) {
    std::optional<Hash32> common;
    for (const auto& [from, one] : reported) {
        const auto at = std::ranges::lower_bound(one.notarized, view, {},
                                                 [](const auto& entry) { return entry.first; });
        if (at == one.notarized.end() || at->first != view) return std::nullopt;
        if (common && *common != at->second) return std::nullopt;
        common = at->second;
    }
    return common;
}

}  // namespace

void Core::on_rejoin_request(NodeId from, const RejoinRequest& request) {
    if (!can_report() || epoch_.voter(from) == nullptr) return;
    // Where a quorum does not need all, a node that lost its own journal may not know what it has
    // notarized in views where its gate is closed.
    const bool is_unanimous = epoch_.is_unanimous();
    RejoinReply response{.number = request.number,
                         .floor = is_unanimous ? safety_.floor() : safety_.closed(),
                         .highest_signed = safety_.highest().view,
                         .notarized = {}};
    for (const auto& [at, recorded] : safety_.all()) {
        // A vote that a power cut can still erase has helped no certificate yet. The asker would
        // repeat it, could never skip that view, and might be the only one with that vote.
        const SignedStatement* one = recorded.find(StatementKind::notarize);
        if (one != nullptr && at > response.floor && is_durable(*one))
            response.notarized.emplace_back(at.view, one->statement.digest);
    }
    // Nothing was final for very long: the oldest views are left out.
    if (response.notarized.size() > rejoin_views_max) {
        const auto keep = response.notarized.end() - rejoin_views_max;
        response.floor = place(std::prev(keep)->first);
        response.notarized.erase(response.notarized.begin(), keep);
    }
    if (is_unanimous) {
        for (auto& [view, slot] : slots_) slot.forget(from);
        early_ = {};
    }
    send(from, response);
}

void Core::on_rejoin_reply(NodeId from, const RejoinReply& response) {
    if (!round_ || round_->number != response.number || epoch_.voter(from) == nullptr) return;
    if (response.floor.epoch < epoch_.number) return;  // its sender is asked again
    round_->rejoin_replies.insert_or_assign(from, response);
    changed_ = true;
}

void Core::request_rejoin() {
    if (!forgetful_ || !round_ || is_closed() || epoch_.voter(config_.self) == nullptr ||
        !epoch_.is_unanimous())
        return;
    // In another epoch, all members are asked again.
    std::erase_if(round_->rejoin_replies,
                  [this](const auto& entry) { return entry.second.floor.epoch != epoch_.number; });
    // A read relies on this node to know everything that was final when it was asked. So it must
    // have seen what all others have.
    for (const consensus::Voter& one : epoch_.members.voters) {
        if (one.id == config_.self) continue;
        const auto response = round_->responses.find(one.id);
        if (response == round_->responses.end() || response->second.seen > seen() ||
            !round_->rejoin_replies.contains(one.id))
            return;
    }
    EpochView floor = safety_.floor();
    View last = 0;
    for (const auto& [from, reported] : round_->rejoin_replies) {
        floor = std::max(floor, reported.floor);
        // It can be one view ahead of them, and may have skipped or led the next one early.
        last = std::max(last, reported.highest_signed + 2);
    }
    std::map<View, Hash32> notarized;
    std::vector<Statement> own;
    for (View view = floor.view + 1; view <= last; ++view) {
        const auto digest = notarized_by_all(round_->rejoin_replies, view);
        own.push_back(skip_in(place(view)));
        if (!digest) continue;
        notarized.emplace(view, *digest);
        // A vote promises that this journal holds the candidate: R9.
        if (candidates_.find(*digest) == nullptr) return want(*digest, NodeId{});
        own.back() = {.kind = StatementKind::notarize,
                      .epoch = epoch_.number,
                      .view = view,
                      .digest = *digest};
    }
    if (!can_sign_all(own)) return;
    HF_SOMETIMES("bft.recollected");
    resume_from(floor);
    for (View view = floor.view + 1; view <= last; ++view) {
        const auto one = notarized.find(view);
        if (one == notarized.end()) {
            sign_and_broadcast(StatementKind::skip, view, Hash32{});
        } else if (sign_and_broadcast(StatementKind::notarize, view, one->second)) {
            CandidateEntry& known = *candidates_.find(one->second);
            known.validity = Validity::good;  // as all others have found
            write_with_ancestors(one->second);
        }
    }
    safety_.close(place(last));
    record_.closed = place(last);
}

}  // namespace holdfast::bft
