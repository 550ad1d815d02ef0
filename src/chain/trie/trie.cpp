// The trie that is updated in place: only nodes on the paths to changed keys are loaded, changed in
// memory, and written back by path. Deletion keeps the one shape that a set of keys has. [YP §App.
// D]
#include "chain/trie/trie.h"

#include <span>

#include "base/check.h"
#include "chain/block.h"
#include "chain/trie/trie_node.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

using trie::Child;
using trie::Kind;
using trie::Node;

constexpr size_t key_nibbles = 2 * Hash32::size_bytes;

Nibbles joined(ByteView a, ByteView b) {
    Nibbles result;
    result.reserve(a.size() + b.size());
    append(result, a);
    append(result, b);
    return result;
}

/// Every recursion below relies on this: paths never grow longer than a key. It is checked where
/// nodes enter memory, since a store may be broken.
void require(bool condition, ByteView path) {
    if (!condition) fatal("state store: the trie node at path " + to_hex(path) + " is broken");
}

std::unique_ptr<Node> checked(ByteView path, std::unique_ptr<Node> node) {
    require(node != nullptr, path);
    const size_t reach = path.size() + node->path.size();
    switch (node->kind) {
        case Kind::leaf:
            require(reach == key_nibbles, path);
            break;
        case Kind::extension:
        case Kind::branch:
            require(reach < key_nibbles && node->value.empty(), path);
            break;
    }
    node->is_named = true;
    return node;
}

std::unique_ptr<Node> kept_node(ByteView path, ByteView record) {
    std::unique_ptr<Node> node = checked(path, trie::decode_record(record));
    node->is_kept = true;
    return node;
}

/// For a node that is small enough to be embedded: what is below it is embedded as well.
uint8_t count_keys(Node& node) {  // NOLINT(misc-no-recursion): each level is shorter
    if (node.kind == Kind::leaf) return 1;
    uint8_t keys = 0;
    for (Child& child : node.children) {
        const std::unique_ptr<Node> below = trie::decode_node(child.ref.item());
        child.keys = below != nullptr ? count_keys(*below) : trie::many_keys;
        keys = static_cast<uint8_t>(keys + child.keys);
    }
    return keys;
}

/// The approximate size of a node, with what the allocator adds.
size_t bytes_of(const Node& node) {
    constexpr size_t allocator_bytes = 64;
    return sizeof(Node) + allocator_bytes + node.path.capacity() + node.value.capacity() +
           node.children.count() * sizeof(Child);
}

/// Adds up the memory of nodes by their distance from the root, without leaves.
void add_levels(const Node& node, size_t level,  // NOLINT(misc-no-recursion): as deep as a key
                std::vector<size_t>& levels) {
    if (levels.size() <= level) levels.resize(level + 1);
    levels[level] += bytes_of(node);
    for (const Child& child : node.children)
        if (child.node != nullptr && child.node->kind != Kind::leaf)
            add_levels(*child.node, level + 1, levels);
}

/// Drops the leaves, and the nodes that are more than `levels` further down.
void drop_below(Node& node, size_t levels) {  // NOLINT(misc-no-recursion): as deep as a key
    for (Child& child : node.children) {
        if (child.node == nullptr) continue;
        if (levels == 0 || child.node->kind == Kind::leaf)
            child.node.reset();
        else
            drop_below(*child.node, levels - 1);
    }
}

/// To be called before a node, or one below it, changes.
void change(Node& node) {
    if (!node.is_named) return;
    node.is_named = false;
    if (node.is_kept) node.before = trie::record_of(node, trie::encode_node(node));
}

/// Drops what is not on the path to `key`.
void drop_beside(Node& node, ByteView key) {  // NOLINT(misc-no-recursion): as deep as a key
    if (node.kind == Kind::leaf) return;
    const bool is_branch = node.kind == Kind::branch;
    const size_t taken = is_branch ? 1 : node.path.size();
    const bool is_on_way = is_branch || trie::common_prefix(node.path, key) == node.path.size();
    // NOLINTNEXTLINE(misc-no-recursion): as deep as a key
    node.children.each([&](size_t place, Child& child) {
        if (child.node == nullptr) return;
        if (is_on_way && (!is_branch || place == key[0]))
            drop_beside(*child.node, key.subspan(taken));
        else
            child.node.reset();
    });
}

/// The leaf at the end of `path`, if `name` is its hash.
std::unique_ptr<Node> leaf_named(const trie::Ref& name, ByteView path, ByteView value) {
    auto leaf = std::make_unique<Node>();
    leaf->path = to_bytes(path);
    leaf->value = to_bytes(value);
    leaf->is_named = true;
    const Hash32 hash = crypto::keccak256(trie::encode_node(*leaf));
    return equal(hash.view(), name.hash()) ? std::move(leaf) : nullptr;
}

}  // namespace

Trie::Trie(TrieSource source, size_t bytes_max)
    : source_(std::move(source)),
      few_max_(source_.items ? few_keys_max : 0),
      bytes_max_(bytes_max) {}

Trie::~Trie() = default;

void Trie::forget() {
    root_.reset();
    is_loaded_ = false;
    bytes_ = 0;
}

void Trie::forget_beside(const Hash32& key) {
    if (root_ != nullptr) drop_beside(*root_, to_nibbles(key.view()));
}

bool Trie::surely_lacks(const Hash32& key) const {
    if (root_ == nullptr) return is_loaded_;
    const Nibbles nibbles = to_nibbles(key.view());
    ByteView rest = nibbles;
    for (const Node* node = root_.get(); node != nullptr;) {
        if (trie::common_prefix(node->path, rest) < node->path.size()) return true;
        if (node->kind == Kind::leaf) break;
        const bool is_branch = node->kind == Kind::branch;
        const Child* child = node->children.find(is_branch ? rest.front() : 0);
        if (child == nullptr) return true;
        rest = rest.subspan(is_branch ? 1 : node->path.size());
        node = child->node.get();
    }
    return false;
}

/// The child's node in memory; `path` leads to it. Null if there is no child.
Trie::NodePtr& Trie::load(Child& child, ByteView path) {
    child.may_be_new = true;
    if (child.node != nullptr || child.ref.is_none()) return child.node;
    if (!child.ref.is_hash()) {
        child.node = checked(path, trie::decode_node(child.ref.item()));
        if (few_max_ > 0) count_keys(*child.node);
    } else if (child.keys == trie::many_keys) {
        const Buffer record = source_.node(path);
        require(record != nullptr, path);
        child.node = kept_node(path, *record);
    } else {
        rebuild(child, path);
    }
    bytes_ += bytes_of(*child.node);
    return child.node;
}

/// With few keys below it, the child has no record: rebuild it from its items.
void Trie::rebuild(Child& child, ByteView path) {
    const std::vector<TrieItem> items = source_.items(path);
    require(!items.empty(), path);
    child.node = trie::build_node(items, path.size());
    const std::vector<trie::HashedNode> nodes = trie::name_nodes(*child.node, few_max_);
    require(equal(crypto::keccak256(nodes.front().rlp).view(), child.ref.hash()), path);
    for (const trie::HashedNode& named : std::span(nodes).subspan(1))
        bytes_ += bytes_of(*named.node);
}

/// The same, `depth` nibbles towards the key of `item`. A hash costs far less than a read.
Trie::NodePtr& Trie::load(Child& child, ByteView key, size_t depth, const TrieChange& item) {
    const bool may_be_leaf = child.keys == 1 || child.keys == trie::many_keys;
    if (child.node == nullptr && child.ref.is_hash() && may_be_leaf && item.before) {
        child.node = leaf_named(child.ref, key.subspan(depth), *item.before);
        if (child.node == nullptr) return load(child, key.first(depth));
        child.node->is_kept = child.keys == trie::many_keys;
        bytes_ += bytes_of(*child.node);
    }
    return load(child, key.first(depth));
}

Trie::NodePtr Trie::make_node() {
    constexpr size_t content_bytes = 2 * sizeof(Child);
    auto node = std::make_unique<Node>();
    bytes_ += bytes_of(*node) + content_bytes;
    return node;
}

/// The node is no longer at `path`, and no other has taken its place.
void Trie::leave(Node& node, Nibbles path) {
    if (node.before.empty()) return;
    left_.push_back({std::move(path), std::exchange(node.before, {}), std::nullopt});
}

/// Turns a leaf or an extension into a branch `common` nibbles further down, with the old content
/// as its one child (below an extension if common > 0). The caller adds the second child.
void Trie::split(NodePtr& slot, size_t common) {
    NodePtr old = std::move(slot);
    const Nibbles path = std::move(old->path);
    const auto at = path.begin() + static_cast<std::ptrdiff_t>(common);
    Bytes before = std::exchange(old->before, {});

    NodePtr branch = make_node();
    branch->kind = Kind::branch;
    old->path.assign(at + 1, path.end());
    // An extension without nibbles is no node: its child moves up, and keeps its path.
    Child& child = branch->children.at(*at);
    if (old->kind == Kind::extension && old->path.empty())
        child = std::move(old->children.at(0));
    else
        child.node = std::move(old);

    if (common == 0) {
        slot = std::move(branch);
    } else {
        slot = make_node();
        slot->kind = Kind::extension;
        slot->path.assign(path.begin(), at);
        slot->children.at(0).node = std::move(branch);
    }
    slot->before = std::move(before);
}

// Recursion is bounded by the nibbles of a key: every call goes at least one deeper, or returns.
// NOLINTNEXTLINE(misc-no-recursion)
void Trie::put(NodePtr& slot, ByteView key, size_t depth, const TrieChange& item) {
    if (slot == nullptr) {
        slot = make_node();
        slot->path = to_bytes(key.subspan(depth));
        slot->value = *item.value;
        return;
    }
    change(*slot);
    if (slot->kind == Kind::branch) {
        put(load(slot->children.at(key[depth]), key, depth + 1, item), key, depth + 1, item);
        return;
    }
    const size_t common = trie::common_prefix(slot->path, key.subspan(depth));
    if (common < slot->path.size()) {
        split(slot, common);
        put(slot, key, depth, item);
    } else if (slot->kind == Kind::leaf) {
        slot->value = *item.value;
    } else {
        put(load(slot->children.at(0), key, depth + common, item), key, depth + common, item);
    }
}

// NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
void Trie::remove(NodePtr& slot, ByteView key, size_t depth) {
    if (slot == nullptr) return;
    if (slot->kind == Kind::branch) {
        remove_from_branch(slot, key, depth);
        return;
    }
    if (trie::common_prefix(slot->path, key.subspan(depth)) < slot->path.size()) return;
    change(*slot);
    if (slot->kind == Kind::leaf) {
        leave(*slot, to_bytes(key.first(depth)));
        slot.reset();
        return;
    }
    const size_t below = depth + slot->path.size();
    remove(load(slot->children.at(0), key.first(below)), key, below);
    join_extension(slot, key.first(depth));
}

/// A branch with one child is no branch: the child takes its place, with a path one nibble longer.
// NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
void Trie::remove_from_branch(NodePtr& slot, ByteView key, size_t depth) {
    trie::Children& children = slot->children;
    if (children.find(key[depth]) == nullptr) return;
    change(*slot);
    Child& child = children.at(key[depth]);
    remove(load(child, key.first(depth + 1)), key, depth + 1);
    if (child.node != nullptr) return;
    children.erase(key[depth]);
    if (children.count() > 1) return;

    require(children.count() == 1, key.first(depth));
    NodePtr extension = make_node();
    extension->kind = Kind::extension;
    extension->path = {static_cast<uint8_t>(children.first_place())};
    Child& last = extension->children.at(0);
    last = std::move(*children.begin());
    extension->before = std::move(slot->before);
    // The shape now depends on its kind, so this one node off the path must be read.
    load(last, joined(key.first(depth), extension->path));
    slot = std::move(extension);
    join_extension(slot, key.first(depth));
}

/// An extension, at `path`, must lead to a branch. A leaf or another extension below it takes over
/// its nibbles.
void Trie::join_extension(NodePtr& slot, ByteView path) {
    Child& only = slot->children.at(0);
    if (only.node->kind == Kind::branch) return;
    NodePtr child = std::move(only.node);
    change(*child);
    leave(*child, joined(path, slot->path));
    child->path = joined(slot->path, child->path);
    child->before = std::move(slot->before);
    slot = std::move(child);
}

TrieUpdate Trie::finish() {
    TrieUpdate update{.root = empty_trie_root(), .nodes = std::exchange(left_, {})};
    std::ranges::sort(update.nodes, {}, &NodeChange::path);
    if (root_ == nullptr) return update;
    const auto left = static_cast<std::ptrdiff_t>(update.nodes.size());
    std::vector<trie::HashedNode> nodes = trie::name_nodes(*root_, few_max_);
    update.root = crypto::keccak256(nodes.front().rlp);
    update.nodes.reserve(update.nodes.size() + nodes.size());
    for (trie::HashedNode& named : nodes) {
        const bool is_hashed = named.rlp.size() >= trie::hashed_size_min;
        named.node->is_kept = named.path.empty() || (is_hashed && named.keys == trie::many_keys);
        Bytes& before = named.node->before;
        if (before.empty() && !named.node->is_kept) continue;
        NodeChange change{.path = std::move(named.path), .before = {}, .now = {}};
        if (!before.empty()) change.before = std::exchange(before, {});
        if (named.node->is_kept) change.now = trie::record_of(*named.node, std::move(named.rlp));
        if (change.before != change.now) update.nodes.push_back(std::move(change));
    }
    std::ranges::inplace_merge(update.nodes, update.nodes.begin() + left, {}, &NodeChange::path);
    return update;
}

TrieUpdate Trie::update(const TrieChanges& changes) {
    if (!is_loaded_) {
        if (const Buffer record = source_.node({})) root_ = kept_node({}, *record);
        is_loaded_ = true;
    }
    if (root_ != nullptr) change(*root_);
    // Removals last: then a branch that gains one child and loses another need not collapse in
    // between, and its other child is not read. Empty values are not stored. [YP §App. D]
    const auto removes = [](const std::optional<Bytes>& value) { return !value || value->empty(); };
    for (const TrieChange& change : changes) {
        if (!removes(change.value)) put(root_, to_nibbles(change.key.view()), 0, change);
    }
    for (const TrieChange& change : changes) {
        if (removes(change.value)) remove(root_, to_nibbles(change.key.view()), 0);
    }
    TrieUpdate update = finish();
    if (root_ != nullptr && bytes_ > bytes_max_) drop();
    return update;
}

/// Leaves go first, since most changes come with the old value. Then the nodes furthest from the
/// root: since keys are hashes, fewer paths lead through them.
void Trie::drop() {
    std::vector<size_t> levels;
    add_levels(*root_, 0, levels);
    bytes_ = levels[0];
    size_t keep = 1;
    while (keep < levels.size() && bytes_ + levels[keep] <= bytes_max_ / 4 * 3)
        bytes_ += levels[keep++];
    drop_below(*root_, keep - 1);
}

TrieUpdate update_trie(const TrieSource& source, const TrieChanges& changes) {
    return Trie(source, SIZE_MAX).update(changes);
}

}  // namespace holdfast::chain
