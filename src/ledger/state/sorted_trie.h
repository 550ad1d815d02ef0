// Builds a trie from keys in ascending order, in constant memory: nodes left of the last key can
// never change again, so they are passed on and dropped.
#pragma once

#include <functional>

#include "chain/trie/trie.h"

namespace holdfast::ledger {

/// Which nodes have records. See chain::NodeSource.
enum class KeptNodes : uint8_t { all, with_many_keys };

class SortedTrie {
  public:
    using Sink = std::function<void(const Bytes& path, const Bytes& record)>;

    /// `final_record`, which may be empty, gets every record once, in its final form.
    explicit SortedTrie(KeptNodes kept, Sink final_record = {});

    /// Keys must ascend.
    void add(const Hash32& key, Bytes value);
    /// Returns the root of all added keys. The trie is empty again.
    Hash32 finish();

  private:
    void apply();
    void emit_finished(ByteView keep_prefixes_of);

    Sink final_record_;
    chain::Trie trie_;
    chain::TrieChanges pending_;
    std::map<Bytes, Bytes> records_;  ///< those that may still change
    Hash32 root_;
};

}  // namespace holdfast::ledger
