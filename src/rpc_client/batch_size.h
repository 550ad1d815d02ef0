// How many calls go into one request.
#pragma once

#include <algorithm>
#include <span>

#include "rpc_client/codec.h"

namespace holdfast::rpc_client {

/// Both are half of what a node accepts by default.
inline constexpr size_t batch_calls_max = 500, batch_bytes_max = 1 << 20;

/// The first requests that fit. One that is too large goes alone, and the node decides.
inline size_t batch_size(std::span<const Request> requests) {
    const size_t most = std::min(requests.size(), batch_calls_max);
    size_t bytes = 0;
    for (size_t count = 0; count < most; ++count) {
        bytes += requests[count].params.size();
        if (bytes > batch_bytes_max) return std::max<size_t>(count, 1);
    }
    return most;
}

}  // namespace holdfast::rpc_client
