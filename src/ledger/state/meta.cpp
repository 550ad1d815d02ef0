// Little-endian numbers, big-endian amounts.
#include "ledger/state/meta.h"

#include "base/codec.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {

void put_meta(env::Batch& batch, std::string_view key, Bytes value) {
    batch.push_back({env::Column::meta, to_bytes(key), std::move(value)});
}

Bytes encode_number(uint64_t number) {
    ByteWriter out(8);
    out.u64(number);
    return out.take();
}

std::optional<uint64_t> meta_number(const env::StateView& view, std::string_view key) {
    const auto record = view.get(env::Column::meta, view_of(key));
    if (!record) return std::nullopt;
    return ByteReader(*record).u64();
}

std::optional<U256> meta_amount(const env::StateView& view, std::string_view key) {
    const auto record = view.get(env::Column::meta, view_of(key));
    return record ? U256::from_big_endian(*record) : std::nullopt;
}

bool is_forked(const env::StateView& view) {
    return view.get(env::Column::meta, view_of(keys::forked_from)).has_value();
}

}  // namespace holdfast::ledger
