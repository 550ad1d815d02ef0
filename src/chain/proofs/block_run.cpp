// The node and its reader must decide alike which blocks come with their content.
#include "chain/proofs/block_run.h"

#include <algorithm>

#include "crypto/hash.h"

namespace holdfast::chain {

bool RunQuery::needs_content_of(const Header& header) const {
    if (!wanted || header.number > upto) return false;
    Bloom both = header.logs_bloom;
    add_to(both, *wanted);
    return both == header.logs_bloom;
}

Bloom bloom_of_item(ByteView item) {
    const Hash32 hash = crypto::keccak256(item);
    Bloom bloom;
    for (size_t i = 0; i < 6; i += 2) {
        const size_t bit = (size_t{hash.bytes[i]} << 8 | hash.bytes[i + 1]) % 2048;
        bloom.bytes[Bloom::size_bytes - 1 - bit / 8] |= static_cast<uint8_t>(1U << bit % 8);
    }
    return bloom;
}

bool is_covered_by_recovery(const Recoveries& all, Height height) {
    return std::ranges::any_of(all, [height](const Recovery& one) {
        return one.certified < height && height <= one.height;
    });
}

}  // namespace holdfast::chain
