// A record's length, and the record; three for each block.
#include "archive/range.h"

#include <ranges>

#include "crypto/hash.h"
#include "ledger/history/block_records.h"
#include "ledger/state/store_layout.h"

namespace holdfast::archive {
namespace {

using ledger::keys::BlockPart;

constexpr std::array parts{BlockPart::header, BlockPart::body, BlockPart::receipts};
constexpr size_t record_bytes_max = 1 << 30;
static_assert(record_bytes_max >= ledger::block_records_bytes_max);

/// False: a part of it is missing, and nothing was added.
bool append_block(const ledger::LedgerView& reader, Height height, Bytes& bytes) {
    const size_t size_before = bytes.size();
    for (const BlockPart part : parts) {
        const auto record =
            reader.view().get(env::Column::blocks, ledger::keys::block_part(part, height));
        if (!record) {
            bytes.resize(size_before);
            return false;
        }
        append(bytes, encoded(static_cast<uint32_t>(record->size())));
        append(bytes, *record);
    }
    return true;
}

}  // namespace

bool RangeBuilder::add(const ledger::LedgerView& reader, Height upto) {
    if (next_ < reader.lowest_block()) return false;
    for (; next_ <= upto && !is_full(); ++next_)
        if (!append_block(reader, next_, bytes_)) return false;
    return true;
}

std::optional<Bytes> read_range(const ledger::LedgerView& reader, Height from, Height upto) {
    RangeBuilder builder(0, from, SIZE_MAX);
    if (!builder.add(reader, upto)) return std::nullopt;
    return builder.bytes();
}

Bytes read_backwards(const ledger::LedgerView& reader, Height upto, size_t bytes_max) {
    const Height lowest = std::max(reader.lowest_block(), reader.first().next());
    std::vector<Bytes> blocks;
    size_t size = 0;
    for (Height height = upto; height >= lowest; height = height.previous()) {
        Bytes block;
        if (!append_block(reader, height, block)) break;
        size += block.size();
        if (!blocks.empty() && size > bytes_max) break;
        blocks.push_back(std::move(block));
    }
    Bytes bytes;
    for (const Bytes& block : blocks | std::views::reverse) append(bytes, block);
    return bytes;
}

EncodedRange cut_range(uint64_t number, Height from, Height upto, ByteView bytes,
                       const Code& code) {
    EncodedRange result{.manifest = {.number = number,
                                     .from = from,
                                     .upto = upto,
                                     .bytes = bytes.size(),
                                     .needed = code.needed,
                                     .pieces = {}},
                        .pieces = cut(bytes, code)};
    for (const Bytes& piece : result.pieces)
        result.manifest.pieces.push_back(crypto::sha256(piece));
    return result;
}

std::optional<EncodedRange> cut_as_sealed(const ledger::LedgerView& reader,
                                          const chain::SealedRange& sealed, Height seen_at,
                                          chain::EngineKind engine) {
    const auto whole = read_range(reader, sealed.from, sealed.upto);
    std::optional<Code> tried;
    for (Height height = sealed.upto; whole && height <= seen_at; ++height) {
        const auto members = reader.members(height);
        const auto code = members ? code_for(*members, engine) : std::nullopt;
        if (!code || code == tried) continue;
        tried = code;
        auto cut = cut_range(sealed.number, sealed.from, sealed.upto, *whole, *code);
        if (name_of(cut.manifest) == sealed.manifest) return cut;
    }
    return std::nullopt;
}

std::optional<std::map<Height, ledger::BlockRecords>> decode_range(ByteView bytes) {
    ByteReader in(bytes);
    std::map<Height, ledger::BlockRecords> blocks;
    while (in.left() > 0 && !in.failed()) {
        ledger::BlockRecords records{.header = in.bytes_copy(record_bytes_max),
                                     .body = in.bytes_copy(record_bytes_max),
                                     .receipts = in.bytes_copy(record_bytes_max)};
        const auto header = ledger::decode_header_record(records.header);
        if (!header) return std::nullopt;
        const Height height = header->header.number;
        if (!blocks.empty() && blocks.rbegin()->first.next() != height) return std::nullopt;
        blocks.emplace(height, std::move(records));
    }
    if (!in.finish()) return std::nullopt;
    return blocks;
}

}  // namespace holdfast::archive
