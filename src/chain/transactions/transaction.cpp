// Transactions as bytes, their signers, and the rules about them that need no state.
#include "chain/transactions/transaction.h"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "chain/errors.h"
#include "chain/transactions/transaction_fields.h"
#include "crypto/batch.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

constexpr uint8_t list_prefix_min = 0xc0;   // a legacy transaction is an RLP list
constexpr uint8_t type_max = 0x7f;          // [EIP-2718]
constexpr uint8_t authorization_magic = 5;  // [EIP-7702]
constexpr uint64_t unprotected_v = 27;
constexpr uint64_t protected_v = 35;  // [EIP-155]

/// Whether it has a tip and a cap; older types have one price.
constexpr bool has_tip(TxType type) {
    return type >= TxType::dynamic_fee;
}

/// v of a legacy transaction: parity, and the chain id if there is one. [EIP-155]
void decode_v(rlp::Decoder& in, Transaction& transaction) {
    const uint64_t v = tx_fields::number64(in);
    if (in.failed()) return;
    if (v == unprotected_v || v == unprotected_v + 1) {
        transaction.signature.y_parity = static_cast<uint8_t>(v - unprotected_v);
    } else if (v >= protected_v) {
        transaction.chain_id = (v - protected_v) / 2;
        transaction.signature.y_parity = static_cast<uint8_t>((v - protected_v) % 2);
    } else {
        in.fail_with(errc::tx_bad_signature, "v is " + std::to_string(v));
    }
}

/// Wider than a chain id, so that it cannot wrap.
U256 legacy_v(const Transaction& transaction) {
    const U256 parity = transaction.signature.y_parity;
    if (!transaction.chain_id) return parity + unprotected_v;
    return U256(*transaction.chain_id) * 2 + protected_v + parity;
}

Transaction decode_legacy_fields(rlp::Decoder& in) {
    Transaction transaction;
    transaction.type = TxType::legacy;
    transaction.nonce = tx_fields::number64(in);
    transaction.max_fee_per_gas = tx_fields::number256(in);
    transaction.max_priority_fee_per_gas = transaction.max_fee_per_gas;
    transaction.gas_limit = tx_fields::number64(in);
    transaction.to = tx_fields::to(in);
    transaction.value = tx_fields::number256(in);
    transaction.data = to_bytes(in.string());
    decode_v(in, transaction);
    transaction.signature.r = tx_fields::scalar(in);
    transaction.signature.s = tx_fields::scalar(in);
    return transaction;
}

Transaction decode_typed_fields(rlp::Decoder& in, TxType type) {
    Transaction transaction;
    transaction.type = type;
    transaction.chain_id = tx_fields::number64(in);
    transaction.nonce = tx_fields::number64(in);
    transaction.max_priority_fee_per_gas = tx_fields::number256(in);
    transaction.max_fee_per_gas =
        has_tip(type) ? tx_fields::number256(in) : transaction.max_priority_fee_per_gas;
    transaction.gas_limit = tx_fields::number64(in);
    transaction.to = tx_fields::to(in);
    transaction.value = tx_fields::number256(in);
    transaction.data = to_bytes(in.string());
    transaction.access_list = tx_fields::access_list(in);
    if (type == TxType::blob) {
        transaction.max_fee_per_blob_gas = tx_fields::number256(in);
        transaction.blob_hashes = tx_fields::hashes(in);
    }
    if (type == TxType::set_code) transaction.authorizations = tx_fields::authorizations(in);
    const uint64_t parity = tx_fields::number64(in);
    if (!in.failed() && parity > 1)
        in.fail_with(errc::tx_bad_signature, "parity is " + std::to_string(parity));
    transaction.signature.y_parity = static_cast<uint8_t>(parity);
    transaction.signature.r = tx_fields::scalar(in);
    transaction.signature.s = tx_fields::scalar(in);
    return transaction;
}

/// Everything up to the signature, in the order that all types share.
void encode_body(rlp::Encoder& out, const Transaction& transaction) {
    if (transaction.type != TxType::legacy) out.number(transaction.chain_id.value_or(0));
    out.number(transaction.nonce);
    if (has_tip(transaction.type)) out.number(transaction.max_priority_fee_per_gas);
    out.number(transaction.max_fee_per_gas);
    out.number(transaction.gas_limit);
    tx_fields::to(out, transaction.to);
    out.number(transaction.value);
    out.string(transaction.data);
    if (transaction.type == TxType::legacy) return;
    tx_fields::access_list(out, transaction.access_list);
    if (transaction.type == TxType::blob) {
        out.number(transaction.max_fee_per_blob_gas);
        tx_fields::hashes(out, transaction.blob_hashes);
    }
    if (transaction.type == TxType::set_code)
        tx_fields::authorizations(out, transaction.authorizations);
}

Bytes with_type(TxType type, rlp::Encoder& body) {
    Bytes bytes = body.take();
    if (type != TxType::legacy) bytes.insert(bytes.begin(), static_cast<uint8_t>(type));
    return bytes;
}

}  // namespace

Result<Transaction> decode_transaction(ByteView raw, size_t bytes_max) {
    if (raw.size() > bytes_max)
        return fail(errc::tx_too_large, fmt::format("{} bytes, at most {}", raw.size(), bytes_max));
    if (raw.empty()) return fail(errc::rlp_truncated);
    const uint8_t first = raw[0];
    const bool legacy = first >= list_prefix_min;
    if (!legacy && first > type_max)
        return fail(errc::rlp_unexpected, "a string where a transaction belongs");
    if (!legacy && (first == 0 || first > static_cast<uint8_t>(newest_tx_type)))
        return fail(errc::tx_type_unknown, "type " + std::to_string(first));

    rlp::Decoder in(legacy ? raw : raw.subspan(1));
    rlp::Decoder fields = in.list();
    Transaction transaction = legacy ? decode_legacy_fields(fields)
                                     : decode_typed_fields(fields, static_cast<TxType>(first));
    in.close(fields);
    TRY(in.finish());
    return transaction;
}

Bytes encode_transaction(const Transaction& transaction) {
    rlp::Encoder out;
    out.begin_list();
    encode_body(out, transaction);
    if (transaction.type == TxType::legacy)
        out.number(legacy_v(transaction));
    else
        out.number(uint64_t{transaction.signature.y_parity});
    tx_fields::scalar(out, transaction.signature.r);
    tx_fields::scalar(out, transaction.signature.s);
    out.end_list();
    return with_type(transaction.type, out);
}

Bytes signing_bytes(const Transaction& transaction) {
    constexpr size_t usual_bytes = 96;  // without data
    rlp::Encoder out(usual_bytes + transaction.data.size());
    out.begin_list();
    encode_body(out, transaction);
    if (transaction.type == TxType::legacy && transaction.chain_id) {
        out.number(*transaction.chain_id);
        out.number(uint64_t{0});
        out.number(uint64_t{0});
    }
    out.end_list();
    return with_type(transaction.type, out);
}

Hash32 signing_hash(const Transaction& transaction) {
    return crypto::keccak256(signing_bytes(transaction));
}

std::optional<Address> authority_of(const Authorization& authorization) {
    const crypto::RecoverableSignature& signature = authorization.signature;
    if (!crypto::is_in_range(signature) || !crypto::has_low_s(signature)) return std::nullopt;
    rlp::Encoder out;
    out.begin_list();
    out.number(authorization.chain_id);
    out.fixed(authorization.code_address);
    out.number(authorization.nonce);
    out.end_list();
    Bytes message = out.take();
    message.insert(message.begin(), authorization_magic);
    const auto key = crypto::recover(crypto::keccak256(message), signature);
    if (!key) return std::nullopt;
    return crypto::address_of(*key);
}

Status sign_transaction(Transaction& transaction, const crypto::SecretKey& key) {
    transaction.signature = TRY(crypto::sign(signing_hash(transaction), key));
    return {};
}

Result<RecoveredTransaction> recover_transaction(ByteView raw, const TxRules& rules) {
    return std::move(recover_transactions({&raw, 1}, rules).front());
}

// The sender in place of the signature.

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

// Decode and check each, then recover all that passed.

namespace {

Result<Transaction> decode_and_check(ByteView raw, const TxRules& rules) {
    // Check this before size and form, which differ if the blobs are attached.
    if (!raw.empty() && raw.front() == static_cast<uint8_t>(TxType::blob) && !rules.allow_blobs)
        return fail(errc::tx_type_refused, "type 3: this ledger keeps no blobs");
    auto transaction = decode_transaction(raw, rules.bytes_max);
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

// The rules about a transaction that need no state, and what it costs before it runs.

namespace {

constexpr uint64_t transaction_gas = 21'000;  // [YP §App. G]
constexpr uint64_t creation_gas = 32'000;     // [EIP-2]
constexpr uint64_t zero_byte_gas = 4;         // [YP §App. G]
constexpr uint64_t data_byte_gas = 16;        // [EIP-2028]
constexpr uint64_t data_byte_gas_before = 68;
constexpr uint64_t access_list_address_gas = 2'400;  // [EIP-2930]
constexpr uint64_t access_list_key_gas = 1'900;      // [EIP-2930]
constexpr uint64_t init_code_word_gas = 2;           // [EIP-3860]
constexpr uint64_t floor_token_gas = 10;             // [EIP-7623]
constexpr uint64_t tokens_per_data_byte = 4;         // [EIP-7623]
constexpr uint64_t authorization_gas = 25'000;       // [EIP-7702]
constexpr uint8_t blob_hash_version = 1;             // [EIP-4844]
constexpr size_t blobs_max = 6;                      // [EIP-4844], [EIP-7594]
constexpr size_t blobs_max_of_prague = 9;            // [EIP-7691]

struct DataBytes {
    uint64_t zero = 0;
    uint64_t other = 0;
};

DataBytes count_bytes(ByteView data) {
    const auto zero = static_cast<uint64_t>(std::ranges::count(data, uint8_t{0}));
    return {.zero = zero, .other = data.size() - zero};
}

Status check_chain(const Transaction& transaction, const TxRules& rules) {
    if (!transaction.chain_id) {
        if (transaction.type != TxType::legacy)
            return fail(errc::tx_chain_id, "a typed transaction without one");
        if (rules.require_chain_id) return fail(errc::tx_unprotected);
        return {};
    }
    if (rules.revision < Revision::spurious_dragon && !rules.newest_type)
        return fail(errc::tx_bad_signature, "names a chain id, which came later");
    if (*transaction.chain_id != rules.chain_id)
        return fail(errc::tx_chain_id, "chain id " + std::to_string(*transaction.chain_id) +
                                           ", not " + std::to_string(rules.chain_id));
    return {};
}

Status check_type(const Transaction& transaction, const TxRules& rules) {
    constexpr std::array since{Revision::frontier, Revision::berlin, Revision::london,
                               Revision::cancun, Revision::prague};
    const auto type = static_cast<size_t>(transaction.type);
    if (rules.revision < since.at(type) &&
        transaction.type > rules.newest_type.value_or(TxType::legacy))
        return fail(errc::tx_type_unknown,
                    fmt::format("type {} needs the EVM of {}, and this one is {}", type,
                                to_string(since.at(type)), to_string(rules.revision)));
    if (transaction.type < TxType::blob) return {};
    if (!transaction.to) return fail(errc::tx_incomplete, "names no account to call");
    if (transaction.type == TxType::set_code)
        return transaction.authorizations.empty() ? fail(errc::tx_incomplete, "authorizes nothing")
                                                  : Status{};
    if (transaction.blob_hashes.empty()) return fail(errc::tx_incomplete, "has no blobs");
    const size_t most = rules.revision == Revision::prague ? blobs_max_of_prague : blobs_max;
    if (transaction.blob_hashes.size() > most) return fail(errc::tx_type_refused, "too many blobs");
    for (const Hash32& hash : transaction.blob_hashes)
        if (hash.bytes[0] != blob_hash_version)
            return fail(errc::tx_type_refused, "blobs named in another way");
    return {};
}

Status check_gas(const Transaction& transaction, const TxRules& rules) {
    if (transaction.gas_limit > rules.gas_limit_max)
        return fail(errc::tx_gas_above_limit, "gas " + std::to_string(transaction.gas_limit) +
                                                  ", at most " +
                                                  std::to_string(rules.gas_limit_max));
    const uint64_t least = least_gas(transaction, rules.revision);
    if (transaction.gas_limit < least)
        return fail(errc::tx_gas_below_intrinsic, "gas " + std::to_string(transaction.gas_limit) +
                                                      ", at least " + std::to_string(least));
    return {};
}

}  // namespace

uint64_t intrinsic_gas(const Transaction& transaction, Revision revision) {
    const DataBytes data = count_bytes(transaction.data);
    uint64_t gas =
        transaction_gas + data.zero * zero_byte_gas +
        data.other * (revision >= Revision::istanbul ? data_byte_gas : data_byte_gas_before);
    if (!transaction.to && revision >= Revision::homestead) gas += creation_gas;
    if (!transaction.to && revision >= Revision::shanghai)
        gas += (transaction.data.size() + 31) / 32 * init_code_word_gas;
    for (const AccessListEntry& entry : transaction.access_list)
        gas += access_list_address_gas + access_list_key_gas * entry.storage_keys.size();
    return gas + authorization_gas * transaction.authorizations.size();
}

uint64_t floor_gas(const Transaction& transaction, Revision revision) {
    if (revision < Revision::prague) return 0;
    const DataBytes data = count_bytes(transaction.data);
    return transaction_gas + floor_token_gas * (data.zero + tokens_per_data_byte * data.other);
}

uint64_t least_gas(const Transaction& transaction, Revision revision) {
    return std::max(intrinsic_gas(transaction, revision), floor_gas(transaction, revision));
}

Status check_transaction(const Transaction& transaction, const TxRules& rules) {
    TRY(check_type(transaction, rules));
    TRY(check_chain(transaction, rules));
    // The account's next nonce must fit as well. [EIP-2681]
    if (transaction.nonce == std::numeric_limits<uint64_t>::max()) return fail(errc::tx_nonce_max);
    if (transaction.max_priority_fee_per_gas > transaction.max_fee_per_gas)
        return fail(errc::tx_fee_order, transaction.max_priority_fee_per_gas.to_decimal() +
                                            " above " + transaction.max_fee_per_gas.to_decimal());
    // A cost over 256 bits can never be paid. For a smaller one, it depends on the state.
    if (!checked_mul(transaction.max_fee_per_gas, transaction.gas_limit))
        return fail(errc::tx_value_overflow, "gas times fee is over 2^256-1");
    const uint64_t init_code_max = init_code_bytes_max(rules.code_bytes_max);
    if (!transaction.to && transaction.data.size() > init_code_max &&
        rules.revision >= Revision::shanghai)
        return fail(errc::tx_init_code_too_large, std::to_string(transaction.data.size()) +
                                                      " bytes, at most " +
                                                      std::to_string(init_code_max));
    TRY(check_gas(transaction, rules));
    if (!crypto::is_in_range(transaction.signature)) return fail(errc::tx_bad_signature);
    if (!crypto::has_low_s(transaction.signature) && rules.revision >= Revision::homestead)
        return fail(errc::tx_high_s);
    return {};
}

std::optional<U256> effective_gas_price(const Transaction& transaction, const U256& base_fee) {
    const auto tip_max = checked_sub(transaction.max_fee_per_gas, base_fee);
    if (!tip_max) return std::nullopt;
    return base_fee + std::min(*tip_max, transaction.max_priority_fee_per_gas);
}

}  // namespace holdfast::chain
