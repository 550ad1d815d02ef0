// Encodes and hashes the changed nodes of a trie. For the trie's own files.
#pragma once

#include "chain/trie/trie_node.h"

namespace holdfast::chain::trie {

class NamedNodes {
  public:
    /// Sets the references of `top`, which is at `path`, and of all changed nodes below it. Counts
    /// up to `few_max` keys below each.
    explicit NamedNodes(Node& top, ByteView path = {}, size_t few_max = 0);
    NamedNodes(const NamedNodes&) = delete;
    NamedNodes& operator=(const NamedNodes&) = delete;

    [[nodiscard]] ByteView top_rlp() const { return entries_.front().rlp; }
    [[nodiscard]] Hash32 top_hash() const { return top_hash_; }
    /// Calls `visit(node, path, rlp)` for these nodes, in the order of their paths.
    void each(const auto& visit) const {
        for (const Entry& entry : entries_)
            visit(*entry.node, ByteView(paths_).subspan(entry.path_start, entry.depth), entry.rlp);
    }

  private:
    static constexpr size_t no_entry = SIZE_MAX;
    struct Entry {
        Node* node;
        size_t path_start, depth;
        size_t previous;  ///< of the same level
        ByteView rlp;
    };

    void collect(Node& node, size_t level);

    size_t few_max_;
    Nibbles current_path_;
    std::vector<Entry> entries_;
    std::vector<size_t> last_of_level_;
    Bytes paths_, rlps_;  ///< of all entries: an allocation for each would cost more than its hash
    size_t rlp_bytes_max_ = 0;
    Hash32 top_hash_;
};

}  // namespace holdfast::chain::trie
