// Why a key in a device cannot be used.
#pragma once

#include "base/result.h"

namespace holdfast::pkcs11::errc {

inline constexpr Errc bad_uri{"key.bad_uri"};
inline constexpr Errc device_failed{"key.device_failed"};  ///< refused, unplugged, or not reachable
inline constexpr Errc not_in_device{"key.not_in_device"};  ///< no such token or key
inline constexpr Errc bad_pin{"key.bad_pin"};
inline constexpr Errc wrong_curve{"key.wrong_curve"};
inline constexpr Errc is_there{"key.exists"};  ///< keys are never overwritten

}  // namespace holdfast::pkcs11::errc
