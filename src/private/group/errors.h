// Why a member of a private ledger cannot continue.
#pragma once

#include "base/result.h"

namespace holdfast::group::errc {

/// `shared.nodes` names a node of another ledger.
inline constexpr Errc other_ledger{"shared.other_ledger"};
/// The shared ledger lacks a post that it had. It began again from a backup, or lost its end with
/// a quorum of its members.
inline constexpr Errc rolled_back{"shared.went_back"};
/// Another transaction of the account has this nonce: seal the post again for the next one.
inline constexpr Errc nonce_used{"shared.nonce_used"};
/// Its node no longer has the blocks that come next.
inline constexpr Errc pruned{"shared.pruned"};

}  // namespace holdfast::group::errc
