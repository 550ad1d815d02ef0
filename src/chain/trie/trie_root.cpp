// Builds a trie from all its items at once. It shares nodes and references with the trie that is
// updated in place, but not the algorithm, so that each is a check on the other.
#include <algorithm>
#include <span>
#include <utility>

#include "base/check.h"
#include "base/workers.h"
#include "chain/block.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "chain/trie/trie_naming.h"
#include "crypto/batch.h"

namespace holdfast::chain {
namespace trie {

// Recursion is bounded by the longest path.
Node build_node(std::span<const PathItem> items, size_t depth) {  // NOLINT(misc-no-recursion)
    const PathItem& first = items.front();
    const ByteView rest = first.path.subspan(depth);
    if (items.size() == 1)
        return first.leaf.is_none() ? Node::leaf(rest, first.value) : Node::unloaded(first.leaf);

    // Sorted, so what the first and the last have in common, all have.
    const size_t common = common_prefix(rest, items.back().path.subspan(depth));
    if (common > 0) return Node::extension(rest.first(common), build_node(items, depth + common));

    if (rest.empty()) items = items.subspan(1);
    unsigned places = 0;
    for (const PathItem& item : items) places |= 1U << item.path[depth];
    Node node = Node::branch(places);
    if (rest.empty()) node.set_content({}, first.value);
    for (Node& child : node.children()) {
        size_t count = 1;
        while (count < items.size() && items[count].path[depth] == items[0].path[depth]) ++count;
        child = build_node(items.first(count), depth + 1);
        items = items.subspan(count);
    }
    return node;
}

Node build_node(const std::vector<TrieItem>& items, size_t depth) {
    std::vector<std::array<uint8_t, key_nibbles>> paths(items.size());
    std::vector<PathItem> list;
    list.reserve(items.size());
    for (size_t i = 0; i < items.size(); ++i) {
        write_nibbles(items[i].key.view(), paths[i]);
        list.push_back({paths[i], items[i].value});
    }
    return build_node(list, depth);
}

}  // namespace trie

namespace {

using trie::PathItem;

/// A leaf begins one nibble after the longest path that its item shares with a neighbour.
size_t depth_of_leaf(std::span<const PathItem> items, size_t index) {
    const ByteView path = items[index].path;
    const ByteView before = index > 0 ? items[index - 1].path : ByteView();
    const ByteView after = index + 1 < items.size() ? items[index + 1].path : ByteView();
    return std::max(trie::common_prefix(path, before), trie::common_prefix(path, after)) + 1;
}

/// Encodes the leaves of a range into one buffer, and hashes them as one list.
void name_leaves(std::span<PathItem> items, size_t first, size_t count) {
    const std::span<PathItem> range = items.subspan(first, count);
    size_t bytes = 0;
    for (const PathItem& item : range)
        bytes += trie::leaf_overhead_bytes + item.path.size() / 2 + item.value.size();
    Bytes all;
    all.reserve(bytes);
    std::vector<size_t> starts(count + 1);
    for (size_t i = 0; i < count; ++i) {
        const auto& [path, value, leaf] = range[i];
        const size_t depth = depth_of_leaf(items, first + i);
        // Otherwise other keys continue this one, and a branch has its value.
        if (depth <= path.size()) trie::append_leaf(all, path.subspan(depth), value);
        starts[i + 1] = all.size();
    }
    std::vector<ByteView> leaves(count);
    for (size_t i = 0; i < count; ++i)
        leaves[i] = ByteView(all).subspan(starts[i], starts[i + 1] - starts[i]);
    std::vector<Hash32> hashes(count);
    crypto::keccak256_each(leaves, hashes);
    for (size_t i = 0; i < count; ++i) range[i].leaf = trie::Ref::of_node(leaves[i], hashes[i]);
}

/// Nearly all nodes are leaves, so only these are split among workers.
Hash32 root_of(std::vector<PathItem> items, Workers& workers = no_workers()) {
    constexpr size_t leaves_per_part = 256;
    if (items.empty()) return empty_trie_root();
    if (items.size() > 1)
        for_each_range(workers, items.size(), leaves_per_part,
                       [&](size_t first, size_t count) { name_leaves(items, first, count); });
    trie::Node root = trie::build_node(items, 0);
    return trie::NamedNodes(root).top_hash();
}

/// The paths of the result are in `nibbles`.
std::vector<PathItem> ordered_list(const std::vector<ByteView>& items, Nibbles& nibbles) {
    constexpr size_t key_bytes_max = 9;
    nibbles.reserve(items.size() * 2 * key_bytes_max);  // so it never moves
    std::vector<PathItem> list;
    list.reserve(items.size());
    for (size_t i = 0; i < items.size(); ++i) {
        const size_t start = nibbles.size();
        append(nibbles, to_nibbles(ordered_key(i)));
        list.push_back({ByteView(nibbles).subspan(start), items[i]});
    }
    // RLP(0) is 0x80 and sorts behind RLP(127). All other keys are in the order of their indexes.
    const auto short_keys = std::span(list).first(std::min<size_t>(list.size(), 128));
    if (!short_keys.empty()) std::ranges::rotate(short_keys, short_keys.begin() + 1);
    return list;
}

}  // namespace

Hash32 trie_root(const std::map<Bytes, Bytes>& items) {
    std::vector<Nibbles> paths;
    std::vector<PathItem> list;
    paths.reserve(items.size());
    list.reserve(items.size());
    for (const auto& [key, value] : items)
        list.push_back({paths.emplace_back(to_nibbles(key)), value});
    return root_of(std::move(list));
}

Bytes ordered_key(uint64_t index) {
    rlp::Encoder key(sizeof index);
    key.number(index);
    return key.take();
}

Hash32 ordered_trie_root(const std::vector<ByteView>& items, Workers& workers) {
    Nibbles nibbles;
    return root_of(ordered_list(items, nibbles), workers);
}

std::vector<Bytes> prove_ordered(const std::vector<ByteView>& items, size_t index) {
    CHECK(index < items.size(), "there is such an item");
    const Nibbles way = to_nibbles(ordered_key(index));
    Nibbles nibbles;
    trie::Node root = trie::build_node(ordered_list(items, nibbles), 0);
    std::vector<Bytes> proof;
    trie::NamedNodes(root).each([&](const trie::Node& node, ByteView path, ByteView rlp) {
        // Embedded nodes are not listed: their parent contains them.
        const bool is_listed = path.empty() || node.ref.is_hash();
        if (is_listed && trie::starts_with(way, path)) proof.push_back(to_bytes(rlp));
    });
    return proof;
}

}  // namespace holdfast::chain
