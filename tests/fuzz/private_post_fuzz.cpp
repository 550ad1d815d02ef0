// Posts of private ledgers, from strangers and from a dishonest member, which can seal and sign any
// bytes. All receivers of a key agree about it, and what is read has one form.
#include <cstdint>

#include "base/check.h"
#include "private/sealing/card.h"
#include "private/sealing/key_layout.h"
#include "private/sealing/key_offer.h"
#include "private/sealing/payload_post.h"
#include "private/sealing/testing/test_group.h"

namespace {

using namespace holdfast;
using namespace holdfast::sealing;

/// How the input becomes a post: its first byte.
enum class Form : uint8_t { post, signed_key_post, inside_key_post, genesis, inside_payload_post };

void judge_as_all(ByteView post) {
    static const KeyInForce now = sealing::testing::former_key();
    static const Group group = sealing::testing::three_members();
    const auto verdict_by = [&](const OwnKeys& own) {
        return sealing::testing::outcome(
            judge_key_post(post, sealing::testing::soon_enough_s, now, group, own));
    };
    const std::string first = verdict_by(sealing::testing::own_keys(1));
    for (const uint8_t other : {uint8_t{2}, uint8_t{3}})
        CHECK(verdict_by(sealing::testing::own_keys(other)) == first, "members agree");
    const std::string auditors = verdict_by(sealing::testing::auditor());
    CHECK(auditors == first || auditors == "undecided", "an auditor does not contradict them");
    judge_first_key_post(post, 0, sealing::testing::own_keys(1));
}

void read_payload(ByteView post) {
    static const KeyInForce now = sealing::testing::former_key();
    const auto content = open_payload_post(post, now, {});
    if (!content) return;
    const auto draft = draft_payload_post(now, {}, *content);
    CHECK(draft.has_value(), "what was read can be sealed");
    const auto& key = sealing::testing::voting_key(static_cast<uint8_t>(content->member.value));
    CHECK(equal(finish_payload_post(*draft, key.sign(draft->message)), post), "in the same form");
}

void read_all(ByteView post) {
    judge_as_all(post);
    read_payload(post);
    if (const auto card = read_card(post)) {
        const auto signature = crypto::NodeSignature::from(post.last(64));
        CHECK(equal(card_post(*card, signature.value()), post), "a card has one form");
    }
    if (const auto offer = read_offer(post)) {
        CHECK(equal(encoded(*offer), post.first(post.size() - 64).subspan(2)), "so has an offer");
        CHECK(!read_card(post), "no post is both");
        CHECK(offer->pick(1, 3, {}).has_value() != offer->spare.empty(), "a spare key is found");
    }
}

/// The valid signature is put in, if the text has a length that makes sense.
Bytes payload_post_with(Bytes text) {
    const KeyInForce now = sealing::testing::former_key();
    const auto draft = draft_payload_post(now, {}, {}).value();
    ByteReader in(text);
    in.raw(crypto::NodeSignature::size_bytes);
    const ByteView rest = in.rest();
    ByteReader inner(rest);
    const auto member = inner.ordinal<NodeId>();
    const auto type = static_cast<ContentType>(inner.u8());
    const Bytes bytes = inner.bytes_copy(content_bytes_max);
    if (!inner.failed()) {
        const auto own = draft_payload_post(now, {}, {member, type, bytes}).value();
        const auto& key = sealing::testing::voting_key(static_cast<uint8_t>(member.value));
        std::ranges::copy(key.sign(own.message).bytes, text.begin());
    }
    Bytes post = to_bytes(ByteView(draft.bound).first(34));
    append(post, now.key.seal(draft.bound, text));
    return post;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    if (size == 0) return 0;
    static const sealing::testing::KeyPostParts parts;
    const ByteView rest{data + 1, size - 1};
    switch (static_cast<Form>(data[0])) {
        case Form::signed_key_post:
            judge_as_all(parts.signed_post(to_bytes(rest)));
            break;
        case Form::inside_key_post:
            judge_as_all(parts.post_with(rest));
            break;
        case Form::genesis: {
            Bytes text(34);  // no former key, and no readers
            append(text, rest);
            sealing::testing::KeyPostParts first = parts;
            const auto genesis = chain::parse_genesis(text_of(rest));
            if (genesis) first.previous = first.genesis = chain::genesis_hash(*genesis);
            judge_first_key_post(first.post_with(text), 0, sealing::testing::own_keys(1));
            break;
        }
        case Form::inside_payload_post:
            read_payload(payload_post_with(to_bytes(rest)));
            break;
        case Form::post:
        default:
            read_all(rest);
            break;
    }
    return 0;
}
