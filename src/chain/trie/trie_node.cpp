// Trie nodes in memory, and as RLP. [YP §App. C, D]
#include "chain/trie/trie_node.h"

#include <algorithm>
#include <cstring>
#include <span>

#include "base/check.h"
#include "chain/rlp.h"

namespace holdfast::chain::trie {
namespace {

constexpr uint8_t leaf_flag = 0x20;
constexpr uint8_t odd_flag = 0x10;
constexpr uint8_t empty_string = 0x80;
constexpr uint8_t hash_prefix = 0x80 + Hash32::size_bytes;
constexpr size_t hash_item_bytes = 1 + Hash32::size_bytes;
constexpr size_t pair_items = 2;
constexpr size_t branch_items = branch_width + 1;

struct HexPrefixed {
    Nibbles nibbles;
    bool is_leaf = false;
};

std::optional<HexPrefixed> parse_hex_prefix(ByteView bytes) {
    if (bytes.empty() || bytes[0] >= leaf_flag * 2) return std::nullopt;
    HexPrefixed result{.nibbles = {}, .is_leaf = (bytes[0] & leaf_flag) != 0};
    const bool odd = (bytes[0] & odd_flag) != 0;
    if (!odd && (bytes[0] & 15) != 0) return std::nullopt;
    if (odd) result.nibbles.push_back(bytes[0] & 15);
    append(result.nibbles, to_nibbles(bytes.subspan(1)));
    return result;
}

/// A child is nothing, a hash, or a list shorter than a hash would be.
std::optional<Ref> parse_ref(ByteView item) {
    if (item.empty()) return std::nullopt;
    const bool none = item.size() == 1 && item[0] == empty_string;
    const bool hash = item.size() == 1 + Hash32::size_bytes && item[0] == hash_prefix;
    const bool embedded = item[0] >= 0xc0 && item.size() < hashed_size_min;
    if (!none && !hash && !embedded) return std::nullopt;
    return Ref::of_item(item);
}

std::optional<Node> decode_pair(ByteView first, ByteView second) {
    rlp::Decoder path_in(first);
    const auto path = parse_hex_prefix(path_in.string());
    if (!path_in.finish() || !path) return std::nullopt;
    if (path->is_leaf) {
        rlp::Decoder value_in(second);
        const ByteView value = value_in.string();
        if (!value_in.finish() || value.empty()) return std::nullopt;
        return Node::leaf(path->nibbles, value);
    }
    const auto ref = parse_ref(second);
    if (!ref || ref->is_none() || path->nibbles.empty()) return std::nullopt;
    return Node::extension(path->nibbles, Node::unloaded(*ref));
}

std::optional<Node> decode_branch(const std::array<ByteView, branch_items>& items) {
    Node node = Node::branch(all_places);
    for (size_t place = 0; place < branch_width; ++place) {
        const auto ref = parse_ref(items[place]);
        if (!ref) return std::nullopt;
        if (!ref->is_none()) node.children()[place] = Node::unloaded(*ref);
    }
    node.erase_empty_children();
    rlp::Decoder value_in(items[branch_width]);
    const ByteView value = value_in.string();
    if (!value_in.finish()) return std::nullopt;
    if (!value.empty()) node.set_content({}, value);
    return node;
}

void append_branch(Bytes& out, const Node& node) {
    size_t length = branch_width - node.children().size();
    for (const Node& child : node.children()) length += child.ref.item().size();
    const ByteView value = node.value();
    rlp::append_list_start(out, length + rlp::size_of_string(value));
    const size_t start = out.size();
    out.resize(start + length, empty_string);
    uint8_t* shifted = out.data() + start;  // by what earlier children take beyond one byte
    node.each_child([&](size_t place, const Node& child) {
        const ByteView item = child.ref.item();
        // A copy of a constant length needs no call.
        if (child.ref.is_hash())
            std::memcpy(shifted + place, item.data(), hash_item_bytes);
        else
            std::ranges::copy(item, shifted + place);
        shifted += item.size() - 1;
    });
    rlp::append_string(out, value);
}

void append_hex_prefix(Bytes& out, ByteView nibbles, bool is_leaf) {
    const bool odd = nibbles.size() % 2 != 0;
    uint8_t first = is_leaf ? leaf_flag : 0;
    if (odd) first = static_cast<uint8_t>(first | odd_flag | nibbles[0]);
    const size_t at = out.size();
    out.resize(at + 1 + nibbles.size() / 2, first);
    auto next = nibbles.begin() + (odd ? 1 : 0);
    for (uint8_t& byte : std::span(out).subspan(at + 1)) {
        byte = static_cast<uint8_t>(next[0] << 4 | next[1]);
        next += 2;
    }
}

}  // namespace

Ref Ref::of_item(ByteView item) {
    CHECK(item.size() <= 1 + Hash32::size_bytes, "a reference is a hash or shorter");
    Ref ref;
    if (item.size() == 1 && item[0] == empty_string) return ref;
    ref.size_ = static_cast<uint8_t>(item.size());
    std::ranges::copy(item, ref.bytes_.begin());
    return ref;
}

Ref Ref::of_node(ByteView rlp, const Hash32& hash) {
    if (rlp.size() < hashed_size_min) return of_item(rlp);
    Ref ref;
    ref.size_ = 1 + Hash32::size_bytes;
    ref.bytes_[0] = hash_prefix;
    std::ranges::copy(hash.bytes, ref.bytes_.begin() + 1);
    return ref;
}

Node Node::unloaded(const Ref& ref) {
    Node node;
    node.ref = ref;
    node.unload();
    return node;
}

Node Node::leaf(ByteView path, ByteView value) {
    Node node;
    node.kind = Kind::leaf;
    node.set_content(path, value);
    return node;
}

Node Node::extension(ByteView path, Node child) {
    Node node;
    node.kind = Kind::extension;
    node.set_content(path, {});
    node.child_or_new(0) = std::move(child);
    return node;
}

Node Node::branch(unsigned places) {
    Node node;
    node.kind = Kind::branch;
    node.set_places(places);
    return node;
}

// The arguments may be views of the old content.
void Node::set_content(ByteView path, ByteView value) {
    const Sizes sizes{static_cast<uint32_t>(path.size()), static_cast<uint32_t>(value.size())};
    auto content =
        std::make_unique_for_overwrite<uint8_t[]>(sizeof sizes + path.size() + value.size());
    std::memcpy(content.get(), &sizes, sizeof sizes);
    std::ranges::copy(value, std::ranges::copy(path, content.get() + sizeof sizes).out);
    content_ = std::move(content);
}

void Node::set_places(unsigned places) {
    if (places == places_) return;
    count_ = static_cast<uint8_t>(std::popcount(places));
    auto children = std::make_unique<Node[]>(count_);
    Node* next = children.get();
    for (unsigned left = places; left != 0; left &= left - 1, ++next)
        if (Node* old = child(lowest(left))) *next = std::move(*old);
    places_ = static_cast<uint16_t>(places);
    children_ = std::move(children);
}

Node& Node::child_or_new(size_t place) {
    set_places(places() | 1U << place);
    return *child(place);
}

void Node::erase_empty_children() {
    unsigned filled = 0;
    each_child([&](size_t place, const Node& below) {
        if (below.kind != Kind::none) filled |= 1U << place;
    });
    set_places(filled);
}

void Node::unload() {
    kind = Kind::unloaded;
    is_named = true;
    count_ = 0;
    places_ = 0;
    children_.reset();
    content_.reset();
}

// Both kinds of arrays begin with eight bytes of sizes. An allocator rounds up, by about an eighth.
size_t Node::bytes() const {
    const size_t exact = sizeof(Sizes) + path().size() + value().size() + count_ * sizeof(Node);
    return exact + exact / 8;
}

void Node::prefetch() const {
    if (content_ != nullptr) __builtin_prefetch(content_.get());
    for (const Node& below : children()) __builtin_prefetch(&below);
    if (count_ > 0) __builtin_prefetch(&children().back().content_);
}

std::optional<Node> decode_node(ByteView rlp) {
    rlp::Decoder in(rlp);
    rlp::Decoder list = in.list();
    std::array<ByteView, branch_items> items;
    size_t count = 0;
    while (!list.at_end() && count < items.size()) items[count++] = list.item();
    in.close(list);
    if (!in.finish()) return std::nullopt;
    if (count == pair_items) return decode_pair(items[0], items[1]);
    if (count == branch_items) return decode_branch(items);
    return std::nullopt;
}

void append_leaf(Bytes& out, ByteView path, ByteView value) {
    const size_t path_bytes = 1 + path.size() / 2;
    // The first byte of a path is below 0x80: alone, it needs no start.
    const size_t start_bytes = path_bytes == 1 ? 0 : rlp::size_of_start(path_bytes);
    rlp::append_list_start(out, start_bytes + path_bytes + rlp::size_of_string(value));
    if (start_bytes > 0) rlp::append_string_start(out, path_bytes);
    append_hex_prefix(out, path, true);
    rlp::append_string(out, value);
}

void append_node(Bytes& out, const Node& node) {
    if (node.kind == Kind::leaf) return append_leaf(out, node.path(), node.value());
    if (node.kind == Kind::branch) return append_branch(out, node);
    const Bytes path = hex_prefix(node.path(), false);
    const ByteView child = node.children().front().ref.item();
    rlp::append_list_start(out, rlp::size_of_string(path) + child.size());
    rlp::append_string(out, path);
    append(out, child);
}

size_t encoded_bytes_max(const Node& node) {
    constexpr size_t starts_bytes_max = 3 * (1 + sizeof(uint32_t));  // of list, path and value
    return starts_bytes_max + branch_width + node.children().size() * hash_item_bytes +
           node.path().size() / 2 + node.value().size();
}

Bytes record_of(const Node& node, ByteView rlp) {
    const auto has_few = [](const Node& child) { return child.keys != many_keys; };
    if (std::ranges::none_of(node.children(), has_few)) return to_bytes(rlp);
    Bytes record(rlp.size() + node.children().size());
    std::ranges::transform(node.children(), std::ranges::copy(rlp, record.data()).out, &Node::keys);
    return record;
}

ByteView rlp_of(ByteView record) {
    return rlp::Decoder(record).item();
}

std::optional<Node> decode_record(ByteView record) {
    const ByteView rlp = rlp_of(record);
    std::optional<Node> node = decode_node(rlp);
    const ByteView keys = record.subspan(rlp.size());
    if (!node || keys.empty()) return node;
    if (keys.size() != node->children().size()) return std::nullopt;
    auto next = keys.begin();
    for (Node& child : node->children()) child.keys = *next++;
    return node;
}

Bytes hex_prefix(ByteView nibbles, bool is_leaf) {
    Bytes bytes;
    append_hex_prefix(bytes, nibbles, is_leaf);
    return bytes;
}

void write_nibbles(ByteView key, std::span<uint8_t> nibbles) {
    auto next = nibbles.begin();
    for (const uint8_t byte : key) {
        *next++ = byte >> 4;
        *next++ = byte & 15;
    }
}

}  // namespace holdfast::chain::trie

namespace holdfast::chain {

Nibbles to_nibbles(ByteView key) {
    Nibbles nibbles(key.size() * 2);
    trie::write_nibbles(key, nibbles);
    return nibbles;
}

std::optional<std::vector<Nibbles>> children_with_records(ByteView record) {
    const std::optional<trie::Node> node = trie::decode_record(record);
    if (!node) return std::nullopt;
    std::vector<Nibbles> paths;
    node->each_child([&](uint8_t place, const trie::Node& child) {
        if (!child.ref.is_hash() || child.keys != trie::many_keys) return;
        const bool is_branch = node->kind == trie::Kind::branch;
        paths.push_back(is_branch ? Nibbles{place} : to_bytes(node->path()));
    });
    return paths;
}

}  // namespace holdfast::chain
