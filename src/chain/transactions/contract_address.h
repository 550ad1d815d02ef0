// The address of a new contract.
#pragma once

#include "base/bytes.h"

namespace holdfast::chain {

/// From the nonce that its sender, or the contract that creates it, had before. [YP §7]
Address contract_address(const Address& creator, uint64_t nonce);
/// From its creator, a salt and its initialization code, without a nonce. [EIP-1014]
Address contract_address(const Address& creator, const Hash32& salt, ByteView init_code);

}  // namespace holdfast::chain
