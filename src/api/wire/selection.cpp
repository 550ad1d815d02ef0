// Matches a log against a filter.
#include "api/wire/selection.h"

#include <algorithm>

namespace holdfast::api {

bool LogFilter::matches(const chain::Log& log) const {
    if (!addresses.empty() && std::ranges::find(addresses, log.address) == addresses.end())
        return false;
    if (topics.size() > log.topics.size()) return false;
    for (size_t i = 0; i < topics.size(); ++i)
        if (!topics[i].empty() && std::ranges::find(topics[i], log.topics[i]) == topics[i].end())
            return false;
    return true;
}

}  // namespace holdfast::api
