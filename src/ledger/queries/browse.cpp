// Both rely on the layout of the store: a body starts with its count, and hashes are sorted.
#include "ledger/queries/browse.h"

#include "ledger/state/store_layout.h"

namespace holdfast::ledger {

std::optional<size_t> transaction_count(const LedgerView& reader, Height height) {
    if (height < reader.lowest_block()) return std::nullopt;
    const auto body =
        reader.view().get(env::Column::blocks, keys::block_part(keys::BlockPart::body, height));
    if (!body) return std::nullopt;
    return ByteReader(*body).count(chain::payload_transactions_max);
}

std::vector<Hash32> hashes_starting_with(const LedgerView& reader, std::string_view digits,
                                         size_t count_max) {
    std::string lowest(digits);
    lowest.resize(2 * Hash32::size_bytes, '0');
    const auto from = fixed_from_hex<Hash32>(lowest);
    std::vector<Hash32> found;
    if (!from) return found;
    reader.view().scan(env::Column::hashes, from->view(), [&](ByteView key, ByteView /*place*/) {
        const auto hash = Hash32::from(key);
        if (!hash || found.size() == count_max || !to_hex(key).starts_with(digits)) return false;
        found.push_back(*hash);
        return true;
    });
    return found;
}

}  // namespace holdfast::ledger
