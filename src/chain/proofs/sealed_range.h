// Blocks that were cut into pieces together (archive/manifest.h), as members report them.
#pragma once

#include "chain/members/approval.h"

namespace holdfast::chain {

struct SealedRange {
    uint64_t number = 0;  ///< of the ledger's ranges, from 0 on
    Height from, upto;    ///< inclusive
    Hash32 manifest;      ///< SHA-256 of the manifest, which lists its pieces
    auto operator<=>(const SealedRange&) const = default;
};

void fields(auto& codec, Like<SealedRange> auto& it) {
    codec(it.number, it.from, it.upto, it.manifest);
}
/// What a member signs for it.
Bytes bytes_to_sign(const SealedRange& range, const Hash32& instance);

}  // namespace holdfast::chain
