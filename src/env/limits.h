// The sizes that every implementation of the ports must take. The modules on both sides of a port
// check their own limits against these, so neither can change alone.
#pragma once

#include <cstddef>

namespace holdfast::env {

/// One message to a peer.
inline constexpr size_t sent_bytes_max = size_t{9} << 20;
/// One value of the state store, also in a copy of it, and one piece of the archive.
inline constexpr size_t stored_bytes_max = size_t{256} << 20;

}  // namespace holdfast::env
