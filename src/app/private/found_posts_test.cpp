// A node that has deleted some of its blocks.
#include "app/private/found_posts.h"

#include <numeric>

#include <gtest/gtest.h>

#include "app/client/json_at.h"

namespace holdfast::app {
namespace {

/// The log of each block is its number. The blocks from `gap` up to before `kept` are deleted.
CallNode node_without(uint64_t gap, uint64_t kept) {
    return [=](std::string_view, const boost::json::array& params) -> Result<boost::json::value> {
        const auto block = [&](const char* name) {
            return U256::parse(text_at(params.at(0), name)).value().low64();
        };
        boost::json::array logs;
        for (uint64_t number = block("/fromBlock"); number <= block("/toBlock"); ++number) {
            if (number >= gap && number < kept)
                return fail(errc::rpc_refused, "pruned history unavailable");
            logs.emplace_back(number);
        }
        return logs;
    };
}

TEST(KeptLogs, AreAllAfterTheLastDeletedBlock) {
    constexpr uint64_t newest = 20;
    for (uint64_t kept = 0; kept <= newest + 1; ++kept)
        for (const uint64_t gap : {uint64_t{0}, kept / 2}) {
            const auto logs =
                find_kept_logs(node_without(gap, kept), sealing::PostKind::card, newest).value();
            std::vector<uint64_t> found, all(newest + 1 - kept);
            for (const auto& log : logs.all) found.push_back(log.as_uint64());
            std::iota(all.begin(), all.end(), kept);
            EXPECT_EQ(logs.from, kept);
            EXPECT_EQ(found, all);
        }
}

TEST(KeptLogs, HideNoOtherError) {
    const auto refuse = [](std::string_view, const boost::json::array&) {
        return Result<boost::json::value>(fail(errc::rpc_refused, "the account lacks a role"));
    };
    EXPECT_FALSE(find_kept_logs(refuse, sealing::PostKind::card, 20));
}

}  // namespace
}  // namespace holdfast::app
