// Reports a node's state to its service manager, as systemd defines it.
#pragma once

#include <string_view>

namespace holdfast::app {

/// Whether a service manager expects reports.
bool has_service_manager();
/// "READY=1", "STOPPING=1": to the socket in NOTIFY_SOCKET. Without one, it does nothing.
void notify_service_manager(std::string_view state);

}  // namespace holdfast::app
