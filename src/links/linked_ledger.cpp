// Answers that follow from other ones.
#include "links/linked_ledger.h"

#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::links {

Result<U256> LinkedLedger::first_reserve() {
    if (first_reserve_) return *first_reserve_;
    const Bytes genesis = TRY(encoded_genesis());
    first_reserve_ = TRY(chain::decode_first_balance(genesis, ledger::links_address()));
    return *first_reserve_;
}

}  // namespace holdfast::links
