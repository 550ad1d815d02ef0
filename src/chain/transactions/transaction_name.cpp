// The name of a transaction: its tag, and the hash of what it names.
#include "chain/transactions/transaction_name.h"

#include "base/check.h"
#include "crypto/hash.h"

namespace holdfast::chain {

Hash32 name_of_reference(std::string_view reference) {
    return crypto::keccak256(view_of(reference));
}

bool can_have_name(ByteView call) {
    constexpr size_t selector_bytes = 4;
    constexpr size_t word_bytes = 32;
    return call.empty() || call.size() % word_bytes == selector_bytes;
}

Bytes with_name(ByteView call, const Hash32& name) {
    CHECK(can_have_name(call), "a tag after other data would be no name");
    Bytes data = to_bytes(call);
    append(data, name.view());
    append(data, view_of(name_tag_suffix));
    return data;
}

std::optional<NamedCall> named_call(const std::optional<Address>& to, ByteView data) {
    if (!to || data.size() < name_tag_bytes || !text_of(data).ends_with(name_tag_suffix))
        return std::nullopt;
    NamedCall named{.name = {}, .call = data.first(data.size() - name_tag_bytes)};
    if (!can_have_name(named.call)) return std::nullopt;
    std::ranges::copy(data.subspan(named.call.size(), Hash32::size_bytes),
                      named.name.bytes.begin());
    return named;
}

ContentHash content_hash(const Address& to, const U256& value, ByteView call) {
    Bytes content = to_bytes(to.view());
    append(content, value.to_big_endian());
    append(content, call);
    const Hash32 hash = crypto::keccak256(content);
    return *ContentHash::from(hash.view().first(ContentHash::size_bytes));
}

}  // namespace holdfast::chain
