// Calls the ledger's contracts, and reads the receipts.
#include "app/client/contract_client.h"

#include "app/config/keys.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

json::array call_params(const Address& contract, const Bytes& call) {
    return {json::object{{"to", to_hex0x(contract.view())}, {"data", to_hex0x(call)}}, "latest"};
}

CallResult<Bytes> bytes_of(const RpcResponse& response, const std::string& url) {
    if (!response) return std::unexpected(response.error());
    const json::string* text = response->if_string();
    auto bytes = text == nullptr ? std::nullopt : from_hex(std::string_view(*text));
    if (!bytes) return fail(errc::rpc_malformed, url + ": the answer is not hexadecimal");
    return std::move(*bytes);
}

}  // namespace

CallResult<Bytes> query_contract(RpcClient& client, const Address& contract, const Bytes& call) {
    return bytes_of(client.call("eth_call", call_params(contract, call)), client.url());
}

Result<std::vector<Bytes>> query_contract(RpcClient& client, const Address& contract,
                                          const std::vector<Bytes>& calls) {
    std::vector<json::array> params;
    for (const Bytes& call : calls) params.push_back(call_params(contract, call));
    const auto responses = TRY(client.batch("eth_call", params));
    std::vector<Bytes> outputs;
    for (const auto& one : responses) outputs.push_back(TRY(bytes_of(one, client.url())));
    return outputs;
}

json::object Executed::to_json() const {
    return {{"transaction", to_hex0x(transaction.view())}, {"block", height()}};
}

std::vector<chain::Log> Executed::logs() const {
    std::vector<chain::Log> logs;
    for (const LogResponse& one : receipt.logs) logs.push_back(one.log);
    return logs;
}

Result<Executed> execute(RpcClient& client, const crypto::AccountKey& key,
                         const ContractSend& sending) {
    const auto make = [&]() -> Result<chain::Transaction> {
        auto made = prepare(client, account_of(key), sending.to, sending.value, sending.data);
        if (made && sending.check) TRY(sending.check(made->nonce));
        return made;
    };
    return executed_of(TRY(build_and_send(client, key, make, sending.wait_ms)));
}

Result<Executed> executed_of(Sent sent) {
    if (!sent.receipt.has_succeeded)
        return fail(errc::reverted, to_hex0x(sent.transaction.hash.view()));
    return Executed{.transaction = sent.transaction.hash, .receipt = std::move(sent.receipt)};
}

}  // namespace holdfast::app
