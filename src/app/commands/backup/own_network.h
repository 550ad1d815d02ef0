// A network with nothing but a loopback interface, for nodes that must reach no other node.
#pragma once

#include "base/result.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc no_own_network{"drill.no_network"};
}  // namespace errc

/// Tries it in a child process. Errors: errc::no_own_network.
Status check_own_network();
/// Moves this process there permanently, with all later children. It must have only one thread.
/// Errors: errc::no_own_network.
Status enter_own_network();

}  // namespace holdfast::app
