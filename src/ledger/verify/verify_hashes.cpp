// Checks that each block and transaction is found by its hash, and nothing else is. Hashes are not
// in the order of blocks, and looking up each one takes longer than all other checks together. So
// both sides are summed up, each in its own order. Only if the sums differ is everything looked up,
// to name the problem.
#include "base/codec.h"
#include "crypto/batch.h"
#include "crypto/hash.h"
#include "ledger/history/block_records.h"
#include "ledger/state/store_layout.h"
#include "ledger/verify/verify_parts.h"

namespace holdfast::ledger {
namespace {

using env::Column;

constexpr size_t hashed_at_once_bytes = 64 << 10;

/// Hashes all records of the column. A forged store must be complete before its key is known, so
/// its records cannot be chosen to give the same sum as others.
Hash32 key_of_hashes(const env::StateView& view) {
    Hash32 key;
    ByteWriter records;
    const auto add = [&] {
        records.fixed(key);
        key = crypto::sha256(records.take());
        records = ByteWriter();
    };
    view.scan(Column::hashes, {}, [&](ByteView hash, ByteView value) {
        records.bytes(hash);
        records.bytes(value);
        if (records.size() >= hashed_at_once_bytes) add();
        return true;
    });
    add();
    return key;
}

/// Null: the value is neither a height nor a place.
std::optional<Height> decode_height(ByteView value) {
    ByteReader in(value);
    const auto height = in.ordinal<Height>();
    return in.finish() ? std::optional(height) : std::nullopt;
}

void look_up_block(const LedgerView& reader, Height height, VerifyReport& report) {
    const auto hash = reader.block_hash(height);
    if (hash && reader.height_of(*hash) != height)
        add_problem(report, "block {}: not found by its hash", height);
    const auto block = reader.block(height);
    if (!block) return;
    for (uint32_t index = 0; index < block->transactions.size(); ++index) {
        const auto place = reader.place_of(block->transactions[index]->hash);
        if (!place || place->height != height || place->index != index)
            add_problem(report, "block {}: transaction {} is not found by its hash", height, index);
    }
}

/// Entries of existing transactions have been checked, so comparing the count is enough.
void look_for_others(const LedgerView& reader, VerifyReport& report) {
    const Height lowest = reader.lowest_block();
    uint64_t places = 0;
    reader.view().scan(Column::hashes, {}, [&](ByteView key, ByteView value) {
        if (const auto place = decode_place(value)) {
            if (place->height >= lowest) ++places;
            return true;
        }
        const auto hash = Hash32::from(key);
        const auto height = decode_height(value);
        if (!hash || !height || reader.block_hash(*height) != hash)
            add_problem(report, "the hash {} is of no block that is here", to_hex0x(key));
        return true;
    });
    if (places != report.transactions)
        add_problem(report, "{} transactions are found by their hash where {} belong", places,
                    report.transactions);
}

}  // namespace

void HashSum::add(const Hash32& hash, Height height, uint32_t index) {
    constexpr size_t at_once = 64;
    messages_.fixed(key_);
    messages_.fixed(hash);
    messages_.ordinal(height);
    messages_.u32(index);
    if (++waiting_ == at_once) hash_pending();
}

void HashSum::hash_pending() {
    const size_t count = std::exchange(waiting_, 0);
    if (count == 0) return;
    const Bytes all = std::exchange(messages_, ByteWriter(messages_.size())).take();
    const size_t bytes = all.size() / count;
    std::vector<ByteView> messages;
    messages.reserve(count);
    for (size_t i = 0; i < count; ++i) messages.push_back(ByteView(all).subspan(i * bytes, bytes));
    std::vector<Hash32> hashes(count);
    crypto::keccak256_each(messages, hashes);
    for (const Hash32& hash : hashes) sum_ += *U256::from_big_endian(hash.view());
}

U256 HashSum::take() {
    hash_pending();
    return sum_;
}

HashSum::HashSum(const env::StateView& view) : key_(key_of_hashes(view)) {}

std::optional<U256> sum_stored_hashes(const LedgerView& reader, HashSum found) {
    const Height lowest = reader.lowest_block();
    bool is_readable = true;
    reader.view().scan(Column::hashes, {}, [&](ByteView key, ByteView value) {
        const auto hash = Hash32::from(key);
        const auto place = decode_place(value);
        const auto height = place ? place->height : decode_height(value);
        is_readable = hash && height && (!place || place->index != HashSum::block_itself);
        if (is_readable && (!place || place->height >= lowest))
            found.add(*hash, *height, place ? place->index : HashSum::block_itself);
        return is_readable;
    });
    return is_readable ? std::optional(found.take()) : std::nullopt;
}

void name_wrong_hashes(const LedgerView& reader, VerifyReport& report) {
    for (Height height; height <= report.head && !is_full(report); ++height)
        look_up_block(reader, height, report);
    look_for_others(reader, report);
}

}  // namespace holdfast::ledger
