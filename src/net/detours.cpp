// The lines that name detours, and how the loops follow them.
#include "net/detours.h"

#include <charconv>

#include <boost/asio/read_until.hpp>
#include <fcntl.h>

#include "base/check.h"
#include "net/hub.h"

namespace holdfast::net {

std::string detours_line(const DialOverrides& detours) {
    std::string line;
    for (const auto& [peer, port] : detours)
        line += fmt::format("{}{}={}", line.empty() ? "" : " ", peer.value, port);
    return line + "\n";
}

std::optional<DialOverrides> parse_detours(std::string_view line) {
    if (!line.ends_with('\n')) return std::nullopt;
    DialOverrides detours;
    const char* const end = &line.back();
    for (const char* at = line.data(); at < end;) {
        uint64_t peer = 0;
        uint16_t port = 0;
        const auto name = std::from_chars(at, end, peer);
        if (name.ec != std::errc{} || *name.ptr != '=') return std::nullopt;
        const auto value = std::from_chars(name.ptr + 1, end, port);
        if (value.ec != std::errc{} || port == 0) return std::nullopt;
        if (value.ptr != end && *value.ptr != ' ') return std::nullopt;
        detours[NodeId(peer)] = port;
        at = value.ptr + 1;
    }
    return detours;
}

void follow_detours(Network& network, int input) {
    auto* hub = dynamic_cast<Hub*>(&network);
    CHECK(hub != nullptr, "only a network with sockets has detours");
    hub->follow_detours(input);
}

void Hub::follow_detours(int input) {
    first().post([this, input] {
        boost::system::error_code error;
        // A copy, since the node that follows a recovery in this process needs the input too.
        if (!detour_input_.assign(::fcntl(input, F_DUPFD_CLOEXEC, 0), error)) read_detours();
    });
}

void Hub::read_detours() {
    const auto on_line = [this](boost::system::error_code error, size_t bytes) {
        const auto turn = shared_.turn.take();
        if (!detour_input_.is_open()) return;
        if (error) return take_detours({});
        if (const auto detours = parse_detours(std::string_view(detour_text_).substr(0, bytes)))
            take_detours(*detours);
        else
            shared_.logger.warn("net", "a line of detours is not ID=PORT ID=PORT: ignored");
        detour_text_.erase(0, bytes);
        read_detours();
    };
    boost::asio::async_read_until(
        detour_input_, boost::asio::dynamic_buffer(detour_text_, detours_line_bytes_max), '\n',
        std::function<void(boost::system::error_code, size_t)>(on_line));
}

void Hub::take_detours(const DialOverrides& detours) {
    for (const auto& loop : loops_) loop->post([&loop, detours] { loop->take_detours(detours); });
}

void Loop::take_detours(const DialOverrides& detours) {
    const DialOverrides before = std::exchange(shared_.detours, detours);
    const auto port_in = [](const DialOverrides& table, NodeId peer) {
        return table.contains(peer) ? table.at(peer) : uint16_t{0};
    };
    for (const auto& [id, link] : links_)
        if (port_in(before, id) != port_in(detours, id)) link->reconnect();
}

}  // namespace holdfast::net
