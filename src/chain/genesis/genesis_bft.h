// The part of a genesis that only Byzantine agreement has: what it must fulfil, and its encoding.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/genesis/genesis_diagnostics.h"

namespace holdfast::chain {

void check_bft(const Genesis& genesis, GenesisDiagnostics& diagnostics);
/// Contains only what counts under the policy.
void encode(ByteWriter& out, const BftParameters& bft);
void skip_bft(ByteReader& in);

}  // namespace holdfast::chain
