// Gives the errors of the HTTP client the names that forks use.
#include "dev/fork/http_post.h"

#include <memory>
#include <thread>

#include <fmt/format.h>

#include "base/shown_text.h"
#include "storage/http_client.h"

namespace holdfast::dev::fork {

Post http_post(HttpOptions options) {
    constexpr size_t reply_bytes_max = size_t{256} << 20;
    const auto client = std::make_shared<storage::HttpClient>(
        storage::HttpSettings{.response_bytes_max = reply_bytes_max,
                              .timeout = options.timeout,
                              .is_for_node = true,
                              .is_stopping = options.is_stopping});
    options.headers.insert(options.headers.begin(), "Content-Type: application/json");
    return [client, options](const std::string& body) -> Result<HttpReply> {
        const auto response =
            client->send_request("POST", options.url, options.headers, view_of(body));
        if (!response)
            return fail(response.error().code == storage::errc::http_no_response
                            ? errc::unreachable
                            : errc::cannot_connect,
                        response.error().detail);
        return HttpReply{.status = response->status,
                         .body = std::string(text_of(response->body)),
                         .retry_after = std::min(response->retry_after, wait_max)};
    };
}

Wait real_wait(std::function<bool()> is_stopping) {
    return [is_stopping = std::move(is_stopping)](Duration whole, const std::string& why) {
        constexpr Duration step = 100ms;
        if (is_stopping && is_stopping()) return;
        fmt::print(stderr, "{}. Next try in {:.1f} s.\n", shown_line(why),
                   std::chrono::duration<double>(whole).count());
        for (Duration left = whole; left > Duration{} && !(is_stopping && is_stopping());
             left -= step)
            std::this_thread::sleep_for(std::min(left, step));
    };
}

}  // namespace holdfast::dev::fork
