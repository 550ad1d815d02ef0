// Pages of logs and of block hashes.
#include "api/service/pages.h"

#include "api/service/log_locator.h"
#include "api/service/log_query.h"
#include "api/service/service.h"
#include "api/wire/json.h"
#include "ledger/state/meta.h"

namespace holdfast::api {

namespace {

/// Of a log in JSON: without topics and data, and of each topic.
constexpr size_t log_text_bytes = 400, topic_text_bytes = 69;

/// The page of the blocks in [from, end).
Result<BlockPage> finish_page(const ledger::LedgerView& reader, JsonOut& out, Height from,
                              Height end) {
    if (end == from) return block_is_missing(from);
    const auto hash = reader.block_hash(end.previous());
    if (!hash) return block_is_missing(end.previous());
    do_without_missing_block(reader);
    return BlockPage{.items = out.end_array().take(), .last = end.previous(), .last_hash = *hash};
}

class LogPager {
  public:
    LogPager(Service& service, const ledger::LedgerView& reader, const LogFilter& filter,
             const BloomQuery& query, JsonOut& out)
        : service_(service), reader_(reader), filter_(filter), query_(query), out_(out) {}

    /// Returns the first block that the page does not cover.
    Height fill(Height from, Height to);

  private:
    /// False: the page ends before this block.
    bool add(Height height);
    bool add(const ledger::Executed& executed);

    Service& service_;
    const ledger::LedgerView& reader_;
    const LogFilter& filter_;
    const BloomQuery& query_;
    JsonOut& out_;
    size_t blocks_ = 0, searched_bytes_ = 0, found_ = 0;
};

Height LogPager::fill(Height from, Height to) {
    const LogLocator* places = service_.config().log_locator;
    for (Height height = from; height <= to;) {
        LogLocator::Found next{.upto = height, .blocks = {height}};
        if (places != nullptr) next = places->find(filter_, height).value_or(std::move(next));
        for (const Height block : next.blocks)
            if (block <= to && !add(block)) return block;
        height = next.upto.next();
    }
    return to.next();
}

// Older blocks bypass the cache, since a client that follows the ledger reads each only once.
bool LogPager::add(Height height) {
    if (++blocks_ > page_blocks_max || searched_bytes_ > page_searched_bytes_max) return false;
    // The cache learns of a rollback later than the store.
    const BlockPtr recent = service_.blocks().recent(height);
    if (recent != nullptr && recent->block.hash == reader_.block_hash(height))
        return !query_.may_match(recent->block.header.logs_bloom) || add(*recent);
    const auto header = reader_.header(height);
    if (!header) return false;
    if (!query_.may_match(header->logs_bloom)) return true;
    auto block = reader_.block(height);
    auto receipts = reader_.receipts(height);
    if (!block || !receipts) return false;
    ledger::Executed stored;
    stored.block = std::move(*block);
    stored.receipts = std::move(*receipts);
    return add(stored);
}

bool LogPager::add(const ledger::Executed& executed) {
    for (const auto& transaction : executed.block.transactions)
        searched_bytes_ += transaction->raw.size();
    size_t matching_bytes = 0;
    for (const chain::Receipt& receipt : executed.receipts) {
        for (const chain::Log& log : receipt.logs) {
            const size_t bytes =
                log_text_bytes + log.topics.size() * topic_text_bytes + 2 * log.data.size();
            searched_bytes_ += bytes;
            if (filter_.matches(log)) matching_bytes += bytes;
        }
    }
    if (matching_bytes == 0) return true;
    if (found_ > 0 && out_.size() + matching_bytes > page_bytes_max) return false;
    found_ += write_matching(out_, executed, filter_);
    return true;
}

}  // namespace

Work work_for_page(Height from, Height to) {
    constexpr uint64_t near_blocks_max = 64;
    return from < to && to - from > near_blocks_max ? Work::long_read : Work::read;
}

std::unexpected<Error> block_is_missing(Height height) {
    return fail(
        errc::pruned,
        fmt::format("this node does not have block {}; ask one that keeps more blocks", height));
}

Result<BlockPage> page_of_logs(Service& service, const ledger::LedgerView& reader,
                               const LogFilter& filter, const BloomQuery& blooms, Height from,
                               Height to) {
    // The earlier logs of a forked development network belong to the other network.
    const Height first_own =
        ledger::is_forked(reader.view()) ? reader.lowest_block().next() : Height{};
    JsonOut out;
    out.array();
    const Height end =
        LogPager(service, reader, filter, blooms, out).fill(std::max(from, first_own), to);
    return finish_page(reader, out, from, end);
}

Result<BlockPage> page_of_hashes(const ledger::LedgerView& reader, Height from, Height to) {
    JsonOut out;
    out.array();
    Height end = from;
    for (; end <= to && end - from < page_hashes_max; ++end) {
        const auto hash = reader.block_hash(end);
        if (!hash) break;
        out.data(*hash);
    }
    return finish_page(reader, out, from, end);
}

}  // namespace holdfast::api
