// Only nodes on the paths to changed keys are loaded, changed in memory, and written back by path.
// Deletion keeps the one shape that a set of keys has. [YP §App. D]
#include "chain/trie/trie_editor.h"

#include "base/check.h"
#include "chain/trie/trie_naming.h"
#include "crypto/hash.h"

namespace holdfast::chain::trie {
namespace {

Nibbles joined(ByteView a, ByteView b) {
    Nibbles result;
    result.reserve(a.size() + b.size());
    append(result, a);
    append(result, b);
    return result;
}

void require(bool condition, ByteView path) {
    if (!condition) fatal("state store: the trie node at path " + to_hex(path) + " is broken");
}

/// Every recursion below relies on this: paths never grow longer than a key. It is checked where
/// nodes enter memory, since a store may be broken.
Node checked(ByteView path, std::optional<Node> node) {
    require(node.has_value(), path);
    const size_t reach = path.size() + node->path().size();
    if (node->kind == Kind::leaf)
        require(reach == key_nibbles, path);
    else
        require(reach < key_nibbles && node->value().empty(), path);
    return std::move(*node);
}

/// For a node that is small enough to be embedded: what is below it is embedded as well.
uint8_t count_keys(Node& node) {  // NOLINT(misc-no-recursion): each level is shorter
    if (node.kind == Kind::leaf) return 1;
    uint8_t keys = 0;
    for (Node& child : node.children()) {
        std::optional<Node> below = decode_node(child.ref.item());
        child.keys = below ? count_keys(*below) : many_keys;
        keys = static_cast<uint8_t>(keys + child.keys);
    }
    return keys;
}

/// For a named node. See NodeSource.
bool has_record(const Node& node, ByteView path) {
    return path.empty() || (node.ref.is_hash() && node.keys == many_keys);
}

}  // namespace

Editor::Editor(const TrieSource& source, Node& top, Nibbles path)
    : source_(source),
      few_max_(source.items ? few_keys_max : 0),
      top_(top),
      top_path_(std::move(path)) {
    if (!top_path_.empty()) return;
    if (top.kind == Kind::unloaded) {
        const Buffer record = source_.node({});
        install(top, record != nullptr ? checked({}, decode_record(*record)) : Node());
    }
    if (top.kind != Kind::none) note_change(top, {});
}

// Removals come last: then a branch that gains one child and loses another need not collapse in
// between, and its other child is not read.
void Editor::apply(std::span<const TrieChange* const> changes) {
    prefetch(changes);
    replaced_.reserve(2 * changes.size());
    for (const bool are_removals : {false, true})
        for (const TrieChange* change : changes) {
            if (removes(*change) != are_removals) continue;
            change_ = change;
            write_nibbles(change->key.view(), key_);
            if (are_removals)
                remove(top_, top_path_.size());
            else
                put(top_, top_path_.size());
        }
}

/// A large trie is not in the processor's caches. This descends towards all keys in step, so that
/// their waits for memory overlap.
void Editor::prefetch(std::span<const TrieChange* const> changes) const {
    std::vector<Node*> reached(changes.size(), &top_);
    for (size_t depth = top_path_.size(), left = changes.size(); left > 0; ++depth) {
        left = 0;
        for (size_t i = 0; i < changes.size(); ++i) {
            Node*& node = reached[i];
            if (node == nullptr) continue;
            const bool is_branch = node->kind == Kind::branch;
            node = is_branch ? node->child(nibble_at(changes[i]->key, depth)) : nullptr;
            if (node == nullptr) continue;
            if (i == 0 || node != reached[i - 1]) node->prefetch();
            ++left;
        }
    }
}

/// To be called before a node, or one below it, changes or moves.
void Editor::note_change(Node& node, ByteView path) {
    if (!node.is_named) return;
    node.is_named = false;
    if (!has_record(node, path)) return;
    scratch_.clear();
    append_node(scratch_, node);
    replaced_.push_back({to_bytes(path), record_of(node, scratch_), std::nullopt});
}

void Editor::install(Node& node, Node loaded) {
    loaded.ref = node.ref;
    loaded.keys = node.keys;
    loaded.is_named = true;
    added_bytes_ += loaded.bytes();
    node = std::move(loaded);
}

void Editor::load(Node& node, ByteView path) {
    if (node.kind != Kind::unloaded) return;
    if (!node.ref.is_hash()) {
        install(node, checked(path, decode_node(node.ref.item())));
        if (few_max_ > 0) count_keys(node);
    } else if (has_record(node, path)) {
        const Buffer record = source_.node(path);
        require(record != nullptr, path);
        install(node, checked(path, decode_record(*record)));
    } else {
        node = rebuilt(node.ref, path);
    }
}

/// A node with few keys below it, from its items.
Node Editor::rebuilt(const Ref& name, ByteView path) {
    const std::vector<TrieItem> items = source_.items(path);
    require(!items.empty(), path);
    Node node = build_node(items, path.size());
    const NamedNodes named(node, path, few_max_);
    require(equal(named.top_hash().view(), name.hash()), path);
    named.each([this](const Node& built, ByteView, ByteView) { added_bytes_ += built.bytes(); });
    return node;
}

/// First tries whether the node is the key's old leaf: a hash costs far less than a read.
void Editor::load_towards_key(Node& node, size_t depth) {
    if (node.kind != Kind::unloaded) return;
    const bool may_be_leaf = node.keys == 1 || node.keys == many_keys;
    if (node.ref.is_hash() && may_be_leaf && change_->before) {
        scratch_.clear();
        append_leaf(scratch_, key().subspan(depth), *change_->before);
        if (equal(crypto::keccak256(scratch_).view(), node.ref.hash()))
            return install(node, Node::leaf(key().subspan(depth), *change_->before));
    }
    load(node, key().first(depth));
}

/// Turns a leaf or an extension into a branch `common` nibbles further down, with the old content
/// as its one child (below an extension if common > 0). The caller adds the second child.
void Editor::split(Node& node, size_t common) {
    Node old = node.take();
    const ByteView path = old.path();
    const ByteView rest = path.subspan(common + 1);
    node = Node::branch();
    Node& child = node.child_or_new(path[common]);
    if (old.kind == Kind::leaf)
        child = Node::leaf(rest, old.value());
    else if (rest.empty())  // An extension without nibbles is no node: its child keeps its path.
        child = old.child(0)->take();
    else
        child = Node::extension(rest, old.child(0)->take());
    added_bytes_ += node.bytes();
    if (common == 0) return;
    node = Node::extension(path.first(common), node.take());
    added_bytes_ += node.bytes();
}

// Recursion is bounded by the nibbles of a key: every call goes at least one deeper, or returns.
// NOLINTNEXTLINE(misc-no-recursion)
void Editor::put(Node& node, size_t depth) {
    const ByteView rest = key().subspan(depth);
    if (node.kind == Kind::none) {
        node = Node::leaf(rest, *change_->value);
        added_bytes_ += sizeof(Node) + node.bytes();
        return;
    }
    load_towards_key(node, depth);
    note_change(node, key().first(depth));
    if (!starts_with(rest, node.path())) split(node, common_prefix(node.path(), rest));
    if (node.kind == Kind::leaf)
        node.set_content(rest, *change_->value);
    else if (node.kind == Kind::branch)
        put(node.child_or_new(rest[0]), depth + 1);
    else
        put(*node.child(0), depth + node.path().size());
}

// NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
void Editor::remove(Node& node, size_t depth) {
    if (node.kind == Kind::none) return;
    load_towards_key(node, depth);
    if (node.kind == Kind::branch) return remove_from_branch(node, depth);
    if (!starts_with(key().subspan(depth), node.path())) return;
    note_change(node, key().first(depth));
    if (node.kind == Kind::leaf) {
        node = Node();
        return;
    }
    remove(*node.child(0), depth + node.path().size());
    join_extension(node, depth);
}

/// A branch with one child is no branch: the child takes its place, with a path one nibble longer.
// NOLINTNEXTLINE(misc-no-recursion): bounded by the nibbles of a key
void Editor::remove_from_branch(Node& node, size_t depth) {
    Node* child = node.child(key_[depth]);
    if (child == nullptr) return;
    note_change(node, key().first(depth));
    remove(*child, depth + 1);
    if (child->kind != Kind::none) return;
    node.erase_empty_children();
    if (node.children().size() > 1) return;

    require(node.children().size() == 1, key().first(depth));
    const std::array place{node.first_place()};
    node = Node::extension(place, node.children().front().take());
    // The shape now depends on its kind, so this one node off the path must be read.
    load(*node.child(0), joined(key().first(depth), place));
    join_extension(node, depth);
}

/// An extension must lead to a branch. A leaf or another extension below it takes over its nibbles.
void Editor::join_extension(Node& node, size_t depth) {
    if (node.child(0)->kind == Kind::branch) return;
    Node child = node.child(0)->take();
    note_change(child, joined(key().first(depth), node.path()));
    child.set_content(joined(node.path(), child.path()), child.value());
    node = std::move(child);
}

std::vector<NodeChange> Editor::finish() {
    if (!std::ranges::is_sorted(replaced_, ByteOrder{}, &NodeChange::path))
        std::ranges::sort(replaced_, ByteOrder{}, &NodeChange::path);
    if (top_.kind == Kind::none || top_.is_named) return std::move(replaced_);
    std::vector<NodeChange> records;
    records.reserve(replaced_.size());
    auto old = replaced_.begin();
    const NamedNodes named(top_, top_path_, few_max_);
    named.each([&](const Node& node, ByteView path, ByteView rlp) {
        if (!has_record(node, path)) return;
        while (old != replaced_.end() && ByteOrder{}(old->path, path))
            records.push_back(std::move(*old++));
        const bool is_new = old == replaced_.end() || !equal(old->path, path);
        NodeChange record = is_new ? NodeChange{to_bytes(path), {}, {}} : std::move(*old++);
        record.now = record_of(node, rlp);
        if (record.before != record.now) records.push_back(std::move(record));
    });
    std::move(old, replaced_.end(), std::back_inserter(records));
    return records;
}

}  // namespace holdfast::chain::trie
