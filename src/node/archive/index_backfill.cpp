// A node that has executed all blocks has nothing to do here.
#include "node/archive/index_backfill.h"

#include "archive/range.h"
#include "base/sometimes.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::node {
namespace {

namespace keys = ledger::keys;

constexpr Duration pause_after_failure = 5s;

bool has_all_headers(const env::StateView& view, Height from, Height upto) {
    uint64_t count = 0;
    const Bytes end = keys::block_part(keys::BlockPart::header, upto);
    view.scan(env::Column::blocks, keys::block_part(keys::BlockPart::header, from),
              [&](ByteView key, ByteView) {
                  const bool is_in_range = !std::ranges::lexicographical_compare(end, key);
                  if (is_in_range) ++count;
                  return is_in_range;
              });
    return count == upto - from + 1;
}

}  // namespace

void IndexBackfill::on_tick() {
    if (is_busy_ || context_.now() < next_) return;
    const env::StateStore& store = context_.ports.store;
    if (!noted_) {
        noted_ = ledger::meta_number(store, keys::places_known).value_or(0);
        known_ = std::min<uint64_t>(*noted_, map_.ranges().size());
    }
    const Height began(ledger::meta_number(store, keys::state_from).value_or(0));
    while (known_ < map_.ranges().size() && map_.ranges()[known_].sealed.from > began) ++known_;
    if (known_ < map_.ranges().size()) return look_at(map_.ranges()[known_]);
    if (known_ > *noted_ && began != context_.genesis.first()) note_known();
}

std::optional<Instant> IndexBackfill::deadline() const {
    return is_busy_ || left() == 0 ? std::nullopt : std::optional(next_);
}

void IndexBackfill::look_at(const ArchiveMap::Range& range) {
    if (range.bytes == 0) {
        next_ = context_.now() + 1s;
        return;
    }
    is_busy_ = true;
    began_ = context_.now();
    auto is_known = std::make_shared<bool>(false);
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, is_known, from = range.sealed.from, upto = range.sealed.upto] {
            *is_known = has_all_headers(context_.ports.store, from, upto);
        },
        [this, is_known, number = range.sealed.number] {
            if (!*is_known)
                return gather_.begin(number, [this](const Buffer& whole) { write(whole); });
            ++known_;
            is_busy_ = false;
        });
}

void IndexBackfill::write(const Buffer& whole) {
    if (whole == nullptr) {
        is_busy_ = false;
        next_ = context_.now() + pause_after_failure;
        return;
    }
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, whole] {
            const auto blocks = archive::decode_range(*whole);
            if (!blocks) return;
            for (const auto& [height, records] : *blocks)
                context_.ports.store.write(ledger::index_of(height, records));
        },
        [this, whole] {
            HF_SOMETIMES("node.old_places_read");
            is_busy_ = false;
            ++known_;
            next_ = context_.now() + rest_after(whole->size(), context_.now() - began_);
        });
}

void IndexBackfill::note_known() {
    noted_ = known_;
    context_.ports.store.write(
        {{env::Column::meta, to_bytes(keys::places_known), ledger::encode_number(known_)}});
}

}  // namespace holdfast::node
