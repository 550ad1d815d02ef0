// The node of another network, by JSON-RPC. Requests are repeated while the node is busy or away,
// with increasing waits, and large batches are divided if the node refuses them.
#pragma once

#include <expected>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include <boost/json.hpp>

#include "base/bytes.h"
#include "base/mutex.h"
#include "base/result.h"
#include "base/time.h"
#include "base/u256.h"
#include "dev/fork/public_url.h"
#include "rpc_client/decode.h"
#include "rpc_client/errors.h"

namespace holdfast::dev::fork {

namespace errc {
inline constexpr Errc unreachable{"fork.unreachable"};        ///< no answer, after all retries
inline constexpr Errc cannot_connect{"fork.cannot_connect"};  ///< and a retry would not help
inline constexpr Errc refused{"fork.refused"};                ///< the answer is an error
inline constexpr Errc malformed{"fork.malformed"};            ///< the answer is invalid
inline constexpr Errc no_old_state{"fork.no_old_state"};      ///< the node has deleted this state
}  // namespace errc

/// The repair of a refusal by which a node of Holdfast reports that it lacks a block or its state.
inline constexpr std::string_view keep_old_states =
    "Set store.old_states = true in its config.toml, restart it, and fork a newer block";

struct HttpReply {
    long status = 0;
    std::string body;
    Duration retry_after{};  ///< the server's wish; zero: none
};
/// Sends the body of one request. The detail of an error is only the cause. Errors:
/// errc::unreachable, errc::cannot_connect.
using Post = std::function<Result<HttpReply>(const std::string& body)>;
/// Before the next try. `why` is for the user.
using Wait = std::function<void(Duration time, const std::string& why)>;

struct RetryRules {
    uint64_t retries = 5;
    Duration backoff = 1s;  ///< the first wait; each later one is up to twice as long
};
/// The longest wait, also if the server wishes for a longer one.
inline constexpr Duration wait_max = 60s;

struct RemoteCall {
    std::string method;
    boost::json::array params;
};

/// An error that the node returned.
struct RemoteError {
    Error error;       ///< names the node
    std::string json;  ///< as the node wrote it, for clients; empty: it is none of JSON-RPC
};
using RemoteResult = std::expected<boost::json::value, RemoteError>;

/// Thread-safe.
class RemoteNode {
  public:
    RemoteNode(const std::string& url, const RetryRules& rules, Post post, Wait wait);

    /// One for each call. Their own errors: errc::refused.
    using RemoteResults = std::vector<RemoteResult>;
    /// Asks in as few requests as the node allows. Errors: errc::unreachable, errc::refused,
    /// errc::malformed. All name the node.
    Result<RemoteResults> query(const std::vector<RemoteCall>& calls);
    RemoteResult query(std::string method, boost::json::array params);
    [[nodiscard]] const std::string& name() const { return url_.text(); }

  private:
    /// One request, without retries.
    struct AttemptResult {
        RemoteResults responses;
        std::string problem;  ///< empty: none
        Errc code = errc::refused;
        bool is_temporary = false;
        bool is_batch_refused = false;
        Duration retry_after{};
    };
    using Calls = std::span<const RemoteCall>;
    AttemptResult try_once(Calls calls);
    [[nodiscard]] AttemptResult read_reply(Calls calls, const HttpReply& reply) const;
    [[nodiscard]] RemoteError refusal(const rpc_client::CallError& error,
                                      const boost::json::value& response) const;
    [[nodiscard]] AttemptResult read_batch(Calls calls, const boost::json::array& items) const;
    /// No answers: the node refuses a batch of this size.
    Result<RemoteResults> query_batch(Calls calls);

    PublicUrl url_;
    RetryRules rules_;
    Post post_;
    Wait wait_;
    Mutex mutex_;
    size_t batch_max_ GUARDED_BY(mutex_) = 100;
};

/// Errors: errc::malformed, and that of the call.
template <class T>
Result<T> decode_remote(const RemoteResult& value) {
    if (!value) return std::unexpected(value.error().error);
    return rpc_client::decode<T>(*value, "the answer of the forked network's node",
                                 errc::malformed);
}
/// A hexadecimal number. Nodes return a slot as 32 bytes, and some return an empty one as "0x".
Result<U256> number_in(const RemoteResult& value);
std::string hex_number(uint64_t number);

struct HttpOptions {
    std::string url;
    std::vector<std::string> headers;  ///< "Name: value"
    Duration timeout = 45s;            ///< for one request
    /// Asked several times a second. Once it is true, requests and waits end. Null: never.
    std::function<bool()> is_stopping = {};
};
/// Sends requests through libcurl. The result is not thread-safe.
Post http_post(HttpOptions options);
/// Reports the reason on standard error, and sleeps unless the program stops.
Wait real_wait(std::function<bool()> is_stopping);

}  // namespace holdfast::dev::fork
