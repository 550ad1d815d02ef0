// Why the lab refuses a request.
#pragma once

#include "base/result.h"

namespace holdfast::app::errc {

inline constexpr Errc lab_off{"lab.off"};              ///< not a ledger for development, or no port
inline constexpr Errc lab_forbidden{"lab.forbidden"};  ///< another host's name, or another origin
inline constexpr Errc lab_not_json{"lab.not_json"};    ///< a command has another content type
inline constexpr Errc lab_too_large{"lab.too_large"};
inline constexpr Errc lab_no_route{"lab.no_route"};
inline constexpr Errc lab_no_world{"lab.no_world"};  ///< that lesson does not run
inline constexpr Errc lab_bad_command{"lab.bad_command"};
inline constexpr Errc lab_not_running{"lab.not_running"};  ///< as a child of this process
inline constexpr Errc lab_too_risky{"lab.too_risky"};      ///< the ledger could not repair that
inline constexpr Errc lab_busy{"lab.busy"};                ///< too many commands wait
inline constexpr Errc lab_failed{"lab.failed"};            ///< the nodes did not do their part

}  // namespace holdfast::app::errc
