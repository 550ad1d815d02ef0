// Why a post does not count, or cannot be made. All nodes find the same reason, except for
// `no_key`.
#pragma once

#include "base/result.h"

namespace holdfast::sealing::errc {

inline constexpr Errc malformed{"private.malformed"};  ///< another kind, version, or length
inline constexpr Errc other_key{"private.other_key"};  ///< it names another key than that in force
inline constexpr Errc too_soon{"private.too_soon"};  ///< the key in force is too new to be replaced
inline constexpr Errc not_a_member{"private.not_a_member"};  ///< the signer may not post this
inline constexpr Errc bad_signature{"private.bad_signature"};
inline constexpr Errc late{"private.late"};  ///< made before the members changed: make it again
/// It was changed or copied, or belongs to another ledger.
inline constexpr Errc does_not_open{"private.does_not_open"};
inline constexpr Errc wrong_boxes{"private.wrong_boxes"};  ///< its signer made a false key post
inline constexpr Errc no_key{"private.no_key"};  ///< this node lacks the key that the ledger names
inline constexpr Errc too_large{"private.too_large"};  ///< does not fit a transaction

}  // namespace holdfast::sealing::errc
