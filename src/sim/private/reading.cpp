// Written from the description of posts, not from the code that makes and judges them.
#include "sim/private/reading.h"

#include <algorithm>

#include "base/codec.h"
#include "private/sealing/primitives.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t nodes_max = 8, keys_max = 8;
constexpr size_t head_bytes = 34, signature_bytes = 64, box_bytes = 80;
constexpr uint64_t seconds_between_keys = 600;

bool is_signed(const crypto::NodePublicKey& key, std::string_view kind, const Hash32& genesis,
               ByteView body, const crypto::NodeSignature& signature) {
    return crypto::verify(key, crypto::signing_bytes(kind, genesis, 0, body), signature);
}

}  // namespace

const sealing::SealingKey* sealing_key_of(const crypto::NodePublicKey& listed) {
    static const std::map<crypto::NodePublicKey, sealing::SealingKey> all = [] {
        std::map<crypto::NodePublicKey, sealing::SealingKey> made;
        for (uint64_t id = 1; id <= nodes_max; ++id)
            for (const sealing::SealingKey& key : sealing_keys_of(NodeId(id)))
                made.emplace(key.listed(), key);
        return made;
    }();
    const auto found = all.find(listed);
    return found == all.end() ? nullptr : &found->second;
}

// Each is made once: a checker tries them at every key post.
const std::vector<sealing::SealingKey>& sealing_keys_of(NodeId node) {
    static std::map<NodeId, std::vector<sealing::SealingKey>> all;
    std::vector<sealing::SealingKey>& keys = all[node];
    for (uint64_t number = keys.size(); number < keys_max; ++number)
        keys.emplace_back(transport_seed(node, number));
    return keys;
}

InboxReading::InboxReading(const chain::Genesis& genesis, InboxHistory& history)
    : genesis_(chain::genesis_hash(genesis)),
      inbox_(genesis.hosted.inbox),
      history_(history),
      changes_{{Height(0), genesis.members}} {}

void InboxReading::executed(Height height, const chain::MemberSet& members) {
    if (height != executed_.next()) return;
    executed_ = height;
    if (members != std::prev(changes_.end())->second) changes_.emplace(height, members);
}

const chain::MemberSet* InboxReading::members_after(Height height) const {
    return height > executed_ ? nullptr : &std::prev(changes_.upper_bound(height))->second;
}

std::optional<Height> InboxReading::height_at(uint64_t shared_block) const {
    const auto& all = history_.all();
    if (next_ < all.size() && all[next_].post.block.number <= shared_block) return std::nullopt;
    const auto after = std::ranges::upper_bound(payloads_, shared_block, {},
                                                [](const Payload& it) { return it.place.block; });
    return Height(static_cast<uint64_t>(after - payloads_.begin()));
}

bool InboxReading::has_key(NodeId node) const {
    return key_ && key_->members.find(node) != nullptr &&
           std::prev(changes_.end())->second.find(node) != nullptr;
}

Height InboxReading::joined(NodeId node) const {
    Height since;
    bool was_member = false;
    for (const auto& [height, members] : changes_) {
        const bool is_member = members.find(node) != nullptr;
        if (is_member && !was_member) since = height;
        was_member = is_member;
    }
    return since;
}

void InboxReading::advance() {
    history_.advance();
    for (; next_ < history_.all().size(); ++next_) {
        const auto& [post, inbox] = history_.all()[next_];
        if (inbox != inbox_ || post.data.size() < head_bytes || post.data[0] != 1) continue;
        if (post.data[1] == 0) take_payload(post);
        if (post.data[1] != 1) continue;
        if (payloads_.size() > executed_.value) return;  // the members are not known yet
        take_key(post);
    }
}

void InboxReading::take_payload(const group::Post& post) {
    const ByteView data = post.data;
    if (!key_ || !equal(data.subspan(2, Hash32::size_bytes), key_->post.view())) return;
    ByteWriter bound;
    bound.raw(data.first(head_bytes));
    bound.fixed(post.sender);
    bound.u64(post.nonce);
    const Bytes all_bound = bound.take();
    const auto text = key_->key.open(all_bound, data.subspan(head_bytes));
    if (!text) return;
    ByteReader in(*text);
    const auto signature = in.fixed<crypto::NodeSignature>();
    const NodeId proposer(in.u64());
    const uint8_t type = in.u8();
    Bytes content = in.bytes_copy(text->size());
    const chain::Member* member = key_->members.find(proposer);
    if (in.failed() || member == nullptr || member->weight == 0) return;
    const ByteView inner =
        ByteView(*text).subspan(signature_bytes, text->size() - signature_bytes - in.left());
    Bytes body = all_bound;
    append(body, sealing::blake2b_256({inner}).view());
    if (!is_signed(member->voting_key, "private post", genesis_, body, signature)) return;
    if (type != 0) return;
    constexpr size_t time_bytes = 8;
    for (size_t i = 0; i < std::min(time_bytes, content.size()); ++i)
        content[i] = static_cast<uint8_t>(post.block.time_s * 1000 >> (8 * i));
    payloads_.push_back({.proposer = proposer, .bytes = std::move(content), .place = post.place()});
}

void InboxReading::take_key(const group::Post& post) {
    const ByteView data = post.data;
    ByteReader in(data.subspan(2));
    const auto previous = in.fixed<Hash32>(), check = in.fixed<Hash32>();
    const NodeId signer(in.u64());
    const Height height(in.u64());
    const size_t count = in.u16();
    const ByteView boxes = in.raw(count * box_bytes);
    if (in.failed() || in.left() <= signature_bytes) return;
    const ByteView head = data.first(data.size() - in.left());
    const ByteView sealed = in.raw(in.left() - signature_bytes);
    const auto signature = in.fixed<crypto::NodeSignature>();

    const Height now(payloads_.size());
    const auto& [changed, members] = *std::prev(changes_.upper_bound(now));
    if (previous != (key_ ? key_->post : genesis_)) return;
    if (key_ && changed <= key_->height && post.block.time_s < key_->time_s + seconds_between_keys)
        return;
    const chain::Member* maker = members.find(signer);
    if (maker == nullptr || maker->weight == 0 || count != members.members.size() ||
        height < changed || height > now)
        return;
    if (!is_signed(maker->voting_key, "private key", genesis_,
                   data.first(data.size() - signature_bytes), signature))
        return;
    std::optional<sealing::GroupKey> key;
    for (size_t i = 0; i < count; ++i) {
        const sealing::SealingKey* receiver = sealing_key_of(members.members[i].transport_key);
        const auto box = sealing::Box::from(boxes.subspan(i * box_bytes, box_bytes));
        const auto opened =
            receiver == nullptr ? std::nullopt : sealing::GroupKey::unbox(*box, *receiver);
        if (!opened || opened->check() != check || (key && *key != *opened)) return;
        key = opened;
    }
    const auto inside = key->open(head, sealed);
    const Hash32 former = key_ ? key_->key.secret() : Hash32{};
    if (!inside || !equal(ByteView(*inside).first(Hash32::size_bytes), former.view())) return;
    key_ = Key{.post = sealing::blake2b_256({data}),
               .key = *key,
               .height = height,
               .time_s = post.block.time_s,
               .members = members};
}

}  // namespace holdfast::sim
