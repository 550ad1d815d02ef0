// Calls the ledger's contracts, and reads the receipts.
#include "app/client/contract_client.h"

#include "app/config/keys.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

json::array call_params(const Address& contract, const Bytes& call) {
    return {json::object{{"to", to_hex0x(contract.view())}, {"data", to_hex0x(call)}}, "latest"};
}

}  // namespace

CallResult<Bytes> query_contract(RpcClient& client, const Address& contract, const Bytes& call) {
    return client.fetch<Bytes>("eth_call", call_params(contract, call));
}

Result<std::vector<Bytes>> query_contract(RpcClient& client, const Address& contract,
                                          const std::vector<Bytes>& calls) {
    std::vector<json::array> params;
    for (const Bytes& call : calls) params.push_back(call_params(contract, call));
    const auto responses = TRY(client.batch("eth_call", params));
    std::vector<Bytes> outputs;
    for (const auto& one : responses)
        outputs.push_back(TRY(decode_response<Bytes>("eth_call", one)));
    return outputs;
}

CallResult<std::vector<LogResponse>> fetch_link_logs(RpcClient& client,
                                                     const std::vector<Hash32>& topics,
                                                     std::optional<Height> from,
                                                     std::optional<Height> upto) {
    json::array wanted;
    for (const Hash32& topic : topics) wanted.emplace_back(to_hex0x(topic.view()));
    json::object filter{{"address", to_hex0x(ledger::links_address().view())},
                        {"topics", std::move(wanted)},
                        {"fromBlock", from ? U256(from->value).to_hex_quantity() : "earliest"}};
    if (upto) filter["toBlock"] = U256(upto->value).to_hex_quantity();
    return client.fetch<std::vector<LogResponse>>("eth_getLogs", {filter});
}

json::object Executed::to_json() const {
    json::object result{{"transaction", nullptr}, {"block", height()}};
    if (transaction != Hash32{}) result["transaction"] = to_hex0x(transaction.view());
    add_reference(result);
    return result;
}

void Executed::add_reference(json::object& result) const {
    if (reference.empty()) return;
    result["reference"] = reference;
    result["repeated"] = is_repeat;
}

std::string Executed::transaction_text() const {
    return transaction == Hash32{} ? "(deleted by this node)" : to_hex0x(transaction.view());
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
