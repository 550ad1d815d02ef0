// The trie that is updated in place: splits large updates by the first nibble of their keys, and
// chooses the nodes that stay in memory.
#include "chain/trie/trie.h"

#include <numeric>

#include "base/portion.h"
#include "chain/block.h"
#include "chain/errors.h"
#include "chain/trie/trie_editor.h"
#include "chain/trie/trie_naming.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

using trie::branch_width;
using trie::Kind;
using trie::nibble_at;
using trie::Node;

/// Whether the root is a branch now and after the changes. Then none of its children moves.
bool stays_branch(const Node& root, const TrieChanges& changes) {
    if (root.kind != Kind::branch) return false;
    unsigned with_puts = 0, with_removals = 0;  // a bit for each child
    for (const TrieChange& change : changes)
        (trie::removes(change) ? with_removals : with_puts) |= 1U << nibble_at(change.key, 0);
    return std::popcount(with_puts | (root.places() & ~with_removals)) > 1;
}

struct Subtrie {
    std::vector<const TrieChange*> changes;
    std::vector<NodeChange> records;
    size_t added_bytes = 0;
};

/// Applies the changes to the children of the root, and names these.
std::vector<Subtrie> update_children(const TrieSource& source, Node& root,
                                     const TrieChanges& changes, Workers& workers) {
    std::vector<Subtrie> subtries(branch_width);
    for (const TrieChange& change : changes)
        subtries[nibble_at(change.key, 0)].changes.push_back(&change);
    root.set_places(trie::all_places);
    workers.for_each(branch_width, [&](size_t place) {
        Subtrie& subtrie = subtries[place];
        trie::Editor editor(source, *root.child(place), {static_cast<uint8_t>(place)});
        editor.apply(subtrie.changes);
        subtrie.records = editor.finish();
        subtrie.added_bytes = editor.added_bytes();
    });
    root.erase_empty_children();
    return subtries;
}

/// Bytes of memory, by the distance of nodes from the top of a subtrie.
using LevelBytes = std::array<size_t, trie::key_nibbles>;

// NOLINTNEXTLINE(misc-no-recursion): as deep as a key
void add_inner_nodes(const Node& node, size_t level, LevelBytes& levels) {
    if (node.places() == 0) return;
    levels.at(level) += node.bytes();
    for (const Node& child : node.children()) child.prefetch();
    for (const Node& child : node.children()) add_inner_nodes(child, level + 1, levels);
}

/// Keeps inner nodes while their level has space. Returns the memory that they take.
// NOLINTNEXTLINE(misc-no-recursion): as deep as a key
size_t keep_inner_nodes(Node& node, size_t level, LevelBytes& space) {
    if (node.places() == 0 || node.bytes() > space.at(level)) {
        node.unload();
        return 0;
    }
    size_t kept = node.bytes();
    space.at(level) -= kept;
    for (const Node& child : node.children()) child.prefetch();
    for (Node& child : node.children()) kept += keep_inner_nodes(child, level + 1, space);
    return kept;
}

/// All leaves go, since most changes come with the old value. Then the nodes furthest from the
/// root: since keys are hashes, fewer paths lead through them.
size_t shrink_subtrie(Node& top, size_t bytes_max) {
    LevelBytes space{};
    add_inner_nodes(top, 0, space);
    for (size_t& bytes : space) {
        bytes = std::min(bytes, bytes_max);
        bytes_max -= bytes;
    }
    return keep_inner_nodes(top, 0, space);
}

/// Drops what is not on the path to `key`.
void drop_beside(Node& node, ByteView key) {  // NOLINT(misc-no-recursion): as deep as a key
    const bool is_branch = node.kind == Kind::branch;
    // NOLINTNEXTLINE(misc-no-recursion): as deep as a key
    node.each_child([&](uint8_t place, Node& child) {
        if (is_branch ? place == key[0] : trie::starts_with(key, node.path()))
            drop_beside(child, key.subspan(is_branch ? 1 : node.path().size()));
        else
            child.unload();
    });
}

Hash32 hash_of_root(const Node& root) {
    if (root.kind == Kind::none) return empty_trie_root();
    return root.ref.is_hash() ? *Hash32::from(root.ref.hash()) : crypto::keccak256(root.ref.item());
}

}  // namespace

bool is_worth_sharing(size_t changes) {
    constexpr size_t changes_min = 256;
    return changes >= portion(changes_min, 2);
}

Trie::Trie(TrieSource source)
    : source_(std::move(source)), root_(std::make_unique<Node>(Node::unloaded({}))) {}

Trie::~Trie() = default;

TrieUpdate Trie::update(const TrieChanges& changes, Workers& workers) {
    trie::Editor editor(source_, *root_, {});
    std::vector<Subtrie> subtries;
    if (is_worth_sharing(changes.size()) && stays_branch(*root_, changes)) {
        subtries = update_children(source_, *root_, changes, workers);
    } else {
        std::vector<const TrieChange*> all;
        all.reserve(changes.size());
        for (const TrieChange& change : changes) all.push_back(&change);
        editor.apply(all);
    }
    std::vector<NodeChange> records = editor.finish();
    bytes_ += editor.added_bytes();
    size_t count = records.size();
    for (const Subtrie& subtrie : subtries) count += subtrie.records.size();
    records.reserve(count);
    for (Subtrie& subtrie : subtries) {
        std::ranges::move(subtrie.records, std::back_inserter(records));
        bytes_ += subtrie.added_bytes;
    }
    return {.root = hash_of_root(*root_), .nodes = std::move(records)};
}

void Trie::shrink(size_t bytes_max, Workers& workers) {
    constexpr size_t shared_bytes_min = 1 << 20;
    if (bytes_ <= bytes_max) return;
    const std::span<Node> children = root_->children();
    const size_t space = bytes_max - std::min(bytes_max, root_->bytes());
    std::array<size_t, branch_width> kept{};
    (bytes_ < shared_bytes_min ? no_workers() : workers).for_each(children.size(), [&](size_t i) {
        kept.at(i) = shrink_subtrie(children[i], space / children.size());
    });
    bytes_ = std::accumulate(kept.begin(), kept.end(), root_->bytes());
    if (bytes_ > bytes_max) forget();
}

void Trie::forget() {
    root_->unload();
    bytes_ = 0;
}

void Trie::forget_beside(const Hash32& key) {
    drop_beside(*root_, to_nibbles(key.view()));
}

TrieUpdate update_trie(const TrieSource& source, const TrieChanges& changes) {
    return Trie(source).update(changes);
}

// Proofs that a trie holds, or does not hold, a key. [EIP-1186]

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
