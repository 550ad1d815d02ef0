// A small JSON-RPC client over HTTP, for the commands that ask a running node. It blocks, and is
// for one thread.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/json.hpp>

#include "api/wire/pass.h"
#include "app/config/node_address.h"
#include "base/bytes.h"
#include "base/result.h"
#include "base/u256.h"

namespace holdfast::app {

class HttpsCaller;

namespace errc {
inline constexpr Errc rpc_unreachable{"rpc.unreachable"};  ///< no connection, or it broke
inline constexpr Errc rpc_refused{"rpc.refused"};          ///< the node's answer is an error
inline constexpr Errc rpc_malformed{"rpc.malformed"};      ///< the answer is invalid
}  // namespace errc

/// The node does not know the method: it is older, or offers the method at another listener.
bool is_unknown_method(const Error& error);

class RpcClient {
  public:
    /// `url`: see node_address.h.
    explicit RpcClient(std::string_view url, uint64_t timeout_ms = 10'000);
    ~RpcClient();
    RpcClient(const RpcClient&) = delete;
    RpcClient& operator=(const RpcClient&) = delete;

    Result<boost::json::value> call(std::string_view method, boost::json::array params = {});
    /// Sends many calls in a few requests. Returns an answer for each, or one error for all.
    Result<std::vector<Result<boost::json::value>>> batch(
        std::string_view method, const std::vector<boost::json::array>& params);
    /// "host:port", for messages.
    [[nodiscard]] const std::string& url() const { return place_.endpoint; }
    /// The whole address with the pass, for other connections to this node.
    [[nodiscard]] std::string address() const { return place_.text(); }
    /// The token of an operator's listener; empty: none.
    void set_token(std::string token) { place_.pass = std::move(token); }
    /// If the node demands a pass and the address has none, `call` creates one with this key, and a
    /// new one when it expires.
    void read_as(const crypto::AccountKey& key) {
        if (place_.pass.empty()) reader_ = key;
    }
    /// Answers are no older than any that another client has got. [docs/api.md, Consistency]
    void read_surely(bool on) { surely_ = on; }
    /// The node names the ledger that the pass is for, and could use the pass there. So `call`
    /// signs no pass for this ledger.
    void sign_no_pass_for(const Hash32& ledger) { guarded_ = ledger; }

  private:
    /// Half of what a node accepts by default.
    static constexpr size_t batch_max = 500;
    struct Connection;
    Result<boost::json::value> ask(const std::string& body);
    Result<boost::json::value> post(const std::string& body);
    Result<std::string> exchange(const std::string& body);
    Status connect();

    NodeAddress place_;
    std::optional<Hash32> guarded_;
    std::optional<crypto::AccountKey> reader_;  ///< unless the address had a pass
    uint64_t timeout_ms_;
    bool surely_ = false;
    uint64_t next_id_ = 1;
    std::unique_ptr<Connection> connection_;
    std::shared_ptr<const HttpsCaller> https_;  ///< null: not needed so far
};

// Calls that several commands need. Numbers are hexadecimal, as in Ethereum's JSON.
Result<U256> quantity_of(const boost::json::value& value);
Result<U256> ask_quantity(RpcClient& client, std::string_view method,
                          boost::json::array params = {});
Result<uint64_t> ask_number(RpcClient& client, std::string_view method,
                            boost::json::array params = {});
/// A pass to read the node's ledger. It expires by this machine's clock.
Result<api::Pass> make_pass(RpcClient& client, const crypto::AccountKey& key,
                            std::chrono::seconds valid);
/// Null until the transaction is in a block.
Result<std::optional<boost::json::object>> ask_receipt(RpcClient& client, const Hash32& hash);

}  // namespace holdfast::app
