// Matches a log against a filter.
#include "api/wire/selection.h"

namespace holdfast::api {

bool LogFilter::matches(const chain::Log& log) const {
    if (topics.size() > log.topics.size() || !addresses.admits(log.address)) return false;
    for (size_t i = 0; i < topics.size(); ++i)
        if (!topics[i].admits(log.topics[i])) return false;
    return true;
}

}  // namespace holdfast::api
