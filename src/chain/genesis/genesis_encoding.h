// A genesis as the bytes whose SHA-256 identifies its ledger, and what a program that only knows
// this hash can read from them.
#pragma once

#include "chain/genesis/genesis.h"

namespace holdfast::chain {

struct NamedNumber {
    std::string_view name;
    uint64_t value = 0;
    std::string_view text = {};  ///< of a choice, which a file has by its name
};
/// Those of visit_later_parameters that do not have their usual value.
std::vector<NamedNumber> changed_parameters(const Parameters& parameters);

/// Only for a genesis with its accounts.
Bytes encode_genesis(const Genesis& genesis);

/// The members whose signatures count at the start of a ledger, and what else is needed to check.
struct TrustAnchor {
    EngineKind engine = EngineKind::raft;
    MemberSet members;
    uint64_t part = 0;  ///< see Parameters
    uint64_t timestamp = 0;
    RuleSet rules;
    PowParameters pow;  ///< with proof of work
};
/// Does not check that the bytes are those of a ledger: their hash shows it. Errors: codec_errc.
Result<TrustAnchor> decode_founding(ByteView bytes);
/// Errors: codec_errc.
Result<U256> decode_first_balance(ByteView bytes, const Address& account);

}  // namespace holdfast::chain
