// Goes back to the last common block, and then up the other chain.
#include "sim/model/branches.h"

#include "base/check.h"
#include "ledger/ledger_view.h"

namespace holdfast::sim {

void Branches::switch_to(const env::StateView& store) {
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    const Height head = reader.head();
    std::vector<Hash32> ahead;  // newest first
    Height height = head;
    for (; height.value != 0; height = height.previous()) {
        const Hash32 hash = *reader.block_hash(height);
        const ChainBlock* here = chain_->at(height);
        if (here != nullptr && here->hash == hash) break;
        if (!blocks_.contains(hash)) {
            auto kept = kept_block(reader, height);
            CHECK(kept.has_value(), "sim: what a ledger pruned was there before");
            blocks_.emplace(hash, std::move(*kept));
        }
        ahead.push_back(hash);
    }
    while (chain_->top() > height) chain_->roll_back();
    if (interpreter_->at() > height) interpreter_->go_back(height);
    for (; !ahead.empty(); ahead.pop_back()) chain_->append(blocks_.at(ahead.back()));
    interpreter_->advance();
}

}  // namespace holdfast::sim
