// [YP §4.4.3]
#include "api/service/bloom_query.h"

#include <algorithm>

namespace holdfast::api {

BloomQuery::BloomQuery(const LogFilter& filter) {
    add(filter.addresses);
    for (const std::vector<Hash32>& choices : filter.topics) add(choices);
}

bool BloomQuery::may_match(const chain::Bloom& bloom) const {
    const auto has = [&](const chain::BloomBits& bits) { return chain::has_bits(bloom, bits); };
    return !bloom.is_zero() && std::ranges::all_of(wanted_, [&](const auto& choices) {
        return std::ranges::any_of(choices, has);
    });
}

/// No choices: everything matches.
template <class Item>
void BloomQuery::add(const std::vector<Item>& choices) {
    if (choices.empty()) return;
    auto& bits = wanted_.emplace_back();
    for (const Item& choice : choices) bits.push_back(chain::bloom_bits(choice.view()));
}

}  // namespace holdfast::api
