// How clients may write numbers.
#pragma once

#include <atomic>

namespace holdfast::api {

/// Whether numbers may also be decimal or have leading zeros, as in development networks. It counts
/// for the whole process: set it before a server starts.
std::atomic<bool>& takes_any_number();

}  // namespace holdfast::api
