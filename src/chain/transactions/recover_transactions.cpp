// Decode and check each, then recover all that passed.
#include "chain/transactions/recover_transactions.h"

#include <fmt/format.h>

#include "chain/errors.h"
#include "crypto/batch.h"

namespace holdfast::chain {

namespace {

Result<Transaction> decode_and_check(ByteView raw, const TxRules& rules) {
    // Check this before size and form, which differ if the blobs are attached.
    if (!raw.empty() && raw.front() == static_cast<uint8_t>(TxType::blob) && !rules.allow_blobs)
        return fail(errc::tx_type_refused, "type 3: this ledger keeps no blobs");
    if (raw.size() > rules.bytes_max)
        return fail(errc::tx_too_large,
                    fmt::format("{} bytes, at most {}", raw.size(), rules.bytes_max));
    auto transaction = decode_transaction(raw);
    if (transaction) TRY(check_transaction(*transaction, rules));
    return transaction;
}

}  // namespace

std::vector<Result<RecoveredTransaction>> recover_transactions(std::span<const ByteView> raw,
                                                               const TxRules& rules) {
    std::vector<Result<RecoveredTransaction>> results;
    std::vector<Bytes> signed_bytes;
    std::vector<size_t> places;  // of those that passed, among the results
    results.reserve(raw.size());
    signed_bytes.reserve(raw.size());
    places.reserve(raw.size());
    for (const ByteView bytes : raw) {
        auto transaction = decode_and_check(bytes, rules);
        if (!transaction) {
            results.emplace_back(std::unexpected(std::move(transaction).error()));
            continue;
        }
        signed_bytes.push_back(signing_bytes(*transaction));
        places.push_back(results.size());
        results.emplace_back(RecoveredTransaction{.transaction = std::move(*transaction),
                                                  .sender = {},
                                                  .hash = {},
                                                  .raw = to_bytes(bytes)});
    }
    // One list: first what was signed, then the whole transactions.
    std::vector<ByteView> messages(signed_bytes.begin(), signed_bytes.end());
    for (const size_t place : places) messages.push_back(raw[place]);
    std::vector<Hash32> hashes(messages.size());
    crypto::keccak256_each(messages, hashes);
    std::vector<crypto::SignedDigest> to_recover;
    to_recover.reserve(places.size());
    for (size_t i = 0; i < places.size(); ++i)
        to_recover.push_back({hashes[i], results[places[i]]->transaction.signature});
    const auto senders = crypto::recover_addresses(to_recover);
    for (size_t i = 0; i < places.size(); ++i) {
        auto& result = results[places[i]];
        if (!senders[i]) {
            result = fail(errc::tx_bad_signature, senders[i].error().detail);
            continue;
        }
        result->sender = *senders[i];
        result->hash = hashes[places.size() + i];
    }
    return results;
}

std::vector<Result<std::shared_ptr<const RecoveredTransaction>>> recover_shared(
    std::span<const ByteView> raw, const TxRules& rules) {
    std::vector<Result<std::shared_ptr<const RecoveredTransaction>>> results;
    results.reserve(raw.size());
    for (auto& one : recover_transactions(raw, rules)) {
        if (one)
            results.emplace_back(std::make_shared<const RecoveredTransaction>(std::move(*one)));
        else
            results.emplace_back(std::unexpected(std::move(one).error()));
    }
    return results;
}

}  // namespace holdfast::chain
