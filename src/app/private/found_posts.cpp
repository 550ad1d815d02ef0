// A node refuses a search in a deleted block that may have a post, and answers all others.
#include "app/private/found_posts.h"

#include <algorithm>

#include "app/client/json_at.h"
#include "app/private/inbox.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// Null: it is no post of this kind.
Result<std::optional<FoundPost>> post_in(const json::value& transaction, sealing::PostKind kind) {
    const auto sender = fixed_from_hex<Address>(text_at(transaction, "/from"));
    auto data = from_hex(text_at(transaction, "/input"));
    if (!sender || !data) return fail(errc::rpc_malformed, "the answer is no transaction");
    const auto to = fixed_from_hex<Address>(text_at(transaction, "/to"));
    if (!to) data = to_bytes(card_in(*data));
    if (sealing::kind_of(*data) != kind) return std::nullopt;
    return FoundPost{.post = {.block = {.number = quantity_at(transaction, "/blockNumber")},
                              .index = quantity_at(transaction, "/transactionIndex"),
                              .sender = *sender,
                              .nonce = quantity_at(transaction, "/nonce"),
                              .data = std::move(*data)},
                     .to = to};
}

}  // namespace

Result<uint64_t> fetch_final_block(RpcClient& shared) {
    return quantity_at(TRY(shared.call("eth_getBlockByNumber", {"finalized", false})), "/number");
}

// A bisection, because the node's oldest block does not tell: its archive may end before its store
// begins.
Result<KeptLogs> find_kept_logs(const CallNode& call_node, sealing::PostKind kind, uint64_t upto) {
    PostLogs search(call_node, std::nullopt);
    KeptLogs kept{.all = {}, .from = upto + 1};
    for (uint64_t low = 0, start = 0; low < kept.from; start = low + (kept.from - low) / 2) {
        const auto logs = search.find_all(start, kept.from - 1, kind);
        if (logs) {
            kept.all.insert(kept.all.begin(), logs->begin(), logs->end());
            kept.from = start;
        } else if (logs.error().is(RpcFailure::pruned_history)) {
            low = start + 1;
        } else {
            return std::unexpected(logs.error());
        }
    }
    return kept;
}

Result<FoundPosts> find_posts(RpcClient& shared, sealing::PostKind kind, uint64_t upto) {
    const uint64_t newest = TRY(fetch_final_block(shared));
    const auto logs = TRY(find_kept_logs(calls_of(shared), kind, std::min(upto, newest)));
    // A node that keeps few blocks may know no hashes of old transactions.
    std::vector<json::array> places;
    for (const json::value& log : logs.all)
        if (json::array next{text_at(log, "/blockNumber"), text_at(log, "/transactionIndex")};
            places.empty() || places.back() != next)
            places.push_back(std::move(next));
    const auto responses = TRY(shared.batch("eth_getTransactionByBlockNumberAndIndex", places));
    FoundPosts found{.all = {}, .from = logs.from};
    for (size_t i = 0; i < responses.size(); ++i) {
        // The node has deleted the block since it returned the log.
        if (responses[i] ? responses[i]->is_null()
                         : responses[i].error().is(RpcFailure::pruned_history)) {
            const U256 block = TRY(quantity_of(places[i].front()));
            found = {.all = {}, .from = block.low64() + 1};
            continue;
        }
        const json::value transaction = TRY(responses[i]);
        if (auto post = TRY(post_in(transaction, kind))) found.all.push_back(std::move(*post));
    }
    return found;
}

}  // namespace holdfast::app
