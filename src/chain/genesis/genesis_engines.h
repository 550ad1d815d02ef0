// The parts of a genesis that only one kind of engine has: their checks and their encoding.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/genesis/genesis_diagnostics.h"

namespace holdfast::chain {

// The part of a genesis that only Byzantine agreement has.
void check_bft(const Genesis& genesis, GenesisDiagnostics& diagnostics);
/// Contains only what counts under the policy.
void encode(ByteWriter& out, const BftParameters& bft);
void skip_bft(ByteReader& in);

// The part of a genesis that only proof of work has.
void check_pow(const Genesis& genesis, GenesisDiagnostics& diagnostics);
void encode(ByteWriter& out, const PowParameters& pow);
/// Marks the reader as failed if no genesis may have these parameters.
PowParameters decode_pow(ByteReader& in);

}  // namespace holdfast::chain
