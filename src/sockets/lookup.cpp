// Asio's asynchronous resolver has one thread for all lookups, so a slow one would delay the rest.
#include "sockets/lookup.h"

#include <algorithm>
#include <system_error>
#include <thread>

#include <boost/asio/io_context.hpp>

namespace holdfast::sockets {

Result<Addresses> resolve_name(const Endpoint& endpoint) {
    boost::asio::io_context io;
    tcp::resolver resolver(io);
    boost::system::error_code error;
    Addresses found;
    for (const auto& entry : resolver.resolve(endpoint.host, std::to_string(endpoint.port),
                                              tcp::resolver::numeric_service, error))
        if (found.size() < addresses_max && std::ranges::count(found, entry.endpoint()) == 0)
            found.push_back(entry.endpoint());
    if (found.empty()) return fail(errc::unreachable, "name lookup: " + error.message());
    return found;
}

std::optional<tcp::endpoint> as_address(const Endpoint& endpoint) {
    boost::system::error_code is_name;
    const auto address = boost::asio::ip::make_address(endpoint.host, is_name);
    return is_name ? std::nullopt : std::optional(tcp::endpoint(address, endpoint.port));
}

void start_lookup(const Resolve& resolve, const Endpoint& endpoint,
                  const std::function<void(Result<Addresses>)>& on_result) {
    // Without a free thread or file, a later lookup may succeed.
    const auto lacking = [](const std::exception& error) {
        return fail(errc::unreachable, std::string("name lookup: ") + error.what());
    };
    try {
        std::thread([=] {
            Result<Addresses> found;
            try {
                found = resolve(endpoint);
            } catch (const std::runtime_error& error) {
                found = lacking(error);
            }
            on_result(std::move(found));
        }).detach();
    } catch (const std::system_error& error) {
        on_result(lacking(error));
    }
}

Error late_lookup() {
    return {.code = errc::unreachable, .detail = "name lookup: no answer in time"};
}

}  // namespace holdfast::sockets
