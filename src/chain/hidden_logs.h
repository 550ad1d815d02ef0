// Payments and proofs publish headers of a private ledger. With a bloom, or with the root of
// receipts, an outsider could test a guess about a log. So such a header has a bloom that matches
// everything, and its trie of receipts has one more item after the last: a secret of the block.
#pragma once

#include <memory>
#include <vector>

#include "chain/receipt.h"

namespace holdfast::chain {

using BlockBody = std::vector<std::shared_ptr<const RecoveredTransaction>>;

/// Sets bloom and root of receipts, for a block with transactions.
void hide_logs(Header& header, const BlockBody& body, const std::vector<Receipt>& receipts,
               Workers& workers = no_workers());

/// The items of the block's trie of receipts, whether its logs are hidden or not.
std::vector<Bytes> receipt_items(const Header& header, const BlockBody& body,
                                 const std::vector<Receipt>& receipts);
inline bool has_receipts(const Header& header, const BlockBody& body,
                         const std::vector<Receipt>& receipts) {
    return ordered_root(receipt_items(header, body, receipts)) == header.receipts_root;
}

}  // namespace holdfast::chain
