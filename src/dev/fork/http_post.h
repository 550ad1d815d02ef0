// How a fork reaches the other node, and waits for it.
#pragma once

#include "dev/fork/remote_node.h"

namespace holdfast::dev::fork {

struct HttpOptions {
    std::string url;
    std::vector<std::string> headers;  ///< "Name: value"
    Duration timeout = 45s;            ///< for one request
    /// Asked several times a second. Once it is true, requests and waits end. Null: never.
    std::function<bool()> is_stopping = {};
};
/// Not thread-safe.
Post http_post(HttpOptions options);
/// Reports the reason on standard error, and sleeps unless the program stops.
Wait real_wait(std::function<bool()> is_stopping);

}  // namespace holdfast::dev::fork
