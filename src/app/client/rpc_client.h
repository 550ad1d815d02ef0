// The client of commands: it adds passes, decoding and repairs to rpc_client/client.h.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include "api/wire/pass.h"
#include "app/client/responses.h"
#include "app/config/config.h"
#include "base/bytes.h"
#include "base/u256.h"
#include "rpc_client/client.h"

namespace holdfast::app {

namespace errc {
using namespace rpc_client::errc;
}
using rpc_client::CallError;
using rpc_client::CallResult;
using RpcFailure = rpc_client::Failure;
using RpcResponse = rpc_client::Response;

/// The node answers this only with a valid pass.
bool requires_pass(const CallError& refusal);
bool requires_pass(const Error&) = delete;  ///< it has lost the name

/// The answer to `method` as a `T`. See rpc_client/decode.h.
template <class T>
CallResult<T> decode_response(std::string_view method, const RpcResponse& response,
                              NumberForm form = NumberForm::plain) {
    if (!response) return std::unexpected(response.error());
    return TRY(
        decode<T>(*response, fmt::format("the answer to {}", method), errc::rpc_malformed, form));
}

class RpcClient {
  public:
    static constexpr uint64_t usual_timeout_ms = 10'000;
    /// `url`: see node_address.h. `reader`: the --key of a command, or empty. It is for `read_as`,
    /// and is read only if the node demands a pass, because that may need a passphrase or a PIN.
    explicit RpcClient(std::string_view url, uint64_t timeout_ms = usual_timeout_ms,
                       std::string reader = {})
        : client_(node_address(url), timeout_ms), reader_source_(std::move(reader)) {}

    RpcResponse call(std::string_view method, boost::json::array params = {});
    /// Use an optional `T` for a method that may answer null.
    template <class T>
    CallResult<T> fetch(std::string_view method, boost::json::array params = {}) {
        return decode_response<T>(method, call(method, std::move(params)));
    }
    /// Sends many calls in a few requests. Returns an answer for each, or one error for all.
    Result<std::vector<RpcResponse>> batch(std::string_view method,
                                           const std::vector<boost::json::array>& params);
    /// "host:port", for messages.
    [[nodiscard]] const std::string& url() const { return client_.address.endpoint; }
    /// The whole address with the pass, for other connections to this node.
    [[nodiscard]] std::string address() const { return client_.address.text(); }
    /// The token of an operator's listener; empty: none.
    void set_token(std::string token) { client_.address.pass = std::move(token); }
    /// If the node demands a pass and the address has none, `call` creates one with this key, and a
    /// new one when it expires.
    void read_as(const crypto::AccountKey& key) {
        if (client_.address.pass.empty()) reader_ = key;
    }
    /// While it lives, answers are no older than any that another client has got.
    /// [docs/develop/api.md, Consistency]
    class SureReads {
      public:
        explicit SureReads(RpcClient& client)
            : consistency_(client.client_.consistency),
              before_(std::exchange(consistency_, api::Consistency::linearizable)) {}
        ~SureReads() { consistency_ = before_; }
        SureReads(const SureReads&) = delete;
        SureReads& operator=(const SureReads&) = delete;

      private:
        api::Consistency& consistency_;
        api::Consistency before_;
    };
    /// Whether the node says that it is cut off or behind. Only one with api.safe_retries does.
    [[nodiscard]] bool is_outdated();
    /// The node names the ledger that the pass is for, and could use the pass there. So `call`
    /// signs no pass for this ledger.
    void sign_no_pass_for(const Hash32& ledger) { guarded_ = ledger; }

  private:
    rpc_client::Client client_;
    std::string reader_source_;
    std::optional<Hash32> guarded_;
    std::optional<crypto::AccountKey> reader_;  ///< unless the address had a pass
};

// Calls that several commands need. Numbers are hexadecimal, as in Ethereum's JSON.
Result<U256> fetch_quantity(RpcClient& client, std::string_view method,
                            boost::json::array params = {});
Result<uint64_t> fetch_number(RpcClient& client, std::string_view method,
                              boost::json::array params = {});
/// At the newest block.
Result<U256> fetch_balance(RpcClient& client, const Address& account);
/// The number of the account's transactions at `block`: "pending", "latest" or "finalized".
Result<uint64_t> fetch_nonce(RpcClient& client, const Address& account, std::string_view block);
/// The hash of the genesis, which approvals contain.
Result<Hash32> fetch_ledger_id(RpcClient& client);
/// A pass to read the node's ledger. It expires by this machine's clock.
Result<api::Pass> make_pass(RpcClient& client, const crypto::AccountKey& key,
                            std::chrono::seconds valid);
/// Null until the transaction is in a block.
Result<std::optional<ReceiptResponse>> fetch_receipt(RpcClient& client, const Hash32& hash);

// A call to a node, for code that does not care how the node is reached.

/// Errors: rpc.*.
using CallNode = std::function<RpcResponse(std::string_view method, boost::json::array params)>;

/// `client` has `call`, like RpcClient, and must outlive the result.
template <class Client>
CallNode calls_of(Client& client) {
    return [&client](std::string_view method, boost::json::array&& params) {
        return client.call(method, std::move(params));
    };
}

}  // namespace holdfast::app
