// The name of a transaction: 48 bytes at the end of its data. For each sender and name, at most one
// transaction succeeds. This file only reads and writes the bytes: whether they count as a name
// depends on the ledger's rules. [docs/reference/named-transactions.md]
#pragma once

#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "base/u256.h"

namespace holdfast::chain {

/// A tag is the name's 32 bytes, and then this text.
inline constexpr std::string_view name_tag_suffix = "holdfast/name/v1";
inline constexpr size_t name_tag_bytes = 32 + name_tag_suffix.size();

/// The usual name for a reference, such as the number of an invoice: its Keccak-256 hash.
Hash32 name_of_reference(std::string_view reference);

/// Only empty data and ABI calls, which have 4 + 32n bytes, can have a name. With its tag, such
/// data never has the length of an ABI call. So an argument that a stranger chooses is not a tag.
bool can_have_name(ByteView call);
/// The data of a transaction with this call and name. Requires `can_have_name(call)`.
Bytes with_name(ByteView call, const Hash32& name);

struct NamedCall {
    Hash32 name;
    ByteView call;  ///< the data before the tag
};
/// Null if the data has no tag, or if there is no receiver: a creation cannot have a name.
std::optional<NamedCall> named_call(const std::optional<Address>& to, ByteView data);

/// The start of the Keccak-256 hash of receiver (20 bytes), value (32) and call. It shows whether a
/// repeat means the same as the first transaction. Nonce, gas and fees are not part of it.
using ContentHash = FixedBytes<24, struct ContentHashTag>;
ContentHash content_hash(const Address& to, const U256& value, ByteView call);

}  // namespace holdfast::chain
