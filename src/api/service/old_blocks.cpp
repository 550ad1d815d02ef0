// Reads from the store first, then from the fetched blocks.
#include "api/service/old_blocks.h"

#include "ledger/history/block_records.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::api {

using ledger::keys::BlockPart;

bool OldBlocks::add(const Bytes& range) {
    auto blocks = archive::decode_range(range);
    if (!blocks || blocks->empty()) return false;
    const MutexLock lock(mutex_);
    ranges_.push_front(std::move(*blocks));
    if (ranges_.size() > ranges_max) ranges_.pop_back();
    return true;
}

std::optional<Bytes> OldBlocks::find(BlockPart part, Height height) const {
    const MutexLock lock(mutex_);
    for (const Blocks& range : ranges_) {
        const auto place = range.find(height);
        if (place == range.end()) continue;
        const ledger::BlockRecords& records = place->second;
        return part == BlockPart::header ? records.header
               : part == BlockPart::body ? records.body
                                         : records.receipts;
    }
    return std::nullopt;
}

std::optional<Bytes> WithOldBlocks::get(env::Column column, ByteView key) const {
    auto found = store_.view().get(column, key);
    const auto archived = [this] {
        return ledger::meta_number(store_.view(), ledger::keys::archived).value_or(0);
    };
    if (column == env::Column::meta && equal(key, view_of(ledger::keys::lowest_block)))
        return archived() == 0 ? found : std::optional(ledger::encode_number(store_.first().value));
    if (found || column != env::Column::blocks || key.empty()) return found;
    const auto part = static_cast<BlockPart>(key.front());
    const Height height(ledger::keys::read_big_endian(key.subspan(1)));
    const bool is_in_range =
        part == BlockPart::header || part == BlockPart::body || part == BlockPart::receipts;
    if (!is_in_range || height.value > archived() || height < store_.first()) return std::nullopt;
    if (height == store_.first())  // the founding block is in no range, and has no transactions
        return part == BlockPart::body ? ledger::encode_body({}) : ledger::encode_receipts({});
    found = old_.find(part, height);
    if (!found) missing_ = height;
    return found;
}

void do_without_missing_block(const ledger::LedgerView& reader) {
    if (const auto* view = dynamic_cast<const WithOldBlocks*>(&reader.view()))
        view->forget_missing();
}

}  // namespace holdfast::api
