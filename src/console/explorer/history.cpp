// The index skips most blocks. The newest ones are not indexed yet, and are read one by one.
#include "console/explorer/history.h"

#include "ledger/named_transactions.h"
#include "ledger/queries/account_history.h"
#include "ledger/validators_slots.h"

namespace holdfast::console::explorer {
namespace {

std::optional<chain::SealedRange> range_with(const ledger::LedgerView& reader, Height height) {
    const ledger::ReadSlot slots = ledger::validators_slots(reader);
    for (uint64_t low = 0, high = ledger::read_archive_counts(slots).ranges; low < high;) {
        const uint64_t middle = low + (high - low) / 2;
        const chain::SealedRange range = ledger::read_archived_range(slots, middle).range;
        if (height < range.from)
            high = middle;
        else if (height > range.upto)
            low = middle + 1;
        else
            return range;
    }
    return std::nullopt;
}

/// Adds what is wanted of the block at `result.next`. False: the search ends there.
bool search_block(const Context& context, const HistorySearch& search, History& result) {
    const auto block = context.reader.block(result.next);
    const auto receipts = block ? context.reader.receipts(result.next) : std::nullopt;
    if (!receipts || receipts->size() != block->transactions.size()) {
        result.end = History::End::deleted;
        return false;
    }
    for (size_t i = std::min<size_t>(result.index.value_or(SIZE_MAX), receipts->size()); i-- > 0;) {
        const chain::Receipt& receipt = (*receipts)[i];
        if (search.account && !ledger::concerns(*block->transactions[i], receipt, *search.account))
            continue;
        if (search.is_wanted != nullptr && !search.is_wanted(receipt)) continue;
        if (result.found.size() == search.count_max) {
            result.end = History::End::full;
            result.index = i + 1;
            return false;
        }
        result.found.push_back({result.next, block->header.timestamp, block->transactions[i],
                                receipt, ledger::rules_for_tags(context.reader, *block)});
    }
    return true;
}

}  // namespace

bool ArchiveBudget::allows(Height height) {
    if (height >= context_.here_from) return true;
    if (last_ && height >= last_->from && height <= last_->upto) return true;
    const auto range = range_with(context_.reader, height);
    if (!range) return true;  // nothing will be fetched
    if (ranges_left_ == 0) return false;
    --ranges_left_;
    last_ = range;
    return true;
}

History history(const Context& context, const HistorySearch& search) {
    ledger::AccountBlocks blocks(search.account ? context.accounts : nullptr,
                                 search.account.value_or(Address{}));
    ArchiveBudget archive(context, search.ranges_max);
    History result;
    result.next = blocks.at_or_below(std::min(search.from, context.reader.head()));
    if (result.next == search.from) result.index = search.index;
    size_t transactions = 0;
    for (uint64_t read = 0; result.next > Height{}; ++read) {
        if (read == search.blocks_max || transactions >= search.transactions_max) {
            result.end = History::End::exhausted;
            break;
        }
        if (!archive.allows(result.next)) {
            result.end = History::End::archive;
            break;
        }
        const auto count = ledger::transaction_count(context.reader, result.next);
        if (count != 0 && !search_block(context, search, result)) break;
        transactions += count.value_or(0);
        result.index.reset();
        result.next = blocks.at_or_below(result.next.previous());
    }
    return result;
}

}  // namespace holdfast::console::explorer
