// The secret depends on the signatures of the transactions, which no outsider can guess.
#include "chain/hidden_logs.h"

#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

Bloom bloom_of_everything() {
    Bloom bloom;
    bloom.bytes.fill(0xff);
    return bloom;
}

/// With 32 bytes, its leaf is so long that a proof of another item has only the leaf's hash.
Bytes receipts_secret(const BlockBody& body) {
    Bytes text = to_bytes("holdfast/receipts secret/v1");
    for (const auto& transaction : body) append(text, transaction->hash.view());
    return to_bytes(crypto::keccak256(text).view());
}

}  // namespace

void hide_logs(Header& header, const BlockBody& body, const std::vector<Receipt>& receipts,
               Workers& workers) {
    std::vector<Bytes> items = encoded_receipts(receipts, workers);
    items.push_back(receipts_secret(body));
    header.receipts_root = ordered_root(items, workers);
    header.logs_bloom = bloom_of_everything();
}

std::vector<Bytes> receipt_items(const Header& header, const BlockBody& body,
                                 const std::vector<Receipt>& receipts) {
    std::vector<Bytes> items = encoded_receipts(receipts);
    // Many logs can fill the bloom of any block.
    if (header.logs_bloom == bloom_of_everything() && ordered_root(items) != header.receipts_root)
        items.push_back(receipts_secret(body));
    return items;
}

}  // namespace holdfast::chain
