// Stores certificates, or an empty record in place of one that was never made.
#include "ledger/history/certificates.h"

#include "base/codec.h"
#include "ledger/ledger_view.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

using env::Column;

// Writes `batch`. After it, all blocks up to `certified` at least are certified without a gap.
void write_certified(env::StateStore& store, env::Batch batch, uint64_t certified) {
    while (store.get(Column::certificates, keys::of_height(Height(certified + 1)))) ++certified;
    if (certified > certified_upto(store).value)
        put_meta(batch, keys::certified, encode_number(certified));
    store.write(std::move(batch));
}

}  // namespace

Height certified_upto(const env::StateView& view) {
    return Height(std::max(meta_number(view, keys::certified).value_or(0),
                           meta_number(view, keys::state_from).value_or(0)));
}

void put_certificate(env::StateStore& store, const chain::Certificate& certificate) {
    const uint64_t height = certificate.height.value;
    const uint64_t before = certified_upto(store).value;
    write_certified(
        store, {{Column::certificates, keys::of_height(certificate.height), encoded(certificate)}},
        before + 1 == height ? height : before);
}

void vouch(env::StateStore& store, Height by) {
    env::Batch batch;
    for (uint64_t height = certified_upto(store).value + 1; height <= by.value; ++height)
        if (const Bytes key = keys::of_height(Height(height));
            !store.get(Column::certificates, key))
            batch.push_back({Column::certificates, key, Bytes{}});
    write_certified(store, std::move(batch), by.value);
}

void put_final(env::StateStore& store, Height height) {
    if (height.value <= meta_number(store, keys::final).value_or(0)) return;
    store.write({{Column::meta, to_bytes(keys::final), encode_number(height.value)}});
}

}  // namespace holdfast::ledger
