// The rules about a transaction that need no state, and what it costs before it runs.
#include <limits>

#include "chain/errors.h"
#include "chain/transactions/transaction.h"

namespace holdfast::chain {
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
    if (rules.revision < Revision::spurious_dragon)
        return fail(errc::tx_bad_signature, "names a chain id, which came later");
    if (*transaction.chain_id != rules.chain_id)
        return fail(errc::tx_chain_id, "chain id " + std::to_string(*transaction.chain_id) +
                                           ", not " + std::to_string(rules.chain_id));
    return {};
}

Status check_type(const Transaction& transaction, const TxRules& rules) {
    constexpr std::array since{Revision::frontier, Revision::berlin, Revision::london,
                               Revision::cancun, Revision::prague};
    if (rules.revision < since.at(static_cast<size_t>(transaction.type)))
        return fail(errc::tx_type_unknown,
                    "type " + std::to_string(static_cast<int>(transaction.type)) + " came later");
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
