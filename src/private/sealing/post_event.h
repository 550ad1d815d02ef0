// How posts are recognized on the shared ledger, also by nodes that cannot open them.
#pragma once

#include <string_view>

namespace holdfast::sealing {

/// Its Keccak-256 is the first topic of the log of each post. The second topic is the post's first
/// two bytes: its version and its kind.
inline constexpr std::string_view post_event = "holdfast private post";

}  // namespace holdfast::sealing
