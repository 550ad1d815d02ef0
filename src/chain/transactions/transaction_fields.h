// Fields of transactions as RLP, private to this folder.
#pragma once

#include "chain/rlp.h"
#include "chain/transactions/transaction.h"

namespace holdfast::chain::tx_fields {

// A number that is too wide has its own error, since people confuse units.
U256 number256(rlp::Decoder& in);
uint64_t number64(rlp::Decoder& in);
Hash32 scalar(rlp::Decoder& in);
void scalar(rlp::Encoder& out, const Hash32& scalar);

std::optional<Address> to(rlp::Decoder& in);
void to(rlp::Encoder& out, const std::optional<Address>& to);

std::vector<AccessListEntry> access_list(rlp::Decoder& in);
void access_list(rlp::Encoder& out, const std::vector<AccessListEntry>& entries);

std::vector<Hash32> hashes(rlp::Decoder& in);
void hashes(rlp::Encoder& out, const std::vector<Hash32>& hashes);

std::vector<Authorization> authorizations(rlp::Decoder& in);
void authorizations(rlp::Encoder& out, const std::vector<Authorization>& authorizations);

}  // namespace holdfast::chain::tx_fields
