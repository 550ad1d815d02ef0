// Logs are read in pages, the newest first, so that deleted blocks only end the answer early.
#include "app/links/node_history.h"

#include <fmt/format.h>

#include "api/wire/rpc_error.h"
#include "app/links/link_arguments.h"
#include "ledger/contracts/links/links.h"
#include "node/shared/config.h"

namespace holdfast::app {
namespace {

using HistoryLogs = links::LedgerHistory::Logs;
using HistoryQuery = links::LedgerHistory::Query;

/// eth_getHeaderByNumber. Headers outlast the rest of their blocks.
struct HistoryHeader {
    Hash32 hash;
    uint64_t time_s = 0;
    void read(Fields& json) { json("hash", hash).quantity("timestamp", time_s); }
};

/// eth_capabilities.
struct KeptHistory {
    struct Range {
        uint64_t oldest = 0;
        void read(Fields& json) { json.quantity("oldestBlock", oldest); }
    };
    Range logs;
    void read(Fields& json) { json("logs", logs); }
};

std::string block_parameter(Height block) {
    return U256(block.value).to_hex_quantity();
}

bool is_deleted_block(const CallError& error) {
    return error.is(api::errc::pruned) || error.is(node::errc::not_archived) ||
           error.is(node::errc::out_of_reach);
}

Result<std::optional<HistoryHeader>> fetch_history_header(RpcClient& client, Height block) {
    const auto header = client.fetch<std::optional<HistoryHeader>>("eth_getHeaderByNumber",
                                                                   {block_parameter(block)});
    if (!header && is_deleted_block(header.error())) return std::nullopt;
    return TRY(header);
}

boost::json::array topic_choices(const std::vector<Hash32>& topics) {
    boost::json::array all;
    for (const Hash32& topic : topics) all.emplace_back(to_hex0x(topic.view()));
    return all;
}

Result<HistoryLogs> fetch_log_pages(RpcClient& client, const HistoryQuery& query, Height first,
                                    Height last) {
    constexpr uint64_t usual_page_blocks = 1'024, small_page_logs = 4'000;
    boost::json::array topics;
    topics.push_back(topic_choices(query.events));
    if (!query.subjects.empty()) topics.push_back(topic_choices(query.subjects));
    HistoryLogs found{.all = {}, .first = first};
    // The index of logs finds a few names in any number of blocks.
    uint64_t page_blocks = query.subjects.empty() ? usual_page_blocks : UINT64_MAX;
    bool is_founding_lowest = false;
    for (Height end = last.next(); end > found.first;) {
        const uint64_t count = std::min(page_blocks, end - found.first);
        const boost::json::object filter{{"address", to_hex0x(query.contract.view())},
                                         {"topics", topics},
                                         {"fromBlock", block_parameter(end - count)},
                                         {"toBlock", block_parameter(end.previous())}};
        auto page = client.fetch<std::vector<LogResponse>>("eth_getLogs", {filter});
        if (page) {
            for (LogResponse& one : *page) found.all.emplace_back(one.block, std::move(one.log));
            end = end - count;
            page_blocks = page->size() < small_page_logs ? 2 * count : count;
        } else if (is_deleted_block(page.error())) {
            const Height oldest(TRY(client.fetch<KeptHistory>("eth_capabilities")).logs.oldest);
            if (oldest <= end - count) return std::unexpected(page.error());
            // The blocks of a previous network have no bundles, so the node need not have them.
            const auto ledger = client.fetch<ParametersResponse>("holdfast_parameters");
            is_founding_lowest = ledger && oldest.value == ledger->founding_block;
            found.first = std::min(oldest, end);
        } else if (page.error().rpc_code == api::rpc_code::limit_exceeded && count > 1) {
            page_blocks = count / 2;
        } else {
            return std::unexpected(page.error());
        }
    }
    if (is_founding_lowest) found.first = first;
    return found;
}

}  // namespace

Result<Height> NodeHistory::newest() {
    if (node_.is_final_by_work())
        return Height(TRY(fetch_number(node_.client(), "eth_blockNumber")));
    TRY(node_.confirm_newest());
    const RpcClient::SureReads sure(node_.client());
    return Height(TRY(fetch_number(node_.client(), "eth_blockNumber")));
}

Result<uint64_t> NodeHistory::time_at(Height block) {
    auto header = TRY(fetch_history_header(node_.client(), block));
    if (!header && older_ != nullptr) header = TRY(fetch_history_header(older_->client(), block));
    return header ? header->time_s : 0;
}

Result<std::vector<U256>> NodeHistory::slots(std::span<const Hash32> keys, Height block) {
    std::vector<boost::json::array> params;
    for (const Hash32& key : keys)
        params.push_back({to_hex0x(ledger::links_address().view()), to_hex0x(key.view()),
                          block_parameter(block)});
    const auto responses = TRY(node_.client().batch("eth_getStorageAt", params));
    std::vector<U256> values;
    for (const auto& response : responses)
        values.push_back(TRY(decode_response<U256>("eth_getStorageAt", response)));
    return values;
}

Result<HistoryLogs> NodeHistory::logs(const Query& query, Height first, Height last) {
    auto found = TRY(fetch_log_pages(node_.client(), query, first, last));
    if (found.first == first || older_ == nullptr) return found;
    // A copy from before a restart can have blocks that the ledger has discarded.
    const Height end = found.first.previous();
    const auto own = TRY(fetch_history_header(node_.client(), end));
    const auto copy = TRY(fetch_history_header(older_->client(), end));
    if (!own || !copy || own->hash != copy->hash)
        return fail(errc::ledger_unchecked,
                    fmt::format("--old-blocks: {} and {} do not both show the same block {} of {}. "
                                "Name a node that has the blocks up to that one",
                                older_->client().url(), node_.client().url(), end, node_.name()));
    auto rest = TRY(fetch_log_pages(older_->client(), query, first, end));
    std::ranges::move(found.all, std::back_inserter(rest.all));
    return rest;
}

}  // namespace holdfast::app
