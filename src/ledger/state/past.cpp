// Old values by key.
#include "ledger/state/past.h"

#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

/// Undo records begin with a height, so their first byte is 0.
constexpr uint8_t by_key = 1;

Bytes prefix_of(env::Column column, ByteView key) {
    Bytes prefix;
    prefix.reserve(2 + key.size() + sizeof(uint64_t));
    prefix.push_back(by_key);
    prefix.push_back(static_cast<uint8_t>(column));
    append(prefix, key);
    return prefix;
}

Bytes place_of(env::Column column, ByteView key, Height height) {
    Bytes place = prefix_of(column, key);
    keys::append_big_endian(place, height.value);
    return place;
}

}  // namespace

void put_past(const std::vector<PreviousValue>& values, Height height, env::Batch& batch) {
    for (const auto& [column, key, old] : values)
        batch.push_back({env::Column::undo, place_of(column, key, height), old.value_or(Bytes{})});
}

void erase_past(env::Column column, ByteView key, Height height, env::Batch& batch) {
    batch.push_back({env::Column::undo, place_of(column, key, height), std::nullopt});
}

std::optional<Height> past_from(const env::StateView& view) {
    const auto from = meta_number(view, keys::past_from);
    return from ? std::optional(Height(*from)) : std::nullopt;
}

std::optional<Bytes> past_value(const env::StateView& view, env::Column column, ByteView key,
                                Height height) {
    const Bytes prefix = prefix_of(column, key);
    // The first later block that changed the key has its old value. If there is none, the value is
    // still the same.
    std::optional<Bytes> overwritten;
    view.scan(env::Column::undo, place_of(column, key, height.next()),
              [&](ByteView place, ByteView old) {
                  const bool is_same = place.size() == prefix.size() + sizeof(uint64_t) &&
                                       equal(place.first(prefix.size()), prefix);
                  if (is_same) overwritten = to_bytes(old);
                  return false;
              });
    if (!overwritten) return view.get(column, key);
    return overwritten->empty() ? std::nullopt : overwritten;
}

void start_keeping_past(env::StateStore& store, Height undo_from, Height head) {
    for (Height height = undo_from; height <= head; ++height) {
        env::Batch batch;
        put_past(overwritten_by(store, height), height, batch);
        if (!batch.empty()) store.write(std::move(batch));
    }
    store.write({{env::Column::meta, to_bytes(keys::past_from),
                  encode_number(undo_from.previous().value)}});
}

// The record goes first: a reader must not rely on values that are being deleted.
void stop_keeping_past(env::StateStore& store) {
    store.write({{env::Column::meta, to_bytes(keys::past_from), std::nullopt}});
    store.erase_range(env::Column::undo, Bytes{by_key}, Bytes{by_key + 1});
}

}  // namespace holdfast::ledger
