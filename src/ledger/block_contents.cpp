// The two roots and the records do not depend on each other: stored receipts have no blooms.
#include "ledger/block_contents.h"

#include "chain/hidden_logs.h"
#include "chain/trie/trie.h"
#include "ledger/history/block_records.h"

namespace holdfast::ledger {
namespace {

void seal_receipts(chain::Block& block, std::vector<chain::Receipt>& receipts, bool hides_logs,
                   Workers& workers) {
    block.header.logs_bloom = chain::set_blooms(receipts, workers);
    if (hides_logs && !receipts.empty())
        chain::hide_logs(block.header, block.transactions, receipts, workers);
    else
        block.header.receipts_root = chain::receipts_root(receipts, workers);
}

}  // namespace

void seal_contents(chain::Block& block, std::vector<chain::Receipt>& receipts, bool hides_logs,
                   env::Batch& batch, Workers& workers) {
    Workers& sharing = chain::is_worth_sharing(receipts.size()) ? workers : no_workers();
    sharing.for_each(3, [&](size_t part) {
        if (part == 0)
            seal_receipts(block, receipts, hides_logs, sharing);
        else if (part == 1)
            block.header.transactions_root = chain::transactions_root(block.transactions, sharing);
        else
            put_contents(batch, block, receipts);
    });
}

}  // namespace holdfast::ledger
