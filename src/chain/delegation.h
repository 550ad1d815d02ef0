// In place of code, an account with a key can have a pointer to the code of a contract. [EIP-7702]
#pragma once

#include <array>
#include <optional>

#include "base/bytes.h"

namespace holdfast::chain {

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
