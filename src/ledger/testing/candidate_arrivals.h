// For tests: the node of a candidate shows that it follows the ledger.
#pragma once

#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/testing/epoch_chain.h"

namespace holdfast::ledger::testing {

/// The arrival of candidate `id` for the block before the head, signed with the key `by`.
inline Bytes arrival_of(EpochChain& chain, uint64_t id, const crypto::NodeKey& by) {
    const LedgerView reader = chain.chain.reader();
    const Height height = reader.head().previous();
    const chain::Arrival arrival{
        .id = NodeId(id), .height = height, .block = *reader.block_hash(height)};
    return encode_arrive(arrival, chain::sign(arrival, by, chain.chain.ledger().instance()));
}
inline bool arrive(EpochChain& chain, uint64_t id) {
    chain.next();  // an arrival must be for a block since it was expected
    return chain.call(0, validators_address(), arrival_of(chain, id, member_key(id)));
}

}  // namespace holdfast::ledger::testing
