// An account as the state trie holds it, its funds, and its delegation to a contract.
#pragma once

#include <array>
#include <optional>

#include "base/bytes.h"
#include "base/result.h"
#include "base/u256.h"

namespace holdfast::chain {

/// [YP §4.1]
struct Account {
    uint64_t nonce = 0;
    U256 balance;
    Hash32 storage_root;  ///< empty_trie_root() when it has no storage
    Hash32 code_hash;     ///< Keccak-256 of nothing when it has no code

    bool operator==(const Account&) const = default;
    /// No nonce, no balance, no code: not stored. [EIP-161]
    [[nodiscard]] bool is_empty() const;
};

/// With neither storage nor code.
Account new_account();
Bytes encode_account(const Account& account);  ///< RLP
Result<Account> decode_account(ByteView rlp);

/// The part of an account that decides which of its transactions can be executed.
struct AccountFunds {
    Address address;
    uint64_t nonce = 0;
    U256 balance;
};

// In place of code, an account with a key can have a pointer to the code of a contract. [EIP-7702]

inline constexpr std::array<uint8_t, 3> delegation_marker{0xef, 0x01, 0x00};

/// The contract that the code points to. Null if it is no pointer.
inline std::optional<Address> delegate_of(ByteView code) {
    if (code.size() != delegation_marker.size() + Address::size_bytes ||
        !equal(code.first(delegation_marker.size()), delegation_marker))
        return std::nullopt;
    return Address::from(code.subspan(delegation_marker.size()));
}

inline Bytes delegation_to(const Address& contract) {
    Bytes code = to_bytes(delegation_marker);
    append(code, contract.view());
    return code;
}

}  // namespace holdfast::chain
