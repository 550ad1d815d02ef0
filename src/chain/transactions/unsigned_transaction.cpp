// The sender in place of the signature.
#include "chain/transactions/unsigned_transaction.h"

#include <algorithm>

#include "crypto/hash.h"

namespace holdfast::chain {

RecoveredTransaction unsigned_transaction(Transaction transaction, const Address& sender) {
    transaction.signature = {};
    // Otherwise, transactions of two senders could have the same bytes, and one hash.
    std::ranges::copy(sender.bytes, transaction.signature.r.bytes.end() - Address::size_bytes);
    Bytes raw = encode_transaction(transaction);
    const Hash32 hash = crypto::keccak256(raw);
    return {.transaction = std::move(transaction),
            .sender = sender,
            .hash = hash,
            .raw = std::move(raw)};
}

bool is_unsigned(const Transaction& transaction) {
    return transaction.signature.s == Hash32{};
}

}  // namespace holdfast::chain
