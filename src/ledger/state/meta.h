// Numbers and amounts in the meta column.
#pragma once

#include "base/u256.h"
#include "env/state_store.h"

namespace holdfast::ledger {

void put_meta(env::Batch& batch, std::string_view key, Bytes value);
Bytes encode_number(uint64_t number);
std::optional<uint64_t> meta_number(const env::StateView& view, std::string_view key);
std::optional<U256> meta_amount(const env::StateView& view, std::string_view key);
/// The ledger began with the state of another network: see forked_ledger.h.
bool is_forked(const env::StateView& view);
inline Bytes encode_amount(const U256& amount) {
    return to_bytes(ByteView(amount.to_big_endian()));
}

}  // namespace holdfast::ledger
