// Sends one datagram. If the service manager is gone, the node does not care.
#include "app/node/service_manager.h"

#include <cstddef>
#include <cstdlib>

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace holdfast::app {

bool has_service_manager() {
    static const bool is_there = std::getenv("NOTIFY_SOCKET") != nullptr;
    return is_there;
}

void notify_service_manager(std::string_view state) {
    const char* variable = std::getenv("NOTIFY_SOCKET");
    const std::string_view name = variable == nullptr ? "" : variable;
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    if (name.empty() || name.size() >= sizeof address.sun_path) return;
    name.copy(address.sun_path, name.size());
    if (name.front() == '@') address.sun_path[0] = '\0';  // an abstract address, without a file
    const int fd = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0) return;
    const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
    // The core thread sends the status, and must not wait for a manager that does not read.
    const int flags = MSG_NOSIGNAL | (state.starts_with("STATUS=") ? MSG_DONTWAIT : 0);
    (void)::sendto(fd, state.data(), state.size(), flags,
                   reinterpret_cast<const sockaddr*>(&address), length);
    ::close(fd);
}

}  // namespace holdfast::app
