// Finds logs, and decides by a bloom whether a block can have any.
#include "api/service/log_query.h"

#include <algorithm>
#include <numeric>

#include "api/service/log_locator.h"
#include "api/service/service.h"
#include "api/wire/eth_values.h"

namespace holdfast::api {

size_t write_matching(JsonOut& out, const ledger::Executed& executed, const LogFilter& filter) {
    size_t found = 0;
    size_t log_index = 0;
    for (size_t i = 0; i < executed.receipts.size(); ++i) {
        for (const chain::Log& log : executed.receipts[i].logs) {
            if (filter.matches(log)) {
                write_log(out, log, executed.block, i, log_index);
                ++found;
            }
            ++log_index;
        }
    }
    return found;
}

namespace {

// Indexers recognize these texts, and ask for that range or for half of theirs. [graph-node
// ethereum_adapter.rs, @ponder/utils getLogsRetryHelper] So does release 0.3.0, but only in an
// error without a name, so this one must not get any.
std::unexpected<RpcError> suggest_smaller_range(std::string_view why, const BlockRange& fitting) {
    return rpc_fail(rpc_code::limit_exceeded,
                    fmt::format("{}. Try with this block range [0x{:x}, 0x{:x}]", why,
                                fitting.from.value, fitting.to.value));
}

/// Collects matching logs.
class LogSearch {
  public:
    LogSearch(BlockCache& blocks, const ledger::LedgerView& reader, const LogFilter& filter,
              Height from)
        : blocks_(blocks), reader_(reader), filter_(filter), query_(filter), from_(from) {
        out_.array();
    }
    /// Returns why the search failed; null: no error so far.
    std::optional<RpcError> look_at(Height height);
    std::optional<RpcError> look_at(const ledger::Executed& executed);
    std::string take() { return out_.end_array().take(); }

  private:
    BlockCache& blocks_;
    const ledger::LedgerView& reader_;
    const LogFilter& filter_;
    BloomQuery query_;
    Height from_;
    JsonOut out_;
};

std::optional<RpcError> LogSearch::look_at(Height height) {
    const auto header = reader_.header(height);
    if (!header) return history_pruned().error();
    if (!query_.may_match(header->logs_bloom)) return std::nullopt;
    const BlockPtr block = blocks_.load(reader_, height);
    // There may be logs, but the block was pruned: an empty result could be wrong.
    if (block == nullptr) return history_pruned().error();
    return look_at(*block);
}

std::optional<RpcError> LogSearch::look_at(const ledger::Executed& executed) {
    if (!query_.may_match(executed.block.header.logs_bloom)) return std::nullopt;
    write_matching(out_, executed, filter_);
    const Height height = executed.block.header.number;
    // A client cannot ask for less than a block.
    if (out_.size() < logs_bytes_max || height == from_) return std::nullopt;
    // FireFly asks for fewer blocks only after the second sentence. [firefly-evmconnect config.go]
    return suggest_smaller_range(
               fmt::format(
                   "query returned more than {} MiB. Response size is larger than the limit",
                   logs_bytes_max >> 20),
               {from_, height.previous()})
        .error();
}

}  // namespace

std::unexpected<RpcError> range_too_large(std::string_view why, const BlockRange& fitting) {
    return suggest_smaller_range(fmt::format("block range too large: {}", why), fitting);
}

RpcResult find_logs_between(Service& service, const ledger::LedgerView& reader,
                            const LogFilter& filter, Height from, Height to) {
    const LogLocator* places = service.config().log_locator;
    const bool is_any =
        filter.addresses.empty() &&
        std::ranges::all_of(filter.topics, [](const auto& it) { return it.empty(); });
    // Most indexes have no answer for it.
    if (is_any && places != nullptr && !places->find(filter, from)) places = nullptr;
    const uint64_t unknown = places == nullptr ? to - from + 1 : places->count_unknown(from, to);
    if (unknown > log_range_blocks_max)
        return range_too_large(fmt::format("more than {} blocks", log_range_blocks_max),
                               {from, from + (log_range_blocks_max - 1)});
    LogSearch search(service.blocks(), reader, filter, from);
    // The newest blocks are in memory, perhaps except for the last.
    const std::vector<BlockPtr> recent = service.blocks().recent(from, to);
    const Height older_end = recent.empty() ? to.next() : recent.front()->block.header.number;
    for (Height height = from; height < older_end;) {
        LogLocator::Found next{.upto = height, .blocks = {height}};
        if (places != nullptr) next = places->find(filter, height).value_or(std::move(next));
        for (const Height block : next.blocks)
            if (block < older_end)
                if (auto why_not = search.look_at(block)) return std::unexpected(*why_not);
        height = next.upto.next();
    }
    for (const BlockPtr& block : recent)
        if (auto why_not = search.look_at(*block)) return std::unexpected(*why_not);
    for (Height height = older_end + recent.size(); height <= to; ++height)
        if (auto why_not = search.look_at(height)) return std::unexpected(*why_not);
    return search.take();
}

RpcResult find_logs(Service& service, const ledger::LedgerView& reader, const LogFilter& filter) {
    if (filter.block_hash) {
        const auto height = reader.height_of(*filter.block_hash);
        if (!height) return rpc_fail(rpc_code::server_error, "unknown block");
        return find_logs_between(service, reader, filter, *height, *height);
    }
    const Height head = reader.head();
    const auto height_of = [&](const std::optional<BlockRef>& bound) {
        if (bound && bound->kind == BlockRef::Kind::number) return bound->height;
        return bound.value_or(BlockRef{}).resolve(reader).value_or(head);
    };
    const Height from = height_of(filter.from);
    const Height to = height_of(filter.to);
    if (from > to) return rpc_fail(rpc_code::invalid_params, "invalid block range params");
    if (to > head)
        return rpc_fail(rpc_code::invalid_params, "block range extends beyond current head block");
    return find_logs_between(service, reader, filter, from, to);
}

// [YP §4.4.3]

BloomQuery::BloomQuery(const LogFilter& filter) {
    add(filter.addresses);
    for (const Choices<Hash32>& choices : filter.topics) add(choices);
}

bool BloomQuery::may_match(const chain::Bloom& bloom) const {
    return !bloom.is_zero() &&
           std::ranges::all_of(wanted_, [&](const AnyOf& any_of) { return any_of.is_in(bloom); });
}

/// No choices: everything matches.
template <class Item>
void BloomQuery::add(const Choices<Item>& choices) {
    constexpr size_t short_list_max = 64, bloom_bits = 8 * chain::Bloom::size_bytes;
    if (choices.empty()) return;
    AnyOf& any_of = wanted_.emplace_back();
    for (const Item& choice : choices.items())
        any_of.choices.push_back(chain::bloom_bits(choice.view()));
    if (choices.size() <= short_list_max) return;
    std::ranges::sort(any_of.choices);
    any_of.starts.resize(bloom_bits + 1);
    for (const chain::BloomBits& bits : any_of.choices) ++any_of.starts[bits[0] + 1U];
    std::partial_sum(any_of.starts.begin(), any_of.starts.end(), any_of.starts.begin());
}

// A small block sets few bits, so a long list looks only at the choices that begin with those.
bool BloomQuery::AnyOf::is_in(const chain::Bloom& bloom) const {
    const auto has_any = [&](size_t first, size_t end) {
        return std::ranges::any_of(std::span(choices).subspan(first, end - first),
                                   [&](const auto& bits) { return chain::has_bits(bloom, bits); });
    };
    if (starts.empty()) return has_any(0, choices.size());
    for (size_t byte = 0; byte < chain::Bloom::size_bytes; ++byte) {
        const size_t lowest_bit = 8 * (chain::Bloom::size_bytes - 1 - byte);
        for (unsigned rest = bloom.bytes[byte]; rest != 0; rest &= rest - 1) {
            const size_t bit = lowest_bit + static_cast<size_t>(std::countr_zero(rest));
            if (has_any(starts[bit], starts[bit + 1])) return true;
        }
    }
    return false;
}

}  // namespace holdfast::api
