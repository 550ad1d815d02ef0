// Trie nodes as RLP. [YP §App. C, D]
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

std::unique_ptr<Node> decode_pair(ByteView first, ByteView second) {
    rlp::Decoder path_in(first);
    const auto path = parse_hex_prefix(path_in.string());
    if (!path_in.finish() || !path) return nullptr;
    auto node = std::make_unique<Node>();
    node->path = path->nibbles;
    if (path->is_leaf) {
        rlp::Decoder value_in(second);
        node->value = to_bytes(value_in.string());
        if (!value_in.finish() || node->value.empty()) return nullptr;
        return node;
    }
    const auto ref = parse_ref(second);
    if (!ref || ref->is_none() || node->path.empty()) return nullptr;
    node->kind = Kind::extension;
    node->children.at(0).ref = *ref;
    return node;
}

std::unique_ptr<Node> decode_branch(const std::array<ByteView, branch_items>& items) {
    auto node = std::make_unique<Node>();
    node->kind = Kind::branch;
    const auto is_there = [](ByteView item) { return item.size() > 1; };
    node->children.reserve(
        static_cast<size_t>(std::ranges::count_if(std::span(items).first(branch_width), is_there)));
    for (size_t i = 0; i < branch_width; ++i) {
        const auto ref = parse_ref(items[i]);
        if (!ref) return nullptr;
        if (!ref->is_none()) node->children.at(i).ref = *ref;
    }
    rlp::Decoder value_in(items[branch_width]);
    node->value = to_bytes(value_in.string());
    if (!value_in.finish()) return nullptr;
    return node;
}

/// Without a value of its own, as in all tries of a state. Most encoded nodes are of this kind, so
/// it is written in one go.
Bytes encode_branch(const Children& children) {
    constexpr size_t hash_item_bytes = 1 + Hash32::size_bytes;
    size_t length = branch_items - children.count();
    for (const Child& child : children) length += child.ref.item().size();
    Bytes out;
    out.reserve(rlp::size_of_start(length) + length + children.count());  // also for `record_of`
    rlp::append_list_start(out, length);
    size_t at = out.size();
    out.resize(at + length, empty_string);
    auto next = children.begin();
    for (size_t place = 0; place < branch_width; ++place) {
        if (!children.has(place)) {
            ++at;
            continue;
        }
        const ByteView item = (next++)->ref.item();
        // A copy of a constant length needs no call.
        if (item.size() == hash_item_bytes)
            std::memcpy(out.data() + at, item.data(), hash_item_bytes);
        else
            std::ranges::copy(item, out.data() + at);
        at += item.size();
    }
    return out;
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

Ref Ref::of_hash(const Hash32& hash) {
    Ref ref;
    ref.size_ = 1 + Hash32::size_bytes;
    ref.bytes_[0] = hash_prefix;
    std::ranges::copy(hash.bytes, ref.bytes_.begin() + 1);
    return ref;
}

std::unique_ptr<Node> decode_node(ByteView rlp) {
    rlp::Decoder in(rlp);
    rlp::Decoder list = in.list();
    std::array<ByteView, branch_items> items;
    size_t count = 0;
    while (!list.at_end() && count < items.size()) items[count++] = list.item();
    in.close(list);
    if (!in.finish()) return nullptr;
    if (count == pair_items) return decode_pair(items[0], items[1]);
    if (count == branch_items) return decode_branch(items);
    return nullptr;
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

Bytes encode_node(const Node& node) {
    if (node.kind == Kind::leaf) {
        Bytes leaf;
        leaf.reserve(leaf_overhead_bytes + node.path.size() / 2 + node.value.size());
        append_leaf(leaf, node.path, node.value);
        return leaf;
    }
    if (node.kind == Kind::branch && node.value.empty()) return encode_branch(node.children);
    rlp::Encoder out;
    out.begin_list();
    if (node.kind == Kind::extension) {
        out.string(hex_prefix(node.path, false));
        out.raw(node.children.find(0)->ref.item());
    } else {
        for (size_t place = 0; place < branch_width; ++place) {
            const Child* child = node.children.find(place);
            out.raw(child != nullptr ? child->ref.item() : ByteView(&empty_string, 1));
        }
        out.string(node.value);
    }
    out.end_list();
    return out.take();
}

Bytes record_of(const Node& node, Bytes rlp) {
    const auto has_few = [](const Child& child) { return child.keys != many_keys; };
    if (std::ranges::any_of(node.children, has_few))
        for (const Child& child : node.children) rlp.push_back(child.keys);
    return rlp;
}

ByteView rlp_of(ByteView record) {
    return rlp::Decoder(record).item();
}

std::unique_ptr<Node> decode_record(ByteView record) {
    const ByteView rlp = rlp_of(record);
    std::unique_ptr<Node> node = decode_node(rlp);
    const ByteView keys = record.subspan(rlp.size());
    if (node == nullptr || keys.empty()) return node;
    if (keys.size() != node->children.count()) return nullptr;
    auto next = keys.begin();
    for (Child& child : node->children) child.keys = *next++;
    return node;
}

Bytes hex_prefix(ByteView nibbles, bool is_leaf) {
    Bytes bytes;
    append_hex_prefix(bytes, nibbles, is_leaf);
    return bytes;
}

}  // namespace holdfast::chain::trie

namespace holdfast::chain {

Nibbles to_nibbles(ByteView key) {
    Nibbles nibbles(key.size() * 2);
    auto next = nibbles.begin();
    for (const uint8_t byte : key) {
        *next++ = byte >> 4;
        *next++ = byte & 15;
    }
    return nibbles;
}

std::optional<std::vector<Nibbles>> children_with_records(ByteView record) {
    const std::unique_ptr<trie::Node> node = trie::decode_record(record);
    if (node == nullptr) return std::nullopt;
    std::vector<Nibbles> paths;
    node->children.each([&](size_t place, const trie::Child& child) {
        if (!child.ref.is_hash() || child.keys != trie::many_keys) return;
        const bool is_branch = node->kind == trie::Kind::branch;
        paths.push_back(is_branch ? Nibbles{static_cast<uint8_t>(place)} : node->path);
    });
    return paths;
}

}  // namespace holdfast::chain
