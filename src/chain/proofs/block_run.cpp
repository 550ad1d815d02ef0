// The node and its reader must decide alike which blocks come with their content.
#include "chain/proofs/block_run.h"

#include <algorithm>

namespace holdfast::chain {

bool RunQuery::needs_content_of(const Header& header) const {
    if (!wanted || header.number > upto) return false;
    Bloom both = header.logs_bloom;
    add_to(both, *wanted);
    return both == header.logs_bloom;
}

bool is_covered_by_recovery(const Recoveries& all, Height height) {
    return std::ranges::any_of(all, [height](const Recovery& one) {
        return one.certified < height && height <= one.height;
    });
}

}  // namespace holdfast::chain
