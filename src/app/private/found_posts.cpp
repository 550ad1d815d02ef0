// A node refuses a search in a deleted block that may have a post, and answers all others.
#include "app/private/found_posts.h"

#include <algorithm>

#include "app/private/inbox.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// Null: it is no post of this kind.
std::optional<FoundPost> post_in(const PostLog& log, PostTransaction sent, sealing::PostKind kind) {
    Bytes data = sent.to ? std::move(sent.input) : to_bytes(card_in(sent.input));
    if (sealing::kind_of(data) != kind) return std::nullopt;
    return FoundPost{.post = {.block = log.block,
                              .index = log.index,
                              .sender = sent.sender,
                              .nonce = sent.nonce,
                              .data = std::move(data)},
                     .to = sent.to};
}

}  // namespace

Result<uint64_t> fetch_final_block(RpcClient& shared) {
    return TRY(shared.fetch<BlockResponse>("eth_getBlockByNumber", {"finalized", false}))
        .number.value;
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
    auto logs = TRY(find_kept_logs(calls_of(shared), kind, std::min(upto, newest)));
    logs.all.erase(std::ranges::unique(logs.all, {}, &PostLog::place).begin(), logs.all.end());
    // A node that keeps few blocks may know no hashes of old transactions.
    constexpr std::string_view method = "eth_getTransactionByBlockNumberAndIndex";
    std::vector<json::array> places;
    for (const PostLog& log : logs.all)
        places.push_back(
            {U256(log.block.number).to_hex_quantity(), U256(log.index).to_hex_quantity()});
    const auto responses = TRY(shared.batch(method, places));
    FoundPosts found{.all = {}, .from = logs.from};
    for (size_t i = 0; i < responses.size(); ++i) {
        auto sent = decode_response<std::optional<PostTransaction>>(method, responses[i]);
        if (!sent && !sent.error().is(RpcFailure::pruned_history))
            return std::unexpected(sent.error());
        if (!sent || !*sent)  // the node has deleted the block since it returned the log
            found = {.all = {}, .from = logs.all[i].block.number + 1};
        else if (auto post = post_in(logs.all[i], std::move(**sent), kind))
            found.all.push_back(std::move(*post));
    }
    return found;
}

}  // namespace holdfast::app
