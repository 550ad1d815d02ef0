// One node of a Merkle-Patricia trie, as bytes and in memory. For the trie's own files.
#pragma once

#include <array>
#include <bit>
#include <cstring>
#include <memory>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "chain/trie/trie.h"

namespace holdfast::chain::trie {

inline constexpr size_t branch_width = 16;
inline constexpr unsigned all_places = (1U << branch_width) - 1;
inline constexpr size_t key_nibbles = 2 * Hash32::size_bytes;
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
    /// For the node with this RLP and hash.
    static Ref of_node(ByteView rlp, const Hash32& hash);

    [[nodiscard]] bool is_none() const { return size_ == 0; }
    [[nodiscard]] bool is_hash() const { return size_ == 1 + Hash32::size_bytes; }
    [[nodiscard]] ByteView item() const { return ByteView(bytes_).first(size_); }
    /// Only if it is a hash.
    [[nodiscard]] ByteView hash() const { return item().subspan(1); }

  private:
    uint8_t size_ = 0;
    std::array<uint8_t, 1 + Hash32::size_bytes> bytes_{};
};

/// For more than few keys.
inline constexpr uint8_t many_keys = 0xff;

enum class Kind : uint8_t {
    none,      ///< no keys are here
    unloaded,  ///< only the reference and the number of keys are in memory
    leaf,
    extension,
    branch
};

/// The children of a node are one array, with their references: encoding a branch reads nothing
/// else. Missing children take no memory. Near the leaves, most branches have two or three.
class Node {
  public:
    static Node unloaded(const Ref& ref);
    static Node leaf(ByteView path, ByteView value);
    /// Its child is at place 0.
    static Node extension(ByteView path, Node child);
    /// See `set_places`.
    static Node branch(unsigned places = 0);

    /// Of a leaf or an extension.
    [[nodiscard]] ByteView path() const { return content(0, sizes().path); }
    /// Of a leaf. A branch has one only among keys of unequal length.
    [[nodiscard]] ByteView value() const { return content(sizes().path, sizes().value); }
    void set_content(ByteView path, ByteView value);

    /// A bit for each child.
    [[nodiscard]] unsigned places() const { return places_; }
    [[nodiscard]] uint8_t first_place() const { return lowest(places_); }
    /// In the order of their places.
    [[nodiscard]] std::span<Node> children() { return {children_.get(), count_}; }
    [[nodiscard]] std::span<const Node> children() const { return {children_.get(), count_}; }
    /// Null if there is none.
    [[nodiscard]] Node* child(size_t place) const {
        if ((places() >> place & 1) == 0) return nullptr;
        return children_.get() + std::popcount(places() & ((1U << place) - 1));
    }
    /// Calls `visit(place, child)` for each child.
    void each_child(const auto& visit) const {  // NOLINT(misc-no-recursion): as deep as a key
        Node* next = children_.get();
        for (unsigned left = places_; left != 0; left &= left - 1) visit(lowest(left), *next++);
    }
    /// These three can move all children. New ones are empty: of the kind `none`.
    void set_places(unsigned places);
    Node& child_or_new(size_t place);
    void erase_empty_children();

    /// Leaves an empty node here.
    [[nodiscard]] Node take() { return std::exchange(*this, {}); }
    /// Frees all that is below a named node.
    void unload();
    /// About the memory of its content and its array of children.
    [[nodiscard]] size_t bytes() const;
    /// Asks the processor to load that memory.
    void prefetch() const;

    Ref ref;
    uint8_t keys = many_keys;  ///< below it
    Kind kind = Kind::none;
    bool is_named = false;  ///< `ref` and `keys` are up to date, here and below

  private:
    struct Sizes {
        uint32_t path, value;
    };

    static uint8_t lowest(unsigned bits) { return static_cast<uint8_t>(std::countr_zero(bits)); }
    [[nodiscard]] Sizes sizes() const {
        Sizes sizes{};
        if (content_ != nullptr) std::memcpy(&sizes, content_.get(), sizeof sizes);
        return sizes;
    }
    [[nodiscard]] ByteView content(size_t from, size_t size) const {
        return size == 0 ? ByteView() : ByteView(&content_[sizeof(Sizes) + from], size);
    }

    uint8_t count_ = 0;
    uint16_t places_ = 0;
    std::unique_ptr<Node[]> children_;
    std::unique_ptr<uint8_t[]> content_;  ///< the sizes, the path and the value
};
static_assert(sizeof(Node) <= 56, "a million keys have 1.4 million nodes");

struct PathItem {
    ByteView path;
    ByteView value;
    Ref leaf = {};  ///< if it is known, no node is built for this item
};
/// The node with `items`, which are sorted by path and share their first `depth` nibbles.
Node build_node(std::span<const PathItem> items, size_t depth);
/// The same for the result of an ItemSource.
Node build_node(const std::vector<TrieItem>& items, size_t depth);

/// Null unless `rlp` is a well-formed node.
std::optional<Node> decode_node(ByteView rlp);
/// Appends its RLP. All children must be named.
void append_node(Bytes& out, const Node& node);
size_t encoded_bytes_max(const Node& node);
void append_leaf(Bytes& out, ByteView path, ByteView value);
/// The record of a node with this RLP.
Bytes record_of(const Node& node, ByteView rlp);
std::optional<Node> decode_record(ByteView record);
/// The RLP at the start of a record; empty if there is none.
ByteView rlp_of(ByteView record);
/// Nibbles as bytes, with the kind of node in the first. [YP §App. C]
Bytes hex_prefix(ByteView nibbles, bool is_leaf);

/// `nibbles` has twice the size of `key`.
void write_nibbles(ByteView key, std::span<uint8_t> nibbles);
inline size_t nibble_at(const Hash32& key, size_t index) {
    return index % 2 == 0 ? key.bytes[index / 2] >> 4 : key.bytes[index / 2] & 15;
}
inline bool starts_with(ByteView path, ByteView prefix) {
    return text_of(path).starts_with(text_of(prefix));
}
inline size_t common_prefix(ByteView a, ByteView b) {
    return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

}  // namespace holdfast::chain::trie
