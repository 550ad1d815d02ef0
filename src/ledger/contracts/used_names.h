// The names contract remembers which names of transactions each sender has used. Only execution
// writes its slots (ledger/named_transactions.h), and nothing deletes them.
#pragma once

#include "chain/transactions/transaction_name.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

Address names_address();

/// The Keccak-256 hash of the sender's 20 bytes and the name's 32.
Hash32 name_slot(const Address& sender, const Hash32& name);
struct SendersName {
    Address sender;
    Hash32 name;
};
/// The same for many names, which is faster than one by one.
std::vector<Hash32> name_slots(std::span<const SendersName> names);

/// The transaction that succeeded with a name. Its slot has these two fields, in this order.
struct NameUse {
    Height block;
    chain::ContentHash content;
    bool operator==(const NameUse&) const = default;
};
U256 slot_value_of(const NameUse& use);
/// Null for an empty slot: the name is free.
std::optional<NameUse> name_use_in(const U256& slot_value);

/// Why a transaction fails whose name is used. Any contract can revert with the same data, so only
/// the slot proves it.
struct NameUsed {
    Height block;
    bool same_content = false;
    bool operator==(const NameUsed&) const = default;
};
inline constexpr std::string_view name_used_signature = "NameUsed(uint64,bool)";
Bytes encode_name_used(const NameUsed& used);
/// Null: the revert data is another error.
std::optional<NameUsed> decode_name_used(ByteView output);

/// Returns (uint64 block, bytes24 contentHash), which are zero if the name is free.
inline constexpr std::string_view name_use_signature = "nameUse(address,bytes32)";
RunResult call_names(Host& host, const NativeCall& call, const Rules& rules);

}  // namespace holdfast::ledger
