// The two roots and the records do not depend on each other.
#include "ledger/block_contents.h"

#include "chain/hidden_logs.h"
#include "ledger/history/block_records.h"

namespace holdfast::ledger {

void seal_contents(chain::Block& block, std::vector<chain::Receipt>& receipts, bool hides_logs,
                   env::Batch& batch, Workers& /*workers*/) {
    chain::Header& header = block.header;
    header.logs_bloom = chain::set_blooms(receipts);
    header.transactions_root = chain::transactions_root(block.transactions);
    if (hides_logs && !receipts.empty())
        chain::hide_logs(header, block.transactions, receipts);
    else
        header.receipts_root = chain::receipts_root(receipts);
    put_contents(batch, block, receipts);
}

}  // namespace holdfast::ledger
