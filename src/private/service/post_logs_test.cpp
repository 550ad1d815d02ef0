// A node of the shared ledger that answers only for a few blocks at a time.
#include "private/service/post_logs.h"

#include <numeric>

#include <gtest/gtest.h>

#include "app/client/json_at.h"
#include "app/client/rpc_client.h"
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

}  // namespace
}  // namespace holdfast::app
