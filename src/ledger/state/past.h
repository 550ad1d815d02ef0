// Old values of accounts and slots by key, for nodes that keep all states (Ledger::keep_past). Undo
// records are by block: to find one key, those of all later blocks would have to be read.
//
// These values are in the same column, after the undo records: {1, column, key, height} -> the
// value that the block at this height overwrote, or empty if there was none.
#pragma once

#include <optional>
#include <vector>

#include "base/number.h"
#include "env/state_store.h"

namespace holdfast::ledger {

/// Not for tries: old states kept this way have no proofs.
inline bool has_past(env::Column column) {
    return column == env::Column::accounts || column == env::Column::slots;
}

struct PreviousValue {
    env::Column column;
    Bytes key;
    std::optional<Bytes> old;
};
void put_past(const std::vector<PreviousValue>& values, Height height, env::Batch& batch);

/// Appends the deletes of what the block at `height` overwrote, because that block is rolled back.
/// Its undo records have the same values.
void erase_past(env::Column column, ByteView key, Height height, env::Batch& batch);

/// States after this height and later ones are kept. Null: none are.
std::optional<Height> past_from(const env::StateView& view);

/// The value of `key` after `height`, if that state is kept.
std::optional<Bytes> past_value(const env::StateView& view, env::Column column, ByteView key,
                                Height height);

/// Keeps old values from now on, and adds those in the undo records from `undo_from` on.
void start_keeping_past(env::StateStore& store, Height undo_from, Height head);
void stop_keeping_past(env::StateStore& store);

}  // namespace holdfast::ledger
