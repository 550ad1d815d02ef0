// The named errors of the API.
#pragma once

#include "base/result.h"

namespace holdfast::api {

namespace errc {
inline constexpr Errc cannot_listen{"api.cannot_listen"};
inline constexpr Errc timeout{"node.timeout"};  ///< no answer within the time allowed
inline constexpr Errc too_old{
    "api.too_old"};  ///< it needs more of the archive than one request may read
inline constexpr Errc overloaded{"api.overloaded"};
inline constexpr Errc not_found_so_far{
    "api.not_found_so_far"};  ///< in the blocks that one request may search
inline constexpr Errc pool_too_large{"api.pool_too_large"};  ///< for one response
/// The pass is missing, invalid or expired.
inline constexpr Errc pass_needed{"api.pass_needed"};
}  // namespace errc

}  // namespace holdfast::api
