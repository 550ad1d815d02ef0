// Nodes limit how many blocks or logs an answer has, each in its own way. A node also refuses a
// search in a deleted block that may have a post.
#include "app/private/found_posts.h"

#include <algorithm>

#include "app/client/rpc_client.h"
#include "app/private/inbox.h"

namespace holdfast::app {

namespace {

namespace json = boost::json;

/// A block with whole transactions.
struct BlockOfCalls {
    struct Call {
        Hash32 hash;
        std::optional<Address> to;
        Bytes input;
        void read(Fields& json) { json("hash", hash)("to", to)("input", input); }
    };
    std::vector<Call> calls;
    void read(Fields& json) { json("transactions", calls); }
};

struct LogsOfReceipt {
    std::vector<PostLog> all;
    void read(Fields& json) { json("logs", all); }
};

bool may_be_post(const BlockOfCalls::Call& call, const std::optional<Address>& inbox) {
    if (inbox) return call.to == inbox;
    return sealing::kind_of(call.to ? ByteView(call.input) : card_in(call.input)).has_value();
}

/// A contract can call an inbox so often that the logs of one block fit in no answer. Such calls
/// are no posts. Returns one log for each transaction that may be one.
CallResult<std::vector<PostLog>> logs_by_receipts(const CallNode& call_node, uint64_t number,
                                                  const std::optional<Address>& inbox,
                                                  const std::vector<Hash32>& topics) {
    const auto matches = [&](const PostLog& log) {
        return (!inbox || log.address == inbox) &&
               std::ranges::mismatch(topics, log.topics).in1 == topics.end();
    };
    const auto block = TRY(fetch_from<BlockOfCalls>(call_node, "eth_getBlockByNumber",
                                                    {U256(number).to_hex_quantity(), true}));
    std::vector<PostLog> found;
    for (const BlockOfCalls::Call& call : block.calls) {
        if (!may_be_post(call, inbox)) continue;
        auto receipt = fetch_from<LogsOfReceipt>(call_node, "eth_getTransactionReceipt",
                                                 {to_hex0x(call.hash.view())});
        // With so many logs, its receiver is no inbox.
        if (!inbox && !receipt && receipt.error().is(RpcFailure::range_too_large)) continue;
        const auto logs = TRY(std::move(receipt)).all;
        if (const auto log = std::ranges::find_if(logs, matches); log != logs.end())
            found.push_back(*log);
    }
    return found;
}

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

void PostLog::read(Fields& json) {
    json("address", address)("topics", topics).quantity("transactionIndex", index);
    json.quantity("blockNumber", block.number)("blockHash", block.hash);
    json.if_present("blockTimestamp", block.time_s, NumberForm::quantity);
}

CallResult<std::vector<PostLog>> PostLogs::find(uint64_t from, uint64_t& upto,
                                                std::optional<sealing::PostKind> kind) {
    std::vector<Hash32> topics{post_topic()};
    if (kind) topics.push_back(topic_of(*kind));
    json::array wanted;
    for (const Hash32& topic : topics) wanted.emplace_back(to_hex0x(topic.view()));
    json::object filter{{"topics", wanted}};
    if (inbox_) filter["address"] = to_hex0x(inbox_->view());
    while (true) {
        const uint64_t blocks = std::min(upto - from + 1, range_);
        filter["fromBlock"] = U256(from).to_hex_quantity();
        filter["toBlock"] = U256(from + blocks - 1).to_hex_quantity();
        auto logs = fetch_from<std::vector<PostLog>>(call_node_, "eth_getLogs", {filter});
        if (!logs && logs.error().is(RpcFailure::range_too_large)) {
            range_ = std::max<uint64_t>(blocks / 2, 1);
            if (blocks > 1) continue;
            logs = logs_by_receipts(call_node_, from, inbox_, topics);
        }
        // The blocks of a previous network have no posts, so the node need not have them.
        if (!logs && logs.error().is(RpcFailure::pruned_history)) {
            const auto ledger =
                fetch_from<ParametersResponse>(call_node_, "holdfast_parameters", {});
            if (ledger && from < ledger->founding_block) {
                if (upto < ledger->founding_block) return std::vector<PostLog>{};
                from = ledger->founding_block;
                continue;
            }
        }
        if (!logs) return logs;
        upto = from + blocks - 1;
        if (range_ < UINT64_MAX / 2) range_ *= 2;
        return logs;
    }
}

CallResult<std::vector<PostLog>> PostLogs::find_all(uint64_t from, uint64_t upto,
                                                    std::optional<sealing::PostKind> kind) {
    std::vector<PostLog> all;
    while (from <= upto) {
        uint64_t end = upto;
        for (PostLog& log : TRY(find(from, end, kind))) all.push_back(std::move(log));
        from = end + 1;
    }
    return all;
}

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
