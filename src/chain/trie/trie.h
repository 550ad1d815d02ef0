// The Merkle-Patricia trie over any store of nodes by path, updated in place. [YP §App. D]
#pragma once

#include <concepts>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/workers.h"

namespace holdfast::chain {

/// A path from the root, one nibble a byte.
using Nibbles = Bytes;
Nibbles to_nibbles(ByteView key);

/// Returns the record of the node at a path; null if there is none. Nodes are stored by path, not
/// by hash: an update overwrites, so nothing has to be pruned.
///
/// Which nodes have a record: the root, at the empty path, and every node whose RLP has 32 bytes or
/// more, at the nibbles that lead to it (with an extension's own nibbles before its child). A
/// smaller node is embedded in its parent, as in the hash tree, and has no record. A node with few
/// keys below it has none either, if a source can return the items.
///
/// A record is the node's RLP. If one of the children has few keys, it is followed by the number of
/// keys of each child, in one byte each (0xff: many).
using NodeSource = std::function<Buffer(ByteView path)>;
/// The paths from this record's node to the children that must have records. Null: it is malformed.
std::optional<std::vector<Nibbles>> children_with_records(ByteView record);

struct TrieItem {
    Hash32 key;
    Bytes value;
};
/// Returns all items whose keys start with a path, in order.
using ItemSource = std::function<std::vector<TrieItem>(ByteView path)>;

/// This many keys are few: to rebuild the nodes above them takes some 20 us, and to store these
/// would be most of what a store writes.
inline constexpr uint8_t few_keys_max = 64;

/// What a trie reads from. Both return the content after the last update.
struct TrieSource {
    template <std::convertible_to<NodeSource> Node>
    // NOLINTNEXTLINE(google-explicit-constructor): without items, nodes are all there is to know
    TrieSource(Node node_source, ItemSource item_source = {})
        : node(std::move(node_source)), items(std::move(item_source)) {}

    NodeSource node;
    ItemSource items;  ///< empty: every node has a record
};

/// The record of the node at one path before and after an update; null: there is none.
struct NodeChange {
    Nibbles path;
    std::optional<Bytes> before, now;
    bool operator==(const NodeChange&) const = default;
};

struct TrieUpdate {
    Hash32 root;
    std::vector<NodeChange> nodes;  ///< by their paths, each once
};

struct TrieChange {
    Hash32 key;
    std::optional<Bytes> value;        ///< null or nothing deletes [YP §App. D]
    std::optional<Bytes> before = {};  ///< if given, the old leaf need not be read
};
using TrieChanges = std::vector<TrieChange>;

/// Whether so many changes are worth waking workers.
bool is_worth_sharing(size_t changes);

namespace trie {
class Node;
}  // namespace trie

/// The trie in a source, with the nodes near the root in memory. An empty source is the empty trie.
/// If the source lacks a node that another one refers to, or has an invalid one, the store is
/// broken: `fatal`.
class Trie {
  public:
    explicit Trie(TrieSource source);
    ~Trie();
    Trie(const Trie&) = delete;
    Trie& operator=(const Trie&) = delete;

    /// Reads only nodes on the paths to changed keys that are not in memory. The source must
    /// contain the returned changes before the next update. Workers call the source at the same
    /// time; the result does not depend on them.
    TrieUpdate update(const TrieChanges& changes, Workers& workers = no_workers());
    /// Drops nodes from memory if they take more than `bytes_max`. That visits all of them.
    void shrink(size_t bytes_max, Workers& workers = no_workers());
    /// To be called after others changed the source.
    void forget();
    /// Drops the nodes in memory that are not on the path to `key`.
    void forget_beside(const Hash32& key);
    [[nodiscard]] size_t bytes() const { return bytes_; }

  private:
    TrieSource source_;
    std::unique_ptr<trie::Node> root_;
    size_t bytes_ = 0;  ///< about what the nodes take, perhaps with removed ones
};

/// The same for a trie that is updated once.
TrieUpdate update_trie(const TrieSource& source, const TrieChanges& changes);

/// The nodes from the root towards `key`, as eth_getProof gives them: proves presence or absence.
/// [EIP-1186]
std::vector<Bytes> prove(const TrieSource& source, const Hash32& key);
/// The same for item `index` of the trie that maps RLP(index) to each item. `index` must be below
/// their number.
std::vector<Bytes> prove_ordered(const std::vector<ByteView>& items, size_t index);
/// The key of an item in such a trie: RLP(index).
Bytes ordered_key(uint64_t index);
/// The value that the proof leads to, null for a proof of absence. Errors: errc::proof_invalid.
Result<std::optional<Bytes>> verify_proof(const Hash32& root, ByteView key,
                                          const std::vector<Bytes>& proof);

/// The root of a whole trie at once, keys of any length: for lists of transactions and receipts,
/// and for tests.
Hash32 trie_root(const std::map<Bytes, Bytes>& items);
/// The root of the trie that maps RLP(index) to each item. [YP §4.4.2]
Hash32 ordered_trie_root(const std::vector<ByteView>& items, Workers& workers = no_workers());

}  // namespace holdfast::chain
