// Nodes limit how many blocks or logs an answer has, each in its own way and with its own words.
#include "private/service/post_logs.h"

#include <algorithm>

#include "app/client/rpc_client.h"
#include "private/service/inbox.h"

namespace holdfast::app {

namespace json = boost::json;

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
        if (!response && response.error().is(RpcFailure::range_too_large) && blocks > 1) {
            range_ = blocks / 2;
            continue;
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
