// A call that needs a pass is repeated once, with a new pass.
#include "app/client/rpc_client.h"

#include "api/wire/rpc_error.h"
#include "app/client/refusals.h"
#include "app/config/keys.h"
#include "node/shared/config.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

constexpr const char* genesis_hash = "holdfast_genesisHash";

/// The first release has no holdfast_genesisHash, so this is the hash in holdfast_genesis.
struct LedgerId {
    Hash32 hash;
    void read(Fields& json) { json("hash", hash); }
};

/// Creates a pass for the ledger that the node named.
Result<api::Pass> pass_for(const RpcResponse& named, const crypto::AccountKey& key,
                           std::chrono::seconds valid, const std::optional<Hash32>& guarded = {}) {
    const auto ledger = TRY(decode_response<Hash32>(genesis_hash, named));
    if (ledger == guarded)
        return fail(errc::rpc_malformed,
                    "the node asked for a pass to another ledger: none was created");
    const auto until = std::chrono::system_clock::now().time_since_epoch() + valid;
    return api::sign_pass(ledger, static_cast<uint64_t>(until / std::chrono::seconds(1)), key);
}

/// What the repair of a refused eth_call or eth_estimateGas depends on.
struct CallParties {
    std::optional<Address> from, to;
    void read(Fields& json) { json("from", from)("to", to); }
};

/// Only here, both the node's name for the error and the called address are known.
RpcResponse with_repair(rpc_client::Client& client, const json::array& params,
                        RpcResponse response) {
    if (response) return response;
    CallParties call;
    if (!params.empty()) call = decode<CallParties>(params[0], {}).value_or(call);
    // For older nodes. If one also refuses the sender where no contract runs, the words are its
    // own.
    if (const auto name = older_refusal_like(response.error()); name && call.from) {
        const RpcResponse plain =
            client.call({"eth_estimateGas", fmt::format(R"([{{"from":"{0}","to":"{0}"}}])",
                                                        to_hex0x(call.from->view()))});
        if (!plain && older_refusal_like(plain.error()) == name) response.error().name = name->name;
    }
    add_repair(response.error(), call.to);
    return response;
}

}  // namespace

bool requires_pass(const CallError& refusal) {
    return refusal.is(api::errc::pass_needed);
}

RpcResponse RpcClient::call(std::string_view method, json::array params) {
    // A node that receives a pass can use it elsewhere, so keep its lifetime short.
    constexpr std::chrono::hours longer_than_a_command{1};
    const json::array sent = std::move(params);
    const rpc_client::Request request{std::string(method), json::serialize(sent)};
    auto result = with_repair(client_, sent, client_.call(request));
    if (result || !requires_pass(result.error())) return result;
    if (!reader_ && !reader_source_.empty() && client_.address.pass.empty())
        reader_ = TRY(read_account_key(reader_source_));
    if (!reader_) return result;
    const auto pass =
        pass_for(client_.call({genesis_hash}), *reader_, longer_than_a_command, guarded_);
    if (!pass) return result;
    client_.address.pass = api::to_token(*pass);
    return with_repair(client_, sent, client_.call(request));
}

Result<std::vector<RpcResponse>> RpcClient::batch(std::string_view method,
                                                  const std::vector<json::array>& params) {
    std::vector<rpc_client::Request> requests;
    for (const auto& one : params) requests.push_back({std::string(method), json::serialize(one)});
    auto responses = client_.batch(requests);
    if (!responses)
        return std::unexpected(
            with_repair(client_, {}, std::unexpected(responses.error())).error());
    for (size_t i = 0; i < params.size(); ++i)
        (*responses)[i] = with_repair(client_, params[i], std::move((*responses)[i]));
    return std::move(*responses);
}

bool RpcClient::is_outdated() {
    const api::Consistency before = std::exchange(client_.consistency, api::Consistency::usual);
    const RpcResponse number = call("eth_blockNumber");
    client_.consistency = before;
    return !number && number.error().is(node::errc::no_leader);
}

Result<U256> fetch_quantity(RpcClient& client, std::string_view method, json::array params) {
    return client.fetch<U256>(method, std::move(params));
}

Result<uint64_t> fetch_number(RpcClient& client, std::string_view method, json::array params) {
    return decode_response<uint64_t>(method, client.call(method, std::move(params)),
                                     NumberForm::quantity);
}

Result<U256> fetch_balance(RpcClient& client, const Address& account) {
    return fetch_quantity(client, "eth_getBalance", {to_hex0x(account.view()), "latest"});
}

Result<uint64_t> fetch_nonce(RpcClient& client, const Address& account, std::string_view block) {
    return fetch_number(client, "eth_getTransactionCount", {to_hex0x(account.view()), block});
}

Result<Hash32> fetch_ledger_id(RpcClient& client) {
    return TRY(client.fetch<LedgerId>("holdfast_genesis")).hash;
}

Result<api::Pass> make_pass(RpcClient& client, const crypto::AccountKey& key,
                            std::chrono::seconds valid) {
    return pass_for(client.call(genesis_hash), key, valid);
}

Result<std::optional<ReceiptResponse>> fetch_receipt(RpcClient& client, const Hash32& hash) {
    return client.fetch<std::optional<ReceiptResponse>>("eth_getTransactionReceipt",
                                                        {to_hex0x(hash.view())});
}

}  // namespace holdfast::app
