// Refers to nodes by their hashes. A parent contains those of its children, so each level waits for
// the one below; within a level, nodes are hashed side by side.
#include "chain/trie/trie_naming.h"

#include "base/check.h"
#include "crypto/batch.h"

namespace holdfast::chain::trie {

NamedNodes::NamedNodes(Node& top, ByteView path, size_t few_max)
    : few_max_(few_max), current_path_(to_bytes(path)) {
    constexpr size_t usual_nodes = 16;
    entries_.reserve(usual_nodes);
    paths_.reserve(usual_nodes * usual_nodes);
    collect(top, 0);
    rlps_.reserve(rlp_bytes_max_);
    std::vector<ByteView> rlps;
    std::vector<Hash32> hashes(entries_.size());
    rlps.reserve(entries_.size());
    for (size_t level = last_of_level_.size(); level-- > 0;) {
        rlps.clear();
        for (size_t at = last_of_level_[level]; at != no_entry; at = entries_[at].previous) {
            const size_t start = rlps_.size();
            append_node(rlps_, *entries_[at].node);
            rlps.push_back(entries_[at].rlp = ByteView(rlps_).subspan(start));
        }
        CHECK(rlps_.size() <= rlp_bytes_max_, "the buffer has not moved");
        crypto::keccak256_each(rlps, std::span(hashes).first(rlps.size()));
        auto hash = hashes.begin();
        for (size_t at = last_of_level_[level]; at != no_entry; at = entries_[at].previous)
            entries_[at].node->ref = Ref::of_node(entries_[at].rlp, *hash++);
    }
    top_hash_ = hashes.front();
}

// NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
void NamedNodes::collect(Node& node, size_t level) {
    if (level == last_of_level_.size()) last_of_level_.push_back(no_entry);
    const size_t depth = current_path_.size();
    entries_.push_back({.node = &node,
                        .path_start = paths_.size(),
                        .depth = depth,
                        .previous = std::exchange(last_of_level_[level], entries_.size()),
                        .rlp = {}});
    append(paths_, current_path_);
    rlp_bytes_max_ += encoded_bytes_max(node);
    size_t keys = node.value().empty() ? 0 : 1;
    // NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
    node.each_child([&](uint8_t place, Node& child) {
        if (!child.is_named) {
            if (node.kind == Kind::branch)
                current_path_.push_back(place);
            else
                append(current_path_, node.path());
            collect(child, level + 1);
            current_path_.resize(depth);
        }
        keys += child.keys;
    });
    static_assert(many_keys > few_keys_max, "a child with many keys makes the sum many");
    node.keys = keys > few_max_ ? many_keys : static_cast<uint8_t>(keys);
    node.is_named = true;
}

}  // namespace holdfast::chain::trie
