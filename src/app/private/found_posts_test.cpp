// Nodes of the shared ledger that limit their answers, have deleted blocks, or answer wrongly.

#include "app/private/found_posts.h"

#include <numeric>

#include <gtest/gtest.h>

#include "app/client/rpc_client.h"
#include "app/private/inbox.h"
#include "base/u256.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

json::object log_in(uint64_t block, uint64_t index = 0, const Address& inbox = {}) {
    return {{"address", to_hex0x(inbox.view())},
            {"topics", json::array{to_hex0x(post_topic().view()),
                                   to_hex0x(topic_of(sealing::PostKind::key).view())}},
            {"blockNumber", U256(block).to_hex_quantity()},
            {"blockHash", to_hex0x(Hash32{}.view())},
            {"transactionIndex", U256(index).to_hex_quantity()}};
}

struct SearchedRange {
    uint64_t from = 0, upto = 0;
    void read(Fields& fields) { fields.quantity("fromBlock", from).quantity("toBlock", upto); }
};

/// Each block has one log. `refusal` returns the node's message for a range, or null to answer.
CallNode node_with_logs(const std::function<const char*(SearchedRange)>& refusal) {
    return [=](std::string_view method, const json::array& params) -> Result<json::value> {
        if (method != "eth_getLogs") return fail(errc::rpc_refused, "no such method");
        const auto range = decode<SearchedRange>(params.at(0), "the filter").value();
        if (const char* message = refusal(range)) return fail(errc::rpc_refused, message);
        json::array logs;
        for (uint64_t block = range.from; block <= range.upto; ++block)
            logs.emplace_back(log_in(block));
        return logs;
    };
}

void expect_blocks(const std::vector<PostLog>& logs, uint64_t from, uint64_t upto) {
    std::vector<uint64_t> found, all(upto + 1 - from);
    for (const PostLog& log : logs) found.push_back(log.block.number);
    std::iota(all.begin(), all.end(), from);
    EXPECT_EQ(found, all);
}

TEST(PostLogs, AShortenedSearchSkipsNoBlock) {
    const CallNode node = node_with_logs([](SearchedRange range) {
        return range.upto - range.from >= 7 ? "block range too large" : nullptr;
    });
    expect_blocks(PostLogs(node, {}).find_all(3, 102, {}).value(), 3, 102);
}

// With a place of zero, the post would be skipped as one that was read before.
TEST(PostLogs, ALogWithoutItsPlaceIsMalformed) {
    for (const char* field : {"blockNumber", "blockHash", "transactionIndex"}) {
        const auto node = [field](std::string_view, const json::array&) -> Result<json::value> {
            json::object log = log_in(5);
            log.erase(field);
            return json::array{log};
        };
        EXPECT_EQ(PostLogs(node, {}).find_all(5, 5, {}).error().code, errc::rpc_malformed) << field;
    }
}

// Transaction 0 calls the inbox through a contract, very often. 1 is a post, 2 one that failed, and
// 3 a post to another inbox.
TEST(PostLogs, ABlockWithTooManyLogsIsReadByItsReceipts) {
    constexpr auto kind = sealing::PostKind::key;
    const Address inbox{{1}};
    const std::array to{Address{{2}}, inbox, inbox, Address{{3}}};
    const auto hash_of = [](size_t i) { return to_hex0x(U256(i).to_big_endian()); };
    const auto node = [&](std::string_view method,
                          const json::array& params) -> Result<json::value> {
        if (method == "eth_getBlockByNumber") {
            const Bytes post{sealing::post_version, static_cast<uint8_t>(kind)};
            json::array all;
            for (size_t i = 0; i < to.size(); ++i)
                all.push_back(json::object{{"hash", hash_of(i)},
                                           {"to", to_hex0x(to[i].view())},
                                           {"input", to_hex0x(post)}});
            return json::object{{"transactions", all}};
        }
        if (method == "eth_getLogs" || params.at(0).as_string() == hash_of(0))
            return fail(errc::rpc_refused, "the answer has more than 64 MiB");
        json::array logs;
        for (const size_t i : {size_t{1}, size_t{3}})
            if (params.at(0).as_string() == hash_of(i)) logs.emplace_back(log_in(5, i, to.at(i)));
        return json::object{{"logs", logs}};
    };
    using Indices = std::vector<uint64_t>;
    const auto found = [&](std::optional<Address> in, std::optional<sealing::PostKind> of) {
        const auto logs = PostLogs(node, in).find_all(5, 5, of).value();
        Indices indices;
        for (const PostLog& log : logs) indices.push_back(log.index);
        return indices;
    };
    EXPECT_EQ(found(inbox, {}), Indices{1});
    EXPECT_EQ(found(inbox, sealing::PostKind::card), Indices());
    EXPECT_EQ(found({}, kind), (Indices{1, 3}));
}

TEST(KeptLogs, AreAllAfterTheLastDeletedBlock) {
    constexpr uint64_t newest = 20;
    for (uint64_t kept = 0; kept <= newest + 1; ++kept)
        for (const uint64_t gap : {uint64_t{0}, kept / 2}) {
            // The blocks from `gap` up to before `kept` are deleted.
            const CallNode node = node_with_logs([=](SearchedRange range) {
                const bool is_deleted = range.upto >= gap && range.from < kept;
                return is_deleted ? "pruned history unavailable" : nullptr;
            });
            const auto logs = find_kept_logs(node, sealing::PostKind::card, newest).value();
            EXPECT_EQ(logs.from, kept);
            expect_blocks(logs.all, kept, newest);
        }
}

TEST(KeptLogs, HideNoOtherError) {
    const CallNode node = node_with_logs([](SearchedRange) { return "the account lacks a role"; });
    EXPECT_FALSE(find_kept_logs(node, sealing::PostKind::card, 20));
}

}  // namespace
}  // namespace holdfast::app
