// Builds a trie from all its items at once. It shares nodes and references with the trie that is
// updated in place, but not the algorithm, so that each is a check on the other.
#include <algorithm>
#include <span>
#include <utility>

#include "base/check.h"
#include "chain/block.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "chain/trie/trie_node.h"
#include "crypto/batch.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace trie {

// Recursion is bounded by the longest path.
std::unique_ptr<Node> build_node(std::span<const PathItem> items,  // NOLINT(misc-no-recursion)
                                 size_t depth) {
    auto node = std::make_unique<Node>();
    const ByteView first = items.front().path.subspan(depth);
    if (items.size() == 1) {
        node->path = to_bytes(first);
        node->value = to_bytes(items[0].value);
        return node;
    }

    // Sorted, so what the first and the last have in common, all have.
    const size_t common = common_prefix(first, items.back().path.subspan(depth));
    if (common > 0) {
        node->kind = Kind::extension;
        node->path = to_bytes(first.first(common));
        node->children.at(0).node = build_node(items, depth + common);
        return node;
    }

    node->kind = Kind::branch;
    if (first.empty()) {
        node->value = to_bytes(items[0].value);
        items = items.subspan(1);
    }
    node->children.reserve(std::min(items.size(), branch_width));
    while (!items.empty()) {
        const uint8_t nibble = items[0].path[depth];
        size_t count = 1;
        while (count < items.size() && items[count].path[depth] == nibble) ++count;
        Child& child = node->children.at(nibble);
        if (count == 1 && !items[0].leaf.is_none())
            child.ref = items[0].leaf;
        else
            child.node = build_node(items.first(count), depth + 1);
        items = items.subspan(count);
    }
    return node;
}

std::unique_ptr<Node> build_node(const std::vector<TrieItem>& items, size_t depth) {
    std::vector<Nibbles> paths;
    std::vector<PathItem> list;
    paths.reserve(items.size());
    list.reserve(items.size());
    for (const TrieItem& item : items)
        list.push_back({paths.emplace_back(to_nibbles(item.key.view())), item.value});
    return build_node(list, depth);
}

}  // namespace trie

namespace {

using trie::PathItem;

/// Nearly all nodes are leaves. So these are encoded into one buffer and hashed as one list. A leaf
/// begins one nibble after the longest path that its item shares with a neighbour.
void name_leaves(std::vector<PathItem>& items) {
    size_t bytes = 0;
    for (const PathItem& item : items)
        bytes += trie::leaf_overhead_bytes + item.path.size() / 2 + item.value.size();
    Bytes all;
    all.reserve(bytes);
    std::vector<size_t> starts{0};
    size_t shared_before = 0;
    for (size_t i = 0; i < items.size(); ++i) {
        const auto& [path, value, leaf] = items[i];
        const size_t shared =
            i + 1 < items.size() ? trie::common_prefix(path, items[i + 1].path) : 0;
        const size_t depth = std::max(std::exchange(shared_before, shared), shared) + 1;
        // Otherwise other keys continue this one, and a branch has its value.
        if (depth <= path.size()) trie::append_leaf(all, path.subspan(depth), value);
        starts.push_back(all.size());
    }
    std::vector<ByteView> leaves;
    leaves.reserve(items.size());
    for (size_t i = 0; i < items.size(); ++i)
        leaves.push_back(ByteView(all).subspan(starts[i], starts[i + 1] - starts[i]));
    std::vector<Hash32> hashes(leaves.size());
    crypto::keccak256_each(leaves, hashes);
    for (size_t i = 0; i < items.size(); ++i)
        items[i].leaf = leaves[i].size() < trie::hashed_size_min ? trie::Ref::of_item(leaves[i])
                                                                 : trie::Ref::of_hash(hashes[i]);
}

Hash32 root_of(std::vector<PathItem> items) {
    if (items.empty()) return empty_trie_root();
    if (items.size() > 1) name_leaves(items);
    return crypto::keccak256(trie::name_nodes(*trie::build_node(items, 0)).front().rlp);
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

Hash32 ordered_trie_root(const std::vector<ByteView>& items) {
    Nibbles nibbles;
    return root_of(ordered_list(items, nibbles));
}

std::vector<Bytes> prove_ordered(const std::vector<ByteView>& items, size_t index) {
    CHECK(index < items.size(), "there is such an item");
    const Nibbles way = to_nibbles(ordered_key(index));
    Nibbles nibbles;
    const auto root = trie::build_node(ordered_list(items, nibbles), 0);
    std::vector<Bytes> proof;
    for (trie::HashedNode& node : trie::name_nodes(*root)) {
        // Embedded nodes are not listed: their parent contains them.
        const bool is_listed = node.path.empty() || node.rlp.size() >= trie::hashed_size_min;
        if (is_listed && trie::common_prefix(node.path, way) == node.path.size())
            proof.push_back(std::move(node.rlp));
    }
    return proof;
}

}  // namespace holdfast::chain
