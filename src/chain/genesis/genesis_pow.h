// The part of a genesis that only proof of work has: what it must fulfil, and its encoding.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/genesis/genesis_diagnostics.h"

namespace holdfast::chain {

void check_pow(const Genesis& genesis, GenesisDiagnostics& diagnostics);
void encode(ByteWriter& out, const PowParameters& pow);
/// Marks the reader as failed if no genesis may have these parameters.
PowParameters decode_pow(ByteReader& in);

}  // namespace holdfast::chain
