// One node of a Merkle-Patricia trie, as bytes and in memory. For the trie's own files.
#pragma once

#include <array>
#include <bit>
#include <memory>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "chain/trie/trie.h"

namespace holdfast::chain::trie {

inline constexpr size_t branch_width = 16;
/// Shorter nodes are embedded in their parent instead of referred to by hash. [YP §App. D]
inline constexpr size_t hashed_size_min = 32;
/// What a leaf usually needs beside the bytes of its path and value.
inline constexpr size_t leaf_overhead_bytes = 8;

/// A parent's reference to a child, as RLP: nothing, a hash, or the child itself if it is small.
class Ref {
  public:
    Ref() = default;
    /// `item` is a whole RLP item of at most 33 bytes. "0x80" means no child.
    static Ref of_item(ByteView item);
    static Ref of_hash(const Hash32& hash);

    [[nodiscard]] bool is_none() const { return size_ == 0; }
    [[nodiscard]] bool is_hash() const { return size_ == 1 + Hash32::size_bytes; }
    [[nodiscard]] ByteView item() const { return ByteView(bytes_).first(size_); }
    /// Only if it is a hash.
    [[nodiscard]] ByteView hash() const { return item().subspan(1); }

  private:
    uint8_t size_ = 0;
    std::array<uint8_t, 1 + Hash32::size_bytes> bytes_{};
};

struct Node;

/// For more than few keys.
inline constexpr uint8_t many_keys = 0xff;

/// A child in memory, or only a reference to it.
struct Child {
    Ref ref;
    uint8_t keys = many_keys;    ///< below it
    bool may_be_new = true;      ///< since it was named; saves a look at the node
    std::unique_ptr<Node> node;  ///< takes precedence over `ref`
};

/// The children of a branch by their places, or the one of an extension, at 0. Missing children
/// take no memory: near the leaves, most branches have two or three.
class Children {
  public:
    [[nodiscard]] size_t count() const { return there_.size(); }
    [[nodiscard]] bool has(size_t place) const { return (places_ >> place & 1) != 0; }
    /// Null if there is none.
    [[nodiscard]] const Child* find(size_t place) const {
        return has(place) ? &there_[rank(place)] : nullptr;
    }
    /// Creates a missing child, which invalidates earlier references.
    Child& at(size_t place);
    void erase(size_t place);
    void reserve(size_t count);
    [[nodiscard]] size_t first_place() const {
        return static_cast<size_t>(std::countr_zero(places_));
    }
    /// Calls `visit(place, child)` for each child.
    template <class Visit>
    void each(Visit visit) {  // NOLINT(misc-no-recursion): as deep as a key
        for (size_t place = 0, index = 0; index < there_.size(); ++place)
            if (has(place)) visit(place, there_[index++]);
    }
    /// All children, in the order of their places.
    [[nodiscard]] auto begin() { return there_.begin(); }
    [[nodiscard]] auto end() { return there_.end(); }
    [[nodiscard]] auto begin() const { return there_.begin(); }
    [[nodiscard]] auto end() const { return there_.end(); }

  private:
    [[nodiscard]] size_t rank(size_t place) const {
        return static_cast<size_t>(std::popcount(places_ & ((1U << place) - 1)));
    }

    uint16_t places_ = 0;
    std::vector<Child> there_;
};

enum class Kind : uint8_t { leaf, extension, branch };

struct Node {
    Kind kind = Kind::leaf;
    bool is_named = false;  ///< its parent's reference is up to date, and so is all below
    bool is_kept = false;   ///< the store has a record of it
    Nibbles path;           ///< leaf, extension
    Bytes value;            ///< leaf; a branch's own value (keys of unequal length only)
    Children children;
    Bytes before;  ///< until it is named: the store's record in its place
};

// Defined here because clang needs the complete type of a node to move its owner.
inline Child& Children::at(size_t place) {
    const size_t index = rank(place);
    if (!has(place)) {
        there_.emplace(there_.begin() + static_cast<std::ptrdiff_t>(index));
        places_ |= static_cast<uint16_t>(1U << place);
    }
    return there_[index];
}
inline void Children::reserve(size_t count) {
    there_.reserve(count);
}
inline void Children::erase(size_t place) {
    if (!has(place)) return;
    there_.erase(there_.begin() + static_cast<std::ptrdiff_t>(rank(place)));
    places_ &= static_cast<uint16_t>(~(1U << place));
}

struct HashedNode {
    Node* node = nullptr;
    Nibbles path;
    Bytes rlp;
    uint8_t keys = many_keys;
};

/// Encodes all changed nodes and sets the references to them: the deepest first, and those of one
/// level hashed together. Returns them in the order of their paths, the root first. Counts up to
/// `few_max` keys below each node.
std::vector<HashedNode> name_nodes(Node& root, size_t few_max = 0);

struct PathItem {
    ByteView path;
    ByteView value;
    Ref leaf = {};  ///< if it is known, no node is built for this item
};
/// The node with `items`, which are sorted by path and share their first `depth` nibbles.
std::unique_ptr<Node> build_node(std::span<const PathItem> items, size_t depth);
/// The same for the result of an ItemSource.
std::unique_ptr<Node> build_node(const std::vector<TrieItem>& items, size_t depth);

/// Null unless `rlp` is a well-formed node.
std::unique_ptr<Node> decode_node(ByteView rlp);
/// The `ref` of every child in memory must be up to date.
Bytes encode_node(const Node& node);
void append_leaf(Bytes& out, ByteView path, ByteView value);
/// The record of a node with this RLP.
Bytes record_of(const Node& node, Bytes rlp);
std::unique_ptr<Node> decode_record(ByteView record);
/// The RLP at the start of a record; empty if there is none.
ByteView rlp_of(ByteView record);
/// Nibbles as bytes, with the kind of node in the first. [YP §App. C]
Bytes hex_prefix(ByteView nibbles, bool is_leaf);

inline size_t common_prefix(ByteView a, ByteView b) {
    return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

}  // namespace holdfast::chain::trie
