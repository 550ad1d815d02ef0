// Changes the nodes below one node of a trie. Editors of separate subtries can work at the same
// time. For the trie's own files.
#pragma once

#include "chain/trie/trie_node.h"

namespace holdfast::chain::trie {

/// Empty values are not stored. [YP §App. D]
inline bool removes(const TrieChange& change) {
    return !change.value || change.value->empty();
}

class Editor {
  public:
    /// `top` is at `path`. It counts as changed if it is the root, which is then loaded too.
    Editor(const TrieSource& source, Node& top, Nibbles path);

    /// All keys begin with the path of the top.
    void apply(std::span<const TrieChange* const> changes);
    /// Names the changed nodes. Returns the records that differ, by their paths.
    std::vector<NodeChange> finish();
    /// About the memory of the nodes that were loaded or created.
    [[nodiscard]] size_t added_bytes() const { return added_bytes_; }

  private:
    void prefetch(std::span<const TrieChange* const> changes) const;
    void put(Node& node, size_t depth);
    void remove(Node& node, size_t depth);
    void remove_from_branch(Node& node, size_t depth);
    void split(Node& node, size_t common);
    void join_extension(Node& node, size_t depth);
    void load(Node& node, ByteView path);
    void load_towards_key(Node& node, size_t depth);
    Node rebuilt(const Ref& name, ByteView path);
    void install(Node& node, Node loaded);
    void note_change(Node& node, ByteView path);
    [[nodiscard]] ByteView key() const { return key_; }

    const TrieSource& source_;
    size_t few_max_;  ///< most keys below a node without a record
    Node& top_;
    Nibbles top_path_;
    const TrieChange* change_ = nullptr;      ///< the one that is being applied
    std::array<uint8_t, key_nibbles> key_{};  ///< its key
    std::vector<NodeChange> replaced_;        ///< the stored records of changed nodes
    Bytes scratch_;
    size_t added_bytes_ = 0;
};

}  // namespace holdfast::chain::trie
