// Refers to nodes by their hashes. A parent contains those of its children, so each level waits for
// the one below; within a level, nodes are hashed side by side.
#include <utility>

#include "chain/trie/trie_node.h"
#include "crypto/batch.h"

namespace holdfast::chain::trie {
namespace {

class Naming {
  public:
    Naming(Node& root, size_t few_max) : few_max_(few_max) { collect(root, nullptr, 0); }

    std::vector<HashedNode> finish() {
        for (size_t level = levels_.size(); level-- > 0;) name(levels_[level]);
        return std::move(nodes_);
    }

  private:
    struct Place {
        size_t node;   ///< in nodes_
        Child* child;  ///< of its parent; null for the root
    };

    // NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
    void collect(Node& node, Child* child, size_t level) {
        if (levels_.size() <= level) levels_.resize(level + 1);
        levels_[level].push_back({.node = nodes_.size(), .child = child});
        nodes_.push_back({.node = &node, .path = current_path_, .rlp = {}});
        // NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
        node.children.each([&](size_t place, Child& below) {
            if (!std::exchange(below.may_be_new, false)) return;
            if (below.node == nullptr || below.node->is_named) return;
            const size_t depth = current_path_.size();
            if (node.kind == Kind::branch)
                current_path_.push_back(static_cast<uint8_t>(place));
            else
                append(current_path_, node.path);
            collect(*below.node, &below, level + 1);
            current_path_.resize(depth);
        });
    }

    void name(const std::vector<Place>& level) {
        std::vector<ByteView> long_ones;
        std::vector<Ref*> their_names;
        for (const auto& [at, child] : level) {
            HashedNode& named = nodes_[at];
            named.rlp = encode_node(*named.node);
            named.keys = keys_below(*named.node);
            named.node->is_named = true;
            if (child == nullptr) continue;
            child->keys = named.keys;
            if (named.rlp.size() < hashed_size_min) {
                child->ref = Ref::of_item(named.rlp);
                continue;
            }
            long_ones.emplace_back(named.rlp);
            their_names.push_back(&child->ref);
        }
        std::vector<Hash32> hashes(long_ones.size());
        crypto::keccak256_each(long_ones, hashes);
        for (size_t i = 0; i < hashes.size(); ++i) *their_names[i] = Ref::of_hash(hashes[i]);
    }

    [[nodiscard]] uint8_t keys_below(const Node& node) const {
        size_t keys = node.value.empty() ? 0 : 1;
        for (const Child& child : node.children) {
            if (child.keys == many_keys) return many_keys;
            keys += child.keys;
        }
        return keys > few_max_ ? many_keys : static_cast<uint8_t>(keys);
    }

    size_t few_max_;
    Nibbles current_path_;
    std::vector<HashedNode> nodes_;
    std::vector<std::vector<Place>> levels_;
};

}  // namespace

std::vector<HashedNode> name_nodes(Node& root, size_t few_max) {
    return Naming(root, few_max).finish();
}

}  // namespace holdfast::chain::trie
