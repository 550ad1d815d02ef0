// Proofs that a trie holds, or does not hold, a key. [EIP-1186]
#include "chain/block.h"
#include "chain/errors.h"
#include "chain/trie/trie.h"
#include "chain/trie/trie_naming.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

using trie::Kind;
using trie::Node;
using trie::Ref;

/// One step from a node towards the key's remaining nibbles.
struct Step {
    Ref next;             ///< none: the path ends here
    size_t taken = 0;     ///< nibbles that this step used
    ByteView value = {};  ///< if the path ends here, at a value
};

Ref name_of(const Node* child) {
    return child != nullptr ? child->ref : Ref();
}

Step step(const Node& node, ByteView left) {
    if (!trie::starts_with(left, node.path())) return {};
    if (node.kind == Kind::extension)
        return {.next = name_of(node.child(0)), .taken = node.path().size()};
    if (left.size() == node.path().size()) return {.value = node.value()};
    if (node.kind == Kind::leaf) return {};
    return {.next = name_of(node.child(left[0])), .taken = 1};
}

/// The RLP of the node at `path`, from its record or from its items.
std::optional<Bytes> node_at(const TrieSource& source, ByteView path) {
    if (const Buffer record = source.node(path)) return to_bytes(trie::rlp_of(*record));
    if (path.empty() || !source.items) return std::nullopt;
    const std::vector<TrieItem> items = source.items(path);
    if (items.empty()) return std::nullopt;
    Node node = trie::build_node(items, path.size());
    return to_bytes(trie::NamedNodes(node).top_rlp());
}

}  // namespace

std::vector<Bytes> prove(const TrieSource& source, const Hash32& key) {
    const Nibbles path = to_nibbles(key.view());
    std::vector<Bytes> proof;
    size_t depth = 0;
    std::optional<Bytes> rlp = node_at(source, {});
    while (rlp) {
        proof.push_back(*rlp);
        auto node = trie::decode_node(*rlp);
        rlp.reset();
        // Embedded nodes are followed, but not listed: their parent contains them.
        while (node) {
            const Step next = step(*node, ByteView(path).subspan(depth));
            depth += next.taken;
            if (next.next.is_hash()) rlp = node_at(source, ByteView(path).first(depth));
            if (next.next.is_none() || next.next.is_hash()) break;
            node = trie::decode_node(next.next.item());
        }
    }
    return proof;
}

Result<std::optional<Bytes>> verify_proof(const Hash32& root, ByteView key,
                                          const std::vector<Bytes>& proof) {
    if (proof.empty()) {
        if (root == empty_trie_root()) return std::nullopt;
        return fail(errc::proof_invalid, "no nodes");
    }
    const Nibbles path = to_nibbles(key);
    size_t depth = 0;
    Bytes expected = to_bytes(root.view());
    for (size_t i = 0; i < proof.size(); ++i) {
        if (!equal(crypto::keccak256(proof[i]).view(), expected))
            return fail(errc::proof_invalid, fmt::format("node {} is not the one named", i));
        auto node = trie::decode_node(proof[i]);
        while (true) {
            if (!node) return fail(errc::proof_invalid, fmt::format("node {} is malformed", i));
            const Step next = step(*node, ByteView(path).subspan(depth));
            depth += next.taken;
            if (next.next.is_none()) {
                if (i + 1 != proof.size())
                    return fail(errc::proof_invalid, "nodes beyond the end of the way");
                if (next.value.empty()) return std::nullopt;
                return to_bytes(next.value);
            }
            if (next.next.is_hash()) {
                expected = to_bytes(next.next.hash());
                break;
            }
            node = trie::decode_node(next.next.item());
        }
    }
    return fail(errc::proof_invalid, "the last node names another");
}

}  // namespace holdfast::chain
