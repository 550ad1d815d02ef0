// The names of kinds, and the whole comparison in one call.
#include "links/differences.h"

#include "links/comparison.h"
#include "links/linked_ledger.h"
#include "links/listed_assets.h"

namespace holdfast::links {

std::string_view to_string(Asset::Kind kind) {
    if (kind == Asset::Kind::money) return "money";
    return kind == Asset::Kind::unique ? "unique" : "fungible";
}

std::string_view to_string(Difference::Kind kind) {
    return kind == Difference::Kind::debt ? "debt" : "missing";
}

Result<std::vector<Difference>> differences_between(LinkedLedger& one, LinkedLedger& other,
                                                    std::span<LinkedLedger* const> all,
                                                    uint64_t open_max) {
    const auto listed = TRY(listed_assets(one, other, UINT64_MAX));
    const Comparison comparison{
        .one = one, .other = other, .all = {all.begin(), all.end()}, .open_max = open_max};
    return differences_in(TRY(compare(comparison, listed.names)));
}

}  // namespace holdfast::links
