// Stores certificates, or an empty record in place of one that was never made.
#include "ledger/history/certificates.h"

#include <set>

#include "base/codec.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger_view.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

using env::Column;

// Writes a batch of certificates, and how far all blocks have one then.
void write_certified(env::StateStore& store, env::Batch batch) {
    std::set<Bytes> added;
    for (const auto& write : batch) added.insert(write.key);
    // Optimization: no block above the head has one, and a missing key is slow to look up.
    const auto head = store.get(Column::meta, view_of(keys::head)).and_then(decode_head);
    const auto is_certified = [&](Height height) {
        const Bytes key = keys::of_height(height);
        const bool may_have_one = !head || height <= head->height;
        return added.contains(key) || (may_have_one && store.get(Column::certificates, key));
    };
    const Height before = certified_upto(store);
    Height certified = before;
    while (is_certified(certified.next())) ++certified;
    if (certified > before) put_meta(batch, keys::certified, encode_number(certified.value));
    store.write(std::move(batch));
}

}  // namespace

Height certified_upto(const env::StateView& view) {
    return Height(std::max(meta_number(view, keys::certified).value_or(0),
                           meta_number(view, keys::state_from).value_or(0)));
}

void put_certificate(env::StateStore& store, const chain::Certificate& certificate) {
    put_certificates(store, {&certificate, 1});
}

void put_certificates(env::StateStore& store, std::span<const chain::Certificate> certificates) {
    env::Batch batch;
    for (const chain::Certificate& one : certificates)
        batch.push_back({Column::certificates, keys::of_height(one.height), encoded(one)});
    write_certified(store, std::move(batch));
}

void vouch(env::StateStore& store, Height by) {
    env::Batch batch;
    for (uint64_t height = certified_upto(store).value + 1; height <= by.value; ++height)
        if (const Bytes key = keys::of_height(Height(height));
            !store.get(Column::certificates, key))
            batch.push_back({Column::certificates, key, Bytes{}});
    write_certified(store, std::move(batch));
}

void put_final(env::StateStore& store, Height height) {
    if (height.value <= meta_number(store, keys::final).value_or(0)) return;
    store.write({{Column::meta, to_bytes(keys::final), encode_number(height.value)}});
}

}  // namespace holdfast::ledger
