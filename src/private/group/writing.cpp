// Posting what waits: one transaction at a time, sealed when its nonce is known.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/sometimes.h"
#include "private/group/errors.h"
#include "private/group/group_client.h"
#include "private/sealing/key_post.h"

namespace holdfast::group {
namespace {

constexpr Duration send_again_after = 5s;
/// Between the turns of two members to make a new group key.
constexpr Duration key_turn = 2s;
/// A node of the shared ledger that is cut off from the others still answers. If its newest block
/// is older than this, it has to prove that it is not.
constexpr uint64_t fresh_s = 60;

}  // namespace

// Called for each post that is taken. If it has the nonce of the post in flight, that post is done.
void GroupClient::note_landed(const Post& post, bool counts) {
    if (!sent_ || post.sender != host_.payer() || post.nonce != sent_->nonce) return;
    if (!counts || post.data != sent_->data) {
        // The group got another key meanwhile.
        HF_SOMETIMES("group.sealed_again");
        // The group got another key meanwhile, or another post has used the nonce.
        give_back();
    }
    sent_.reset();
}

// Gives up the post in flight. Its item is sealed again, before all that came later.
void GroupClient::give_back() {
    if (sent_->item) waiting_.push_front(std::move(*sent_->item));
    sent_.reset();
}

// An auditor never writes, and a new member only once a key was made for it.
bool GroupClient::may_write() const {
    const auto* self =
        sealing::find_member(post_validator_.key()->record.members, setup_.post_validator.self);
    return self != nullptr && self->has_vote;
}

bool GroupClient::has_to_write(Instant now) const {
    if (!may_write()) return false;
    if (refused_) return true;
    if (sent_) return now >= sent_->at + send_again_after;
    if (!waiting_.empty() || outbox_.are_due(now)) return true;
    const auto group = setup_.post_validator.group_after(post_validator_.height());
    if (!group) return false;
    const sealing::KeyRecord key = post_validator_.key_to_replace(*group).record;
    return key.is_shown || group->members != key.members;
}

Result<bool> GroupClient::is_newest_old(uint64_t clock_s) {
    if (clock_s <= newest_.time_s + fresh_s) return false;
    return clock_s > TRY(host_.latest_time_s()) + fresh_s;
}

Status GroupClient::write(Instant now) {
    if (refused_ && now < refused_->until) return std::unexpected(refused_->why);
    refused_.reset();
    const auto group = setup_.post_validator.group_after(post_validator_.height());
    if (!group || !may_write()) return {};
    const auto key = post_validator_.key_to_replace(*group);
    // Until there is another key, nothing else is sealed: a member that has left could read it. A
    // member that only changed its keys may have to wait for that, before rules 8.
    const bool is_right = group->members == key.record.members && !key.record.is_shown;
    const bool wants_key = !is_right && sealing::may_replace(key.record, *group, newest_.time_s);
    if (sent_) return send_again(now, *group, wants_key);
    // Only one waiting item has messages. Otherwise payloads would wait behind many of them, and
    // with proof of work each post takes minutes.
    const bool has_messages = std::ranges::any_of(
        waiting_, [](const Item& it) { return it.type == sealing::ContentType::messages; });
    if (!has_messages && outbox_.are_due(now))
        waiting_.push_back({.type = sealing::ContentType::messages, .content = outbox_.take()});
    if (!wants_key) key_differs_since_.reset();
    if (!wants_key && waiting_.empty()) return {};
    const Status done = wants_key ? write_key(now, *group) : write_next(now);
    return !done && done.error().code == errc::nonce_used ? Status{} : done;
}

Result<crypto::NodeSignature> GroupClient::sign(const std::vector<sealing::GroupMember>& members,
                                                ByteView message) const {
    const auto* self = sealing::find_member(members, setup_.post_validator.self);
    for (const crypto::VotingKey& key : setup_.voting_keys)
        if (self != nullptr && key.public_key() == self->voting_key) return key.sign(message);
    return fail(sealing::errc::no_key, "the private ledger names another voting key for this node");
}

Status GroupClient::write_key(Instant now, const sealing::Group& group) {
    if (!key_differs_since_) key_differs_since_ = now;
    const auto key = post_validator_.key_to_replace(group);
    const auto* self = sealing::find_member(group.members, setup_.post_validator.self);
    if (self == nullptr) return {};
    // The members that have the former key take turns, so that usually only one pays for a post.
    const auto place = std::ranges::count_if(group.members, [&](const sealing::GroupMember& one) {
        return one.id < self->id && one.has_vote &&
               sealing::find_member(key.record.members, one.id) != nullptr;
    });
    if (now < *key_differs_since_ + place * key_turn) return {};
    const auto& own = setup_.post_validator.sealing_keys;
    const auto sealing_key =
        std::ranges::find(own, self->sealing_key, &sealing::SealingKey::listed);
    if (sealing_key == own.end())
        return fail(sealing::errc::no_key,
                    fmt::format("the private ledger names the sealing key {} for this node, which "
                                "is not here",
                                to_hex(self->sealing_key.view())));
    // No readers: auditors are members without a vote, so that the others decide about them.
    auto draft = TRY(sealing::draft_key_post(key, group, {},
                                             {.signer = setup_.post_validator.self,
                                              .sealing_key = *sealing_key,
                                              .random = setup_.random()}));
    const auto signature = TRY(sign(group.members, draft.message));
    const uint64_t nonce = TRY(host_.next_nonce());
    TRY(send(now, std::nullopt, nonce, sealing::finish_key_post(std::move(draft), signature)));
    sent_->members = group.members;
    return {};
}

Status GroupClient::write_next(Instant now) {
    const Item& item = waiting_.front();
    const uint64_t nonce = TRY(host_.next_nonce());
    const auto place = post_validator_.sealed_for({.sender = host_.payer(), .nonce = nonce});
    if (!place) return {};
    const auto draft = TRY(sealing::draft_payload_post(
        *post_validator_.key(), *place,
        {.member = setup_.post_validator.self, .type = item.type, .bytes = item.content}));
    const auto signature = TRY(sign(post_validator_.key()->record.members, draft.message));
    Bytes post = sealing::finish_payload_post(draft, signature);
    const size_t post_bytes = post.size();
    if (Status done = send(now, item, nonce, std::move(post)); !done)
        return refused_ && give_up_if_too_large(post_bytes) ? Status{} : done;
    waiting_.pop_front();
    return {};
}

// If not even the shortest post fits, only an operator can help, so the item and its refusal stay.
bool GroupClient::give_up_if_too_large(size_t post_bytes) {
    const size_t post_bytes_max = host_.post_bytes_max().value_or(SIZE_MAX);
    const size_t bytes_max = sealing::content_bytes_within(post_bytes_max);
    if (post_bytes <= post_bytes_max || bytes_max == 0) return false;
    const Item item = std::move(waiting_.front());
    waiting_.pop_front();
    refused_.reset();
    if (item.type == sealing::ContentType::payload) {
        too_large_ = {.number = item.number, .bytes_max = bytes_max};
        reports_too_large_ = true;
        return true;
    }
    for (Bytes& part : Outbox::split(item.content, bytes_max))
        waiting_.push_back({.type = item.type, .content = std::move(part)});
    return true;
}

// A refusal pauses all writing, because a transaction that fails costs money too.
Status GroupClient::send_to_shared(Instant now, uint64_t nonce, const Bytes& data) {
    const Status done = host_.send(nonce, data);
    refused_.reset();
    if (!done && done.error().code != errc::nonce_used)
        refused_ = {.why = done.error(), .until = now + send_again_after};
    return done;
}

Status GroupClient::send(Instant now, std::optional<Item> item, uint64_t nonce, Bytes data) {
    TRY(send_to_shared(now, nonce, data));
    sent_ = Sent{.item = std::move(item),
                 .nonce = nonce,
                 .data = std::move(data),
                 .key = post_validator_.key()->record.post,
                 .at = now};
    return {};
}

// Everything is read at this point, so the post in flight is not in the inbox so far.
Status GroupClient::send_again(Instant now, const sealing::Group& group, bool wants_key) {
    if (sent_->is_nonce_used) {
        HF_SOMETIMES("group.nonce_taken");
        give_back();
        return {};
    }
    if (now < sent_->at + send_again_after) return {};
    // The post may never have left this node. Then it must not be sent now if a member that has
    // left could open it.
    const bool is_for_others = sent_->item ? wants_key : sent_->members != group.members;
    if (is_for_others || sent_->key != post_validator_.key()->record.post) {
        HF_SOMETIMES("group.not_sent_again");
        give_back();
        return {};
    }
    sent_->at = now;
    if (TRY(host_.final_nonce()) > sent_->nonce) {
        sent_->is_nonce_used = true;
        return {};
    }
    // An earlier transaction of this account was lost, and no process will repeat it. This post
    // would wait behind the gap forever, so it is sealed again with the lower nonce.
    if (TRY(host_.next_nonce()) < sent_->nonce) {
        HF_SOMETIMES("group.nonce_gap");
        give_back();
        return {};
    }
    return send_to_shared(now, sent_->nonce, sent_->data);
}

}  // namespace holdfast::group
