// The values that follow from slots and from genesis.
#include "links/books.h"

#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::links {

Result<U256> Books::slot(const Hash32& key) {
    const auto values = TRY(slots({&key, 1}));
    return values.front();
}

Result<Hash32> Books::money() {
    const U256 family = TRY(slot(ledger::family_slot()));
    return family.is_zero() ? ledger() : Hash32{family.to_big_endian()};
}

Result<U256> Books::first_reserve() {
    if (first_reserve_) return *first_reserve_;
    const Bytes genesis = TRY(encoded_genesis());
    first_reserve_ = TRY(chain::decode_first_balance(genesis, ledger::links_address()));
    return *first_reserve_;
}

}  // namespace holdfast::links
