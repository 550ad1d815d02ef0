// Writing and reading undo records.
#include "ledger/state/undo.h"

#include <algorithm>
#include <map>
#include <ranges>

#include "base/check.h"
#include "ledger/state/meta.h"
#include "ledger/state/node_patch.h"
#include "ledger/state/recent_past.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t index_shard = 0xff;
/// Reading up to this many records by block is faster than searching the old values by key.
constexpr uint64_t sooner_by_block = 8;

bool has_nodes(env::Column column) {
    return column == env::Column::account_trie || column == env::Column::slot_trie;
}

size_t shard_of(env::Column column, ByteView key) {
    const bool in_account = column == env::Column::slots || column == env::Column::slot_trie;
    const ByteView way = in_account ? key.subspan(Hash32::size_bytes) : key;
    return has_nodes(column) ? undo_shard_of_path(way) : undo_shard_of_key(way);
}

Bytes record_key(Height height, uint8_t shard) {
    Bytes key = keys::of_height(height);
    key.push_back(shard);
    return key;
}

/// The entry of one key in a record.
struct Old {
    Kept kept = Kept::nothing;
    ByteView bytes;

    /// Not for a patch.
    [[nodiscard]] std::optional<Bytes> value() const {
        CHECK(kept != Kept::patch, "only trie nodes are kept as patches");
        return kept == Kept::value ? std::optional(to_bytes(bytes)) : std::nullopt;
    }
};

/// Calls `visit(column, key, old)` for each entry of a record, until it returns false.
template <class Visit>
void each_change(ByteView record, Visit visit) {
    ByteReader in(record);
    while (in.left() > 0) {
        const auto column = env::Column(in.u8());
        const ByteView key = in.raw(in.u8());
        Old old{.kept = Kept(in.u8()), .bytes = {}};
        if (old.kept != Kept::nothing) old.bytes = in.raw(in.u32());
        if (in.failed() || !visit(column, key, old)) return;
    }
}

/// The value after applying the patches, which go back in time. They are listed oldest first.
std::optional<Bytes> patched(std::optional<Bytes> value, const std::vector<Bytes>& patches) {
    for (const Bytes& patch : std::views::reverse(patches)) {
        CHECK(value.has_value(), "a patch has something to be laid on");
        const bool fits = apply_patch(patch, *value);
        CHECK(fits, "a patch fits its value");
    }
    return value;
}

/// The keys of a block's records, from its index record; none if it overwrote nothing.
std::vector<Bytes> records_of(const env::StateView& view, Height height) {
    std::vector<Bytes> keys;
    const auto index = view.get(env::Column::undo, record_key(height, index_shard));
    const uint64_t present = index ? ByteReader(*index).u64() : 0;
    for (size_t shard = 0; shard < undo_shards; ++shard)
        if ((present >> shard & 1) != 0)
            keys.push_back(record_key(height, static_cast<uint8_t>(shard)));
    return keys;
}

/// Calls `visit(column, key, old)` for all that the block at `height` overwrote.
template <class Visit>
void each_overwritten(const env::StateView& view, Height height, Visit visit) {
    for (const Bytes& key : records_of(view, height)) {
        const auto record = view.get(env::Column::undo, key);
        CHECK(record.has_value(), "an index names the records that are there");
        each_change(*record, [&visit](env::Column column, ByteView its_key, const Old& old) {
            visit(column, its_key, old);
            return true;
        });
    }
}

std::vector<chain::TrieItem> items_after(const env::StateView& view, const Subtree& part,
                                         Height height, Height head) {
    if (height >= head) return items_now(view, part);
    CHECK(!part.path.empty(), "a part of the trie, not all of it");
    std::map<Hash32, std::optional<Bytes>> items;
    for (auto& [key, value] : items_now(view, part)) items[key] = std::move(value);
    // From the newest block back, each undo record restores the state before its block.
    for (Height later = head; later > height; later = later.previous()) {
        const auto record = view.get(env::Column::undo, record_key(later, part.path[0]));
        if (!record) continue;
        each_change(*record, [&](env::Column column, ByteView key, const Old& old) {
            if (column != part.column) return true;
            if (const auto hash = part.hash_in(key)) items[*hash] = old.value();
            return true;
        });
    }
    std::vector<chain::TrieItem> then;
    for (auto& [key, value] : items)
        if (value) then.push_back({key, std::move(*value)});
    return then;
}

/// The flat state of a view, with overwritten values put back.
class FlatStateAt final : public env::StateView {
  public:
    explicit FlatStateAt(std::shared_ptr<const env::StateView> now) : now_(std::move(now)) {}
    /// Must be called in ascending order of blocks: the first that overwrote a key has its old
    /// value.
    void take(std::vector<PreviousValue> values) {
        for (auto& [column, key, old] : values)
            then_[column].try_emplace(std::move(key), std::move(old));
    }
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        if (const auto changes = then_.find(column); changes != then_.end())
            if (const auto at = changes->second.find(key); at != changes->second.end())
                return at->second;
        return now_->get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView key, ByteView value)>& visit) const override {
        const auto changes = then_.find(column);
        if (changes == then_.end()) return now_->scan(column, from, visit);
        auto next = changes->second.lower_bound(from);
        const auto end = changes->second.end();
        bool more = true;
        const auto pass = [&] {
            if (next->second) more = visit(next->first, *next->second);
            ++next;
        };
        now_->scan(column, from, [&](ByteView key, ByteView value) {
            while (more && next != end && ByteOrder{}(next->first, key)) pass();
            if (!more) return false;
            if (next == end || !equal(next->first, key))
                more = visit(key, value);
            else
                pass();
            return more;
        });
        while (more && next != end) pass();
    }

  private:
    std::shared_ptr<const env::StateView> now_;
    std::map<env::Column, std::map<Bytes, std::optional<Bytes>, ByteOrder>> then_;
};

/// Null if the record does not have the key.
std::optional<Old> find_in(ByteView record, env::Column column, ByteView key) {
    std::optional<Old> found;
    each_change(record, [&](env::Column its_column, ByteView its_key, const Old& old) {
        if (its_column != column || !equal(its_key, key)) return true;
        found = old;
        return false;
    });
    return found;
}

}  // namespace

ByteWriter& UndoRecorder::begin(env::Column column, ByteView key) {
    CHECK(key.size() <= 0xff, "keys of state are short");
    constexpr size_t first_bytes = 256;
    ByteWriter& out = shards_[shard_of(column, key)].out;
    if (out.size() == 0) out = ByteWriter(first_bytes);
    out.u8(static_cast<uint8_t>(column));
    out.u8(static_cast<uint8_t>(key.size()));
    out.raw(key);
    return out;
}

void UndoRecorder::add(env::Column column, ByteView key, const std::optional<Bytes>& old) {
    if (keeps_past_ && has_past(column)) past_.push_back({column, to_bytes(key), old});
    ByteWriter& out = begin(column, key);
    out.u8(static_cast<uint8_t>(old ? Kept::value : Kept::nothing));
    if (old) out.bytes(*old);
}

void UndoRecorder::add_node(env::Column column, ByteView key, const chain::NodeChange& node) {
    if (tries_) tries_->add_node(column, key, node);
    const auto& [path, before, now] = node;
    if (!before || !now || before->size() != now->size()) return add(column, key, before);
    ByteWriter& out = begin(column, key);
    out.u8(static_cast<uint8_t>(Kept::patch));
    out.bytes(patch_to(*before, *now));
}

void UndoRecorder::finish(Height height, env::Batch& batch) {
    if (tries_) tries_->finish(past_, batch);
    put_past(past_, height, batch);
    uint64_t present = 0;
    for (size_t shard = 0; shard < undo_shards; ++shard) {
        if (shards_[shard].out.size() == 0) continue;
        present |= uint64_t{1} << shard;
        batch.push_back({env::Column::undo, record_key(height, static_cast<uint8_t>(shard)),
                         shards_[shard].out.take()});
    }
    if (present == 0) return;
    ByteWriter index;
    index.u64(present);
    batch.push_back({env::Column::undo, record_key(height, index_shard), index.take()});
}

Height first_undo_height(env::StateStore& store, Height head) {
    if (const auto recorded = meta_number(store, keys::undo_from)) return Height(*recorded);
    const Height first = head.next();
    store.erase_range(env::Column::undo, {}, keys::of_height(first));
    store.write({{env::Column::meta, to_bytes(keys::undo_from), encode_number(first.value)}});
    return first;
}

void erase_undo(const env::StateView& view, Height height, env::Batch& batch) {
    const std::vector<Bytes> keys = records_of(view, height);
    if (keys.empty()) return;
    for (const Bytes& key : keys) batch.push_back({env::Column::undo, key, std::nullopt});
    batch.push_back({env::Column::undo, record_key(height, index_shard), std::nullopt});
}

std::vector<PreviousValue> overwritten_by(const env::StateView& view, Height height) {
    std::vector<PreviousValue> values;
    each_overwritten(view, height, [&values](env::Column column, ByteView key, const Old& old) {
        if (has_past(column)) values.push_back({column, to_bytes(key), old.value()});
    });
    return values;
}

void each_overwritten_value(const env::StateView& view, Height height,
                            const std::function<void(ByteView key, ByteView old)>& visit) {
    each_overwritten(view, height, [&visit](env::Column column, ByteView key, const Old& old) {
        if (has_past(column)) visit(key, old.bytes);
    });
}

void restore_before(const env::StateView& view, Height height, env::Batch& batch) {
    const bool is_past_kept = past_from(view).has_value();
    each_overwritten(view, height, [&](env::Column column, ByteView key, const Old& old) {
        batch.push_back({column, to_bytes(key),
                         old.kept == Kept::patch
                             ? patched(view.get(column, key), {to_bytes(old.bytes)})
                             : old.value()});
        if (is_past_kept && has_past(column)) erase_past(column, key, height, batch);
        if (is_past_kept && has_nodes(column)) erase_past_node(view, column, key, height, batch);
    });
    erase_undo(view, height, batch);
}

std::shared_ptr<const env::StateView> flat_state_at(std::shared_ptr<const env::StateView> view,
                                                    Height height, Height head) {
    if (height >= head) return view;
    auto then = std::make_shared<FlatStateAt>(view);
    for (Height later = height.next(); later <= head; ++later)
        then->take(overwritten_by(*view, later));
    return then;
}

std::vector<chain::TrieItem> accounts_below(const env::StateView& view, ByteView path,
                                            Height height, Height head) {
    return items_after(view, {env::Column::accounts, {}, path}, height, head);
}

std::vector<chain::TrieItem> slots_below(const env::StateView& view, const Hash32& account_key,
                                         ByteView path, Height height, Height head) {
    auto items = items_after(view, {env::Column::slots, account_key.view(), path}, height, head);
    for (chain::TrieItem& item : items)
        item.value = trie_value(env::Column::slots, std::move(item.value));
    return items;
}

std::optional<Bytes> value_after(const env::StateView& view, env::Column column, ByteView key,
                                 Height height, Height head) {
    if (has_past(column) && height < head) {
        const Height undo_from(meta_number(view, keys::undo_from).value_or(0));
        const bool is_beyond_undo = height.next() < undo_from;
        if (is_beyond_undo || head - height > sooner_by_block)
            if (const auto from = past_from(view); from && *from <= height)
                return past_value(view, column, key, height);
        if (is_beyond_undo) {
            if (auto old = overwritten_in_spans(view, key, height, undo_from))
                return old->empty() ? std::nullopt : std::move(old);
            height = undo_from.previous();
        }
    }
    // The first block after `height` that overwrote the key has the old value, or a patch that
    // makes it from the next newer one.
    std::vector<Bytes> patches;
    const auto shard = static_cast<uint8_t>(shard_of(column, key));
    for (Height later = height.next(); later <= head; ++later) {
        const auto record = view.get(env::Column::undo, record_key(later, shard));
        const auto old = record ? find_in(*record, column, key) : std::nullopt;
        if (!old) continue;
        if (old->kept != Kept::patch) return patched(old->value(), patches);
        patches.push_back(to_bytes(old->bytes));
    }
    return patched(view.get(column, key), patches);
}

}  // namespace holdfast::ledger
