// Keeping the blocks instead would let any account fill the disk, with one bundle that never ends.
#include "ledger/bundle_logs.h"

#include <algorithm>
#include <array>
#include <set>

#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/state/store_layout.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view kept_prefix = "bundle/";  ///< in meta: name -> the data of its log
/// Each call looks at so many kept bundles, and at two more for each that it adds.
constexpr size_t bundles_checked_min = 256;

Bytes key_of(const Hash32& name) {
    return keys::joined(view_of(kept_prefix), name.view());
}

/// Includes all blocks in [from, end) in which an open bundle began. Reads the shorter list: that
/// of the blocks, or that of the bundles, which is only valid if the head is final.
std::set<Height> blocks_to_read(const LedgerView& reader, Height from, Height end) {
    const ReadSlot read = links_slots(reader);
    const uint64_t open = read(open_count_slot()).low64();
    std::set<Height> heights;
    if (end - from < open || reader.is_final_by_work()) {
        for (Height height = from; height < end; ++height) heights.insert(height);
        return heights;
    }
    for (uint64_t place = 0; place < open; ++place) {
        const Hash32 name{read(open_slot(place)).to_big_endian()};
        const Height since = decode_status(read(status_slot(name))).since;
        if (from <= since && since < end) heights.insert(since);
    }
    return heights;
}

/// Also if the block that cleared it can be rolled back.
bool is_open(const LedgerView& reader, const Hash32& name) {
    return std::ranges::any_of(std::array{reader.head(), reader.finalized()}, [&](Height height) {
        const StatusRecord record =
            decode_status(reader.slot(links_address(), status_slot(name), height).value_or(U256{}));
        return record.status != chain::BundleStatus::unknown && !record.is_kept;
    });
}

/// Checks the names from `start` on, and then those before it.
void drop_cleared(const LedgerView& reader, const Hash32& start, size_t count_max,
                  env::Batch& batch) {
    std::set<Hash32> names;
    for (const Hash32& from : {start, Hash32{}})
        reader.view().scan(env::Column::meta, key_of(from), [&](ByteView key, ByteView) {
            if (!text_of(key).starts_with(kept_prefix)) return false;
            const auto name = Hash32::from(key.subspan(kept_prefix.size()));
            return name && names.size() < count_max && names.insert(*name).second;
        });
    for (const Hash32& name : names)
        if (!is_open(reader, name))
            batch.push_back({env::Column::meta, key_of(name), std::nullopt});
}

}  // namespace

std::vector<chain::Log> links_logs(const LedgerView& reader, Height height,
                                   std::string_view event) {
    const Hash32 topic = abi::topic(event);
    std::vector<chain::Log> found;
    for (const chain::Receipt& receipt :
         reader.receipts(height).value_or(std::vector<chain::Receipt>{}))
        for (const chain::Log& log : receipt.logs)
            if (log.address == links_address() && log.topics.size() == 3 && log.topics[0] == topic)
                found.push_back(log);
    return found;
}

std::optional<chain::Bundle> bundle_in(ByteView log_data) {
    abi::Decoder in(log_data);
    in.expect(abi::word_bytes);
    auto bundle = chain::decode_bundle(in.bytes(chain::bundle_bytes_max));
    return bundle ? std::optional(std::move(*bundle)) : std::nullopt;
}

void keep_open_bundles(env::StateStore& store, Height keep_from) {
    if (!store.get(env::Column::meta, view_of(keys::head))) return;  // no block yet
    const LedgerView reader = reader_at_head(store);
    const Height from = reader.lowest_block(), end = std::min(keep_from, reader.head().next());
    if (end <= from) return;
    env::Batch batch;
    for (const Height height : blocks_to_read(reader, from, end))
        for (chain::Log& log : links_logs(reader, height, bundle_begun_event))
            if (is_open(reader, log.topics[1]))
                batch.push_back({env::Column::meta, key_of(log.topics[1]), std::move(log.data)});
    // A block's hash starts each call at another name.
    drop_cleared(reader, reader.block_hash(reader.head()).value_or(Hash32{}),
                 bundles_checked_min + 2 * batch.size(), batch);
    if (!batch.empty()) store.write(std::move(batch));
}

std::optional<chain::Bundle> kept_bundle(const LedgerView& reader, const Hash32& name) {
    const auto data = reader.view().get(env::Column::meta, key_of(name));
    return data ? bundle_in(*data) : std::nullopt;
}

}  // namespace holdfast::ledger
