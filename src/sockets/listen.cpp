// One socket for each address.
#include "sockets/listen.h"

#include <algorithm>
#include <array>
#include <future>

#include <boost/asio/ip/v6_only.hpp>
#include <fmt/format.h>
#include <unistd.h>

namespace holdfast::sockets {
namespace {

namespace ip = boost::asio::ip;

/// glibc's default: two attempts of five seconds, at each of three name servers.
constexpr std::chrono::seconds listen_lookup_timeout{30};

Result<Addresses> look_up(const Resolve& resolve, const Endpoint& endpoint) {
    const auto promise = std::make_shared<std::promise<Result<Addresses>>>();
    auto response = promise->get_future();
    start_lookup(resolve, endpoint, [promise](auto found) { promise->set_value(found); });
    if (response.wait_for(listen_lookup_timeout) != std::future_status::ready)
        return std::unexpected(late_lookup());
    return response.get();
}

std::string system_name() {
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

bool is_own_name_on_loopback(const std::string& host, const Addresses& found, const Names& names) {
    const auto is_loopback = [](const tcp::endpoint& one) { return one.address().is_loopback(); };
    const std::string name = lower_case(host);
    const std::string own = lower_case(names.own.empty() ? system_name() : names.own);
    // "127.1" is an address that only the system's lookup understands.
    if (!std::ranges::all_of(found, is_loopback) || name.contains("localhost") ||
        name.starts_with("127."))
        return false;
    const ip::address of_debian = ip::make_address_v4("127.0.1.1");
    return found.front().address() == of_debian || name == own ||
           name == own.substr(0, own.find('.'));
}

boost::system::error_code open(tcp::acceptor& acceptor, const tcp::endpoint& address,
                               bool is_one_of_several) {
    boost::system::error_code error;
    if (acceptor.open(address.protocol(), error) ||
        acceptor.set_option(tcp::acceptor::reuse_address(true), error))
        return error;
    if (is_one_of_several && address.address().is_v6() &&
        acceptor.set_option(ip::v6_only(true), error))
        return error;
    if (acceptor.bind(address, error)) return error;
    return acceptor.listen(tcp::acceptor::max_listen_connections, error);
}

/// Leaves out the addresses that this machine does not have.
Result<BoundSockets> open_all(boost::asio::io_context& io, const Addresses& addresses) {
    BoundSockets listening{.acceptors = {}, .port = addresses.front().port(), .meaning = {}};
    boost::system::error_code error;
    for (const tcp::endpoint& one : addresses) {
        tcp::acceptor acceptor(io);
        error = open(acceptor, {one.address(), listening.port}, addresses.size() > 1);
        if (error == boost::asio::error::address_in_use)
            return fail(errc::address_in_use, error.message());
        if (error) continue;
        listening.port = acceptor.local_endpoint(error).port();
        listening.acceptors.push_back(std::move(acceptor));
        listening.meaning += (listening.meaning.empty() ? "" : ", ") + one.address().to_string();
    }
    if (listening.acceptors.empty()) return fail(errc::cannot_listen, error.message());
    return listening;
}

}  // namespace

Result<BoundSockets> listen_at(boost::asio::io_context& io, const Endpoint& endpoint,
                               HostnameBinding own_name, const Names& names) {
    const tcp::endpoint any(tcp::v4(), endpoint.port);
    if (const auto address = endpoint.host.empty() ? any : as_address(endpoint)) {
        BoundSockets listening = TRY(open_all(io, {*address}));
        listening.meaning.clear();
        return listening;
    }
    const auto found = look_up(names.resolve, endpoint);
    if (!found) return fail(errc::cannot_listen, found.error().detail);
    const std::string first = found->front().address().to_string();
    if (own_name == HostnameBinding::everywhere &&
        is_own_name_on_loopback(endpoint.host, *found, names)) {
        BoundSockets listening = TRY(open_all(io, {any, {tcp::v6(), endpoint.port}}));
        listening.is_own_name_everywhere = true;
        listening.meaning = fmt::format(
            "all addresses, because this machine knows its own name only as the loopback address "
            "{}",
            first);
        return listening;
    }
    auto listening = open_all(io, *found);
    if (listening) return listening;
    return fail(listening.error().code, fmt::format("{}: {}", first, listening.error().detail));
}

tcp::socket move_to(boost::asio::io_context& io, tcp::socket socket) {
    boost::system::error_code error;
    tcp::socket moved(io);
    const tcp protocol = socket.local_endpoint(error).protocol();
    if (!error) static_cast<void>(moved.assign(protocol, socket.native_handle(), error));
    if (!error) socket.release(error);
    return moved;
}

}  // namespace holdfast::sockets
