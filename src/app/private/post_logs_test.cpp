// A node of the shared ledger that answers only for a few blocks at a time.
#include "app/private/post_logs.h"

#include <numeric>

#include <gtest/gtest.h>

#include "app/client/json_at.h"
#include "app/client/rpc_client.h"
#include "app/private/inbox.h"
#include "base/u256.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// The log of each block is its number.
Result<json::value> at_most_seven_blocks(std::string_view /*method*/, const json::array& params) {
    const uint64_t from = U256::parse(text_at(params.at(0), "/fromBlock")).value().low64();
    const uint64_t upto = U256::parse(text_at(params.at(0), "/toBlock")).value().low64();
    if (upto - from >= 7) return fail(errc::rpc_refused, "block range too large");
    json::array logs;
    for (uint64_t block = from; block <= upto; ++block) logs.emplace_back(block);
    return logs;
}

TEST(PostLogs, AShortenedSearchSkipsNoBlock) {
    const auto logs = PostLogs(at_most_seven_blocks, {}).find_all(3, 102, {}).value();
    std::vector<uint64_t> found, all(100);
    for (const json::value& log : logs) found.push_back(log.as_uint64());
    std::iota(all.begin(), all.end(), 3);
    EXPECT_EQ(found, all);
}

// Transaction 0 calls the inbox through a contract, very often. 1 is a post, 2 one that failed, and
// 3 a post to another inbox.
TEST(PostLogs, ABlockWithTooManyLogsIsReadByItsReceipts) {
    constexpr auto kind = sealing::PostKind::key;
    const Address inbox{{1}};
    const std::array to{Address{{2}}, inbox, inbox, Address{{3}}};
    const auto log_of = [&](size_t i) -> json::value {
        return json::object{{"address", to_hex0x(to.at(i).view())},
                            {"topics", json::array{to_hex0x(post_topic().view()),
                                                   to_hex0x(topic_of(kind).view())}}};
    };
    const auto node = [&](std::string_view method,
                          const json::array& params) -> Result<json::value> {
        if (method == "eth_getBlockByNumber") {
            const Bytes post{sealing::post_version, static_cast<uint8_t>(kind)};
            json::array all;
            for (size_t i = 0; i < to.size(); ++i)
                all.push_back(json::object{{"hash", std::to_string(i)},
                                           {"to", to_hex0x(to[i].view())},
                                           {"input", to_hex0x(post)}});
            return json::object{{"transactions", all}};
        }
        if (method == "eth_getLogs" || params.at(0) == "0")
            return fail(errc::rpc_refused, "the answer has more than 64 MiB");
        json::array logs;
        if (params.at(0) != "2") logs.push_back(log_of(params.at(0) == "1" ? 1 : 3));
        return json::object{{"logs", logs}};
    };
    using Logs = std::vector<json::value>;
    EXPECT_EQ(PostLogs(node, inbox).find_all(5, 5, {}).value(), Logs(1, log_of(1)));
    EXPECT_EQ(PostLogs(node, inbox).find_all(5, 5, sealing::PostKind::card).value(), Logs());
    EXPECT_EQ(PostLogs(node, {}).find_all(5, 5, kind).value(), (Logs{log_of(1), log_of(3)}));
}

}  // namespace
}  // namespace holdfast::app
