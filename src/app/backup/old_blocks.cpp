// No error here stops a backup: one without old blocks is better than none.
#include "app/backup/old_blocks.h"

#include <fmt/format.h>

#include "archive/range.h"
#include "base/check.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "ledger/history/pruning.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::app {
namespace {

namespace keys = ledger::keys;

/// Adds the range below the lowest block. Returns its size, as the origin sent it.
Result<uint64_t> put_next(env::StateStore& store, const ledger::LedgerView& reader,
                          const BackupOrigin& origin) {
    const Height lowest = reader.lowest_block();
    const auto bytes = TRY(origin.old_blocks(lowest.previous()));
    auto blocks = archive::decode_range(bytes);
    if (!blocks) return fail(ledger::errc::bad_earlier_blocks, "the answer has no valid blocks");
    // A store that began with a snapshot may begin in the middle of a range.
    blocks->erase(blocks->lower_bound(lowest), blocks->end());
    auto checked = TRY(ledger::check_earlier_blocks(reader, *blocks));
    CHECK(ledger::put_earlier_blocks(store, std::move(checked)),
          "only this function writes the copy");
    return bytes.size();
}

}  // namespace

void ArchivedRanges::look_at(ByteView key, ByteView value) {
    if (equal(key, view_of(keys::lowest_block))) lowest_block_ = Height(ByteReader(value).u64());
    if (equal(key, view_of(keys::first_block))) founding_block_ = Height(ByteReader(value).u64());
    if (!text_of(key).starts_with(keys::manifest)) return;
    if (auto manifest = archive::decode_manifest(value)) {
        const Height from = manifest->from;
        ranges_.insert_or_assign(
            from, Range{.manifest = std::move(*manifest), .name = crypto::sha256(value)});
    }
}

uint64_t ArchivedRanges::bytes_missing() const {
    uint64_t bytes = 0;
    for (const auto& [from, range] : ranges_)
        if (from < lowest_block_) bytes += range.manifest.bytes;
    return bytes;
}

ArchivedRanges archived_ranges(const env::StateView& view) {
    ArchivedRanges ranges;
    const auto look_from = [&](std::string_view first) {
        view.scan(env::Column::meta, view_of(first), [&](ByteView key, ByteView value) {
            if (!text_of(key).starts_with(first)) return false;
            ranges.look_at(key, value);
            return true;
        });
    };
    look_from(keys::first_block);
    look_from(keys::lowest_block);
    look_from(keys::manifest);
    return ranges;
}

void put_old_blocks(env::StateStore& store, BackupOrigin& origin,
                    const std::function<void(uint64_t)>& progress) {
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    uint64_t put = 0;
    while (reader.lowest_block() > reader.first().next()) {
        const auto bytes = put_next(store, reader, origin);
        if (!bytes) return note_missing_blocks(origin, reader.lowest_block(), bytes.error());
        progress(put += *bytes);
    }
}

void note_missing_blocks(BackupOrigin& origin, Height first, const Error& why) {
    if (!origin.note.empty()) origin.note += "; ";
    origin.note += fmt::format("it begins with block {}: {}", first,
                               why.detail.empty() ? describe(why) : why.detail);
}

}  // namespace holdfast::app
