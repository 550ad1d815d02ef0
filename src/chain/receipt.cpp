// Receipts as RLP, log blooms, and the roots over a block's items.
#include "chain/receipt.h"

#include "base/workers.h"
#include "chain/errors.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "crypto/batch.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

constexpr size_t receipts_per_part = 256;

void encode_log(rlp::Encoder& out, const Log& log) {
    out.begin_list();
    out.fixed(log.address);
    out.begin_list();
    for (const Hash32& topic : log.topics) out.fixed(topic);
    out.end_list();
    out.string(log.data);
    out.end_list();
}

Log decode_log(rlp::Decoder& in) {
    Log log;
    rlp::Decoder fields = in.list();
    log.address = fields.fixed<Address>();
    rlp::Decoder topics = fields.list();
    while (!topics.at_end()) {
        if (log.topics.size() == log_topics_max)
            topics.fail_with(errc::rlp_unexpected, "more topics than a log may have");
        log.topics.push_back(topics.fixed<Hash32>());
    }
    fields.close(topics);
    log.data = to_bytes(fields.string());
    in.close(fields);
    return log;
}

/// Each from the low 11 bits of a pair of bytes. [YP §4.4.3]
BloomBits bits_of_hash(const Hash32& hash) {
    BloomBits bits;
    for (size_t i = 0; i < bits.size(); ++i)
        bits[i] = static_cast<uint16_t>((hash.bytes[2 * i] << 8 | hash.bytes[2 * i + 1]) & 2047);
    return bits;
}

size_t byte_of_bit(size_t bit) {
    return Bloom::size_bytes - 1 - bit / 8;
}

struct LogsAndBloom {
    const std::vector<Log>* logs;
    Bloom* bloom;
};

// All are hashed as one list. Most logs have the address and the first topic of the log before.
Bloom fill_blooms(std::span<const LogsAndBloom> all_logs) {
    std::vector<ByteView> items;
    std::vector<std::pair<Bloom*, size_t>> uses;      // with the index of an item
    std::array<size_t, 1 + log_topics_max> before{};  // the last item at each place in a log
    const auto add = [&](Bloom& bloom, size_t place, ByteView item) {
        size_t& index = before[std::min(place, log_topics_max)];
        if (items.empty() || !equal(items[index], item)) {
            index = items.size();
            items.push_back(item);
        }
        uses.emplace_back(&bloom, index);
    };
    for (const auto& [logs, bloom] : all_logs)
        for (const Log& log : *logs) {
            add(*bloom, 0, log.address.view());
            for (size_t i = 0; i < log.topics.size(); ++i) add(*bloom, 1 + i, log.topics[i].view());
        }
    std::vector<Hash32> hashes(items.size());
    crypto::keccak256_each(items, hashes);
    for (const auto& [bloom, index] : uses) set_bits(*bloom, bits_of_hash(hashes[index]));
    Bloom all;
    for (const Hash32& hash : hashes) set_bits(all, bits_of_hash(hash));
    return all;
}

}  // namespace

Bytes encode_receipt(const Receipt& receipt) {
    constexpr size_t usual_bytes = 512;  // with one log
    rlp::Encoder out(usual_bytes);
    if (receipt.type != TxType::legacy) out.raw(std::array{static_cast<uint8_t>(receipt.type)});
    out.begin_list();
    out.number(uint64_t{receipt.success ? 1U : 0U});  // [EIP-658]
    out.number(receipt.cumulative_gas_used);
    out.fixed(receipt.logs_bloom);
    out.begin_list();
    for (const Log& log : receipt.logs) encode_log(out, log);
    out.end_list();
    out.end_list();
    return out.take();
}

Result<Receipt> decode_receipt(ByteView bytes) {
    if (bytes.empty()) return fail(errc::rlp_truncated);
    Receipt receipt;
    if (bytes[0] <= 0x7f) {
        if (bytes[0] == 0 || bytes[0] > static_cast<uint8_t>(newest_tx_type))
            return fail(errc::tx_type_unknown, "type " + std::to_string(bytes[0]));
        receipt.type = static_cast<TxType>(bytes[0]);
        bytes = bytes.subspan(1);
    }
    rlp::Decoder in(bytes);
    rlp::Decoder fields = in.list();
    const uint64_t status = fields.number();
    if (status > 1) fields.fail_with(errc::rlp_unexpected, "a status that is neither 0 nor 1");
    receipt.success = status == 1;
    receipt.cumulative_gas_used = fields.number();
    receipt.logs_bloom = fields.fixed<Bloom>();
    rlp::Decoder logs = fields.list();
    while (!logs.at_end()) receipt.logs.push_back(decode_log(logs));
    fields.close(logs);
    in.close(fields);
    TRY(in.finish());
    return receipt;
}

BloomBits bloom_bits(ByteView item) {
    return bits_of_hash(crypto::keccak256(item));
}

void set_bits(Bloom& bloom, const BloomBits& bits) {
    for (const size_t bit : bits)
        bloom.bytes[byte_of_bit(bit)] |= static_cast<uint8_t>(1U << bit % 8);
}

bool has_bits(const Bloom& bloom, const BloomBits& bits) {
    return std::ranges::all_of(
        bits, [&](size_t bit) { return (bloom.bytes[byte_of_bit(bit)] >> bit % 8 & 1) != 0; });
}

Bloom bloom_of(const std::vector<Log>& logs) {
    Bloom bloom;
    return fill_blooms(std::array{LogsAndBloom{&logs, &bloom}});
}

Bloom set_blooms(std::span<Receipt> receipts, Workers& workers) {
    std::vector<LogsAndBloom> all_logs;
    for (Receipt& receipt : receipts)
        if (!receipt.logs.empty()) all_logs.push_back({&receipt.logs, &receipt.logs_bloom});
    std::vector<Bloom> parts(all_logs.size() / receipts_per_part + 1);
    for_each_range(workers, all_logs.size(), receipts_per_part, [&](size_t first, size_t count) {
        parts[first / receipts_per_part] = fill_blooms(std::span(all_logs).subspan(first, count));
    });
    Bloom all;
    for (const Bloom& part : parts) add_to(all, part);
    return all;
}

void add_to(Bloom& bloom, const Bloom& more) {
    for (size_t i = 0; i < bloom.bytes.size(); ++i) bloom.bytes[i] |= more.bytes[i];
}

Hash32 transactions_root(
    const std::vector<std::shared_ptr<const RecoveredTransaction>>& transactions,
    Workers& workers) {
    std::vector<ByteView> items;
    items.reserve(transactions.size());
    for (const auto& transaction : transactions) items.emplace_back(transaction->raw);
    return ordered_trie_root(items, workers);
}

std::vector<Bytes> encoded_receipts(const std::vector<Receipt>& receipts, Workers& workers) {
    std::vector<Bytes> items;
    items.reserve(receipts.size() + 1);  // hide_logs adds one
    items.resize(receipts.size());
    for_each_range(workers, receipts.size(), receipts_per_part, [&](size_t first, size_t count) {
        for (size_t i = first; i < first + count; ++i) items[i] = encode_receipt(receipts[i]);
    });
    return items;
}

Hash32 receipts_root(const std::vector<Receipt>& receipts, Workers& workers) {
    return ordered_root(encoded_receipts(receipts, workers), workers);
}

Hash32 ordered_root(const std::vector<Bytes>& items, Workers& workers) {
    return ordered_trie_root(std::vector<ByteView>(items.begin(), items.end()), workers);
}

}  // namespace holdfast::chain
