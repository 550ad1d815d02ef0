// Numbers, addresses and lists, read strictly. [EIP-2930, EIP-4844, EIP-7702]
#include "chain/transactions/transaction_fields.h"

#include "chain/errors.h"

namespace holdfast::chain::tx_fields {
namespace {

ByteView number_bytes(rlp::Decoder& in, size_t bytes_max) {
    const ByteView bytes = in.string();
    if (!bytes.empty() && bytes[0] == 0)
        in.fail_with(errc::rlp_not_canonical, "a leading zero");
    else if (bytes.size() > bytes_max)
        in.fail_with(errc::tx_value_overflow, "a number of " + std::to_string(bytes.size()) +
                                                  " bytes, at most " + std::to_string(bytes_max));
    return in.failed() ? ByteView{} : bytes;
}

template <class Item>
std::vector<Item> items(rlp::Decoder& in, Item (*read)(rlp::Decoder& list)) {
    std::vector<Item> items;
    rlp::Decoder list = in.list();
    while (!list.at_end()) items.push_back(read(list));
    in.close(list);
    return items;
}

Hash32 hash(rlp::Decoder& in) {
    return in.fixed<Hash32>();
}

AccessListEntry access_list_entry(rlp::Decoder& in) {
    rlp::Decoder list = in.list();
    AccessListEntry entry;
    entry.address = list.fixed<Address>();
    entry.storage_keys = hashes(list);
    in.close(list);
    return entry;
}

Authorization authorization(rlp::Decoder& in) {
    rlp::Decoder list = in.list();
    Authorization authorization;
    authorization.chain_id = number256(list);
    authorization.code_address = list.fixed<Address>();
    authorization.nonce = number64(list);
    const ByteView parity = number_bytes(list, 1);
    authorization.signature.y_parity = parity.empty() ? uint8_t{0} : parity[0];
    authorization.signature.r = scalar(list);
    authorization.signature.s = scalar(list);
    in.close(list);
    return authorization;
}

}  // namespace

U256 number256(rlp::Decoder& in) {
    return U256::from_big_endian(number_bytes(in, 32)).value_or(U256{});
}

uint64_t number64(rlp::Decoder& in) {
    return U256::from_big_endian(number_bytes(in, 8)).value_or(U256{}).low64();
}

Hash32 scalar(rlp::Decoder& in) {
    return {number256(in).to_big_endian()};
}

void scalar(rlp::Encoder& out, const Hash32& scalar) {
    out.number(U256::from_big_endian(scalar.view()).value_or(U256{}));
}

std::optional<Address> to(rlp::Decoder& in) {
    const ByteView bytes = in.string();
    if (bytes.empty()) return std::nullopt;
    const auto address = Address::from(bytes);
    if (!address) in.fail_with(errc::rlp_unexpected, "an address that is not of 20 bytes");
    return address;
}

void to(rlp::Encoder& out, const std::optional<Address>& to) {
    out.string(to ? to->view() : ByteView{});
}

std::vector<AccessListEntry> access_list(rlp::Decoder& in) {
    return items(in, access_list_entry);
}

void access_list(rlp::Encoder& out, const std::vector<AccessListEntry>& entries) {
    out.begin_list();
    for (const AccessListEntry& entry : entries) {
        out.begin_list();
        out.fixed(entry.address);
        hashes(out, entry.storage_keys);
        out.end_list();
    }
    out.end_list();
}

std::vector<Hash32> hashes(rlp::Decoder& in) {
    return items(in, hash);
}

void hashes(rlp::Encoder& out, const std::vector<Hash32>& hashes) {
    out.begin_list();
    for (const Hash32& hash : hashes) out.fixed(hash);
    out.end_list();
}

std::vector<Authorization> authorizations(rlp::Decoder& in) {
    return items(in, authorization);
}

void authorizations(rlp::Encoder& out, const std::vector<Authorization>& authorizations) {
    out.begin_list();
    for (const Authorization& one : authorizations) {
        out.begin_list();
        out.number(one.chain_id);
        out.fixed(one.code_address);
        out.number(one.nonce);
        out.number(uint64_t{one.signature.y_parity});
        scalar(out, one.signature.r);
        scalar(out, one.signature.s);
        out.end_list();
    }
    out.end_list();
}

}  // namespace holdfast::chain::tx_fields
