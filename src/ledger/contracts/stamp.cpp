// Creates and checks stamps.
#include "ledger/contracts/stamp.h"

#include <algorithm>

#include "crypto/batch.h"
#include "crypto/hash.h"
#include "ledger/contracts/governance/rights.h"

namespace holdfast::ledger {
namespace {

Bytes preimage_of(const StampInput& what, const Hash32& salt) {
    return abi::Encoder()
        .word(what.chain_id)
        .address(what.sender)
        .word(what.nonce)
        .hash(salt)
        .take();
}

}  // namespace

Hash32 stamp_hash(const StampInput& what, const Hash32& salt) {
    return crypto::keccak256(preimage_of(what, salt));
}

bool has_enough_work(const Hash32& hash, uint64_t gas_limit, uint64_t hashes_per_gas) {
    const U256 due = U256(gas_limit) * U256(hashes_per_gas);
    const U256 number = U256::from_big_endian(hash.view()).value_or(U256{});
    return !due.is_zero() && checked_mul(number, due).has_value();
}

bool has_stamp(const chain::RecoveredTransaction& recovered, uint64_t hashes_per_gas) {
    const chain::Transaction& transaction = recovered.transaction;
    if (hashes_per_gas == 0 || transaction.access_list.empty()) return false;
    const auto entry = std::ranges::find(transaction.access_list, rights_address(),
                                         &chain::AccessListEntry::address);
    if (entry == transaction.access_list.end() || entry->storage_keys.empty()) return false;
    const StampInput what{.chain_id = transaction.chain_id.value_or(0),
                          .sender = recovered.sender,
                          .nonce = transaction.nonce};
    return has_enough_work(stamp_hash(what, entry->storage_keys.front()), transaction.gas_limit,
                           hashes_per_gas);
}

// Eight hashes together cost little more than one (crypto/batch.h), so salts are tried in lists.
bool find_salt(const StampInput& what, uint64_t gas_limit, uint64_t hashes_per_gas, uint64_t tries,
               U256& salt) {
    constexpr size_t at_once = 64;
    std::vector<Bytes> preimages(at_once, preimage_of(what, Hash32{}));
    const std::vector<ByteView> views(preimages.begin(), preimages.end());
    std::vector<Hash32> hashes(at_once);
    for (; tries > 0; tries -= std::min<uint64_t>(tries, at_once)) {
        U256 next = salt;
        for (Bytes& preimage : preimages) {
            std::ranges::copy(next.to_big_endian(), preimage.end() - Hash32::size_bytes);
            next += U256(1);
        }
        crypto::keccak256_each(views, hashes);
        for (const Hash32& hash : hashes) {
            if (has_enough_work(hash, gas_limit, hashes_per_gas)) return true;
            salt += U256(1);
        }
    }
    return false;
}

}  // namespace holdfast::ledger
