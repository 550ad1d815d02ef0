// Asks the system, and reads the settings of those that do not run now.
#include "app/private/free_port.h"

#include <set>

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "app/config/config.h"
#include "storage/posix.h"

namespace holdfast::app {
namespace {

constexpr uint16_t first_port = 8600, ports_each = 10, ports_of_a_member = 200;
constexpr uint64_t members_apart = 200;

}  // namespace

bool is_port_free(uint16_t port) {
    const storage::FileHandle probe(::socket(AF_INET, SOCK_STREAM, 0));
    sockaddr_in place{};
    place.sin_family = AF_INET;
    place.sin_port = htons(port);
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return probe &&
           ::bind(probe.fd(), reinterpret_cast<const sockaddr*>(&place), sizeof place) == 0;
}

uint16_t free_port(NodeId member, const std::filesystem::path& folder) {
    std::set<std::string> taken;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error))
        if (const auto config = read_config(entry.path() / "config.toml"))
            taken.insert(config->listen.api);
    const auto apart = static_cast<uint16_t>((member.value - 1) % members_apart);
    auto port = static_cast<uint16_t>(first_port + apart * ports_of_a_member);
    while (taken.contains(fmt::format("127.0.0.1:{}", port)) || !is_port_free(port))
        port += ports_each;
    return port;
}

}  // namespace holdfast::app
