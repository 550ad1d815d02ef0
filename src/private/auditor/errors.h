// Why an auditor passes over a server, or operators refuse its card.
#pragma once

#include "base/result.h"

namespace holdfast::auditor::errc {

/// An answer contradicts the certificates, or lacks a part of its proof.
inline constexpr Errc unproven{"shared.unproven"};
/// The server has no newer blocks, or withholds them.
inline constexpr Errc stale{"shared.stale"};
/// The server has other recoveries than those that were proven before.
inline constexpr Errc other_history{"shared.other_history"};
inline constexpr Errc too_many_posts{"shared.too_many_posts"};
/// An auditor neither posts, nor knows that a block is the newest.
inline constexpr Errc only_reads{"auditor.only_reads"};
inline constexpr Errc bad_card{"auditor.bad_card"};
inline constexpr Errc other_fingerprint{"auditor.other_fingerprint"};

}  // namespace holdfast::auditor::errc
