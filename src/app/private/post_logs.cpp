// Nodes limit how many blocks or logs an answer has, each in its own way and with its own words.
#include "app/private/post_logs.h"

#include <algorithm>

#include "app/client/json_at.h"
#include "app/client/rpc_client.h"
#include "app/private/inbox.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

bool may_be_post(const json::value& transaction, const std::optional<Address>& inbox) {
    const auto to = fixed_from_hex<Address>(text_at(transaction, "/to"));
    if (inbox) return to == inbox;
    const Bytes data = from_hex(text_at(transaction, "/input")).value_or(Bytes{});
    return sealing::kind_of(to ? ByteView(data) : card_in(data)).has_value();
}

/// A contract can call an inbox so often that the logs of one block fit in no answer. Such calls
/// are no posts. Returns one log for each transaction that may be one.
CallResult<json::value> logs_by_receipts(const CallNode& call_node, uint64_t number,
                                         const std::optional<Address>& inbox,
                                         const json::array& topics) {
    const auto matches = [&](const json::value& log) {
        return (!inbox || fixed_from_hex<Address>(text_at(log, "/address")) == inbox) &&
               std::ranges::mismatch(topics, list_at(log, "/topics")).in1 == topics.end();
    };
    const auto missing =
        fail(errc::rpc_malformed, "the node lacks a block with many logs, or a receipt of it");
    const json::value block =
        TRY(call_node("eth_getBlockByNumber", {U256(number).to_hex_quantity(), true}));
    if (!block.is_object()) return missing;
    json::array found;
    for (const json::value& transaction : list_at(block, "/transactions")) {
        if (!may_be_post(transaction, inbox)) continue;
        auto response = call_node("eth_getTransactionReceipt", {text_at(transaction, "/hash")});
        // With so many logs, its receiver is no inbox.
        if (!inbox && !response && response.error().is(RpcFailure::range_too_large)) continue;
        const json::value receipt = TRY(std::move(response));
        if (!receipt.is_object()) return missing;
        const json::array& logs = list_at(receipt, "/logs");
        if (const auto* log = std::ranges::find_if(logs, matches); log != logs.end())
            found.push_back(*log);
    }
    return found;
}

}  // namespace

CallResult<std::vector<json::value>> PostLogs::find(uint64_t from, uint64_t& upto,
                                                    std::optional<sealing::PostKind> kind) {
    json::array topics{to_hex0x(post_topic().view())};
    if (kind) topics.emplace_back(to_hex0x(topic_of(*kind).view()));
    json::object filter{{"topics", topics}, {"fromBlock", U256(from).to_hex_quantity()}};
    if (inbox_) filter["address"] = to_hex0x(inbox_->view());
    while (true) {
        const uint64_t blocks = std::min(upto - from + 1, range_);
        filter["toBlock"] = U256(from + blocks - 1).to_hex_quantity();
        auto response = call_node_("eth_getLogs", {filter});
        if (!response && response.error().is(RpcFailure::range_too_large)) {
            range_ = std::max<uint64_t>(blocks / 2, 1);
            if (blocks > 1) continue;
            response = logs_by_receipts(call_node_, from, inbox_, topics);
        }
        const json::value logs = TRY(std::move(response));
        if (!logs.is_array()) return fail(errc::rpc_malformed, "the answer is no list of logs");
        upto = from + blocks - 1;
        if (range_ < UINT64_MAX / 2) range_ *= 2;
        return std::vector<json::value>(logs.get_array().begin(), logs.get_array().end());
    }
}

CallResult<std::vector<json::value>> PostLogs::find_all(uint64_t from, uint64_t upto,
                                                        std::optional<sealing::PostKind> kind) {
    std::vector<json::value> all;
    while (from <= upto) {
        uint64_t end = upto;
        for (json::value& log : TRY(find(from, end, kind))) all.push_back(std::move(log));
        from = end + 1;
    }
    return all;
}

}  // namespace holdfast::app
