// Transactions as bytes: the fields of each type, what is signed, and the signer.
// [EIP-155, EIP-2718, EIP-2930, EIP-1559, EIP-4844, EIP-7702]
#include "chain/transactions/transaction.h"

#include "chain/errors.h"
#include "chain/transactions/recover_transactions.h"
#include "chain/transactions/transaction_fields.h"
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

Result<Transaction> decode_transaction(ByteView raw) {
    if (raw.size() > transaction_bytes_max)
        return fail(errc::tx_too_large, std::to_string(raw.size()) + " bytes, at most " +
                                            std::to_string(transaction_bytes_max));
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

}  // namespace holdfast::chain
