// Rolls back the newest blocks, for engines that reorganize the chain. Each leaves the store as it
// was before the block.
#include <algorithm>

#include "base/check.h"
#include "base/sometimes.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

using env::Column;
using keys::BlockPart;

void erase_if_there(const env::StateView& store, Column column, Bytes key, env::Batch& batch) {
    if (store.get(column, key)) batch.push_back({column, std::move(key), std::nullopt});
}

/// Deletes all records of the block except for the state.
void erase_block(const env::StateView& store, const chain::Block& block, env::Batch& batch) {
    const Height height = block.header.number;
    for (const BlockPart part :
         {BlockPart::header, BlockPart::body, BlockPart::receipts, BlockPart::checkpoint})
        batch.push_back({Column::blocks, keys::block_part(part, height), std::nullopt});
    batch.push_back({Column::hashes, to_bytes(block.hash.view()), std::nullopt});
    for (const auto& transaction : block.transactions)
        batch.push_back({Column::hashes, to_bytes(transaction->hash.view()), std::nullopt});
    for (const BlockPart part : {BlockPart::given, BlockPart::reverts})
        erase_if_there(store, Column::blocks, keys::block_part(part, height), batch);
    erase_if_there(store, Column::meta, keys::members_at(height), batch);
    // The next block at this height needs a certificate of its own.
    erase_if_there(store, Column::certificates, keys::of_height(height), batch);
    if (meta_number(store, keys::certified).value_or(0) < height.value) return;
    // Genesis and a snapshot are certified without this record.
    const bool is_ground = height.value - 1 <= meta_number(store, keys::state_from).value_or(0);
    batch.push_back({Column::meta, to_bytes(keys::certified),
                     is_ground ? std::nullopt : std::optional(encode_number(height.value - 1))});
}

std::vector<ByteView> raw_of(const chain::Block& block) {
    std::vector<ByteView> raw;
    for (const auto& transaction : block.transactions) raw.emplace_back(transaction->raw);
    return raw;
}

/// The payloads above a block, as far as they can be rebuilt from blocks. That fails for one with a
/// left-out transaction: no block contains it, and other rules may accept it.
std::vector<OrderedPayload> payloads_above(const LedgerView& reader, Height height) {
    std::vector<OrderedPayload> payloads;
    while (height < reader.head()) {
        ++height;
        auto block = reader.block(height);
        auto checkpoint = reader.checkpoint(height);
        const auto extra = chain::extra_of(block ? block->header : chain::Header{});
        if (!block || !checkpoint || !extra ||
            !chain::is_all_ordered(block->header, raw_of(*block)))
            break;
        payloads.push_back({.height = height,
                            .time_ms = extra->time_ms,
                            .fee_recipient = block->header.beneficiary,
                            .payload_hash = extra->payload_hash,
                            .origin = extra->origin,
                            .checkpoint = std::move(*checkpoint),
                            .transactions = std::move(block->transactions)});
    }
    return payloads;
}

}  // namespace

Status Ledger::check_reach(Height above) const {
    const LedgerView reader = reader_at_head(store_);
    if (above < reader.final())
        return fail(errc::already_final,
                    fmt::format("back to block {}, but {} is final", above, reader.final()));
    if (above.next() < undo_from_)
        return fail(errc::out_of_reach, fmt::format("back to block {}, but what later blocks "
                                                    "overwrote is kept from {} on",
                                                    above, undo_from_));
    // The engine continues from the checkpoint of the new head.
    if (above.next() < reader.lowest_block() || !reader.checkpoint(above))
        return fail(errc::out_of_reach, fmt::format("back to block {}, but blocks are kept from {}",
                                                    above, reader.lowest_block()));
    return {};
}

Result<RolledBack> Ledger::roll_back(Height above) {
    if (above >= head()) return RolledBack{};
    TRY(check_reach(above));
    // An import trusts members from blocks that may be removed.
    import_.reset();
    RolledBack taken;
    const LedgerView reader = reader_at_head(store_);
    for (Height height = head(); height > above; height = height.previous()) {
        auto block = reader.block(height);
        auto receipts = reader.receipts(height);
        CHECK(block && receipts, "blocks that are kept can be read");
        env::Batch batch;
        restore_before(store_, height, batch);
        erase_block(store_, *block, batch);
        put_meta(batch, keys::head, encode_head({height.previous(), block->header.parent_hash}));
        store_.write(std::move(batch));
        taken.blocks.push_back(std::move(*block));
        taken.receipts.push_back(std::move(*receipts));
    }
    std::ranges::reverse(taken.blocks);
    std::ranges::reverse(taken.receipts);
    // Caches too: they do not know about the changes in the store.
    const Status loaded = load_head();
    CHECK(loaded.has_value(), "the block below one that was executed here can be loaded");
    return taken;
}

// An old program sees the vote as a payment, continues by its own rules, and stops at the first
// certificate. That happens soon, so few blocks are searched. Of several votes, the first one
// decided. Payloads above it are executed again, by the right rules: the engine may have dropped
// them, and the peers that also have them may be gone.
Status Ledger::roll_back_old_rules() {
    const bool is_of_first = head_.header.extra_preimage.empty();
    if (newest_ == chain::RuleSet{} || !is_of_first || genesis_.traits().may_roll_back) return {};
    const LedgerView reader = reader_at_head(store_);
    const Address votes = rules_address();
    Height decided = head();
    for (uint64_t back = 1; back < history_blocks && back < head().value; ++back) {
        const Height height = head() - back;
        const auto body = store_.get(Column::blocks, keys::block_part(BlockPart::body, height));
        if (!body) break;
        if (std::ranges::search(*body, votes.bytes).empty()) continue;
        if (rules_after(height, reader, genesis_) != chain::RuleSet{}) decided = height;
    }
    if (decided == head()) return {};
    HF_SOMETIMES("ledger.old_rules_rolled_back");
    const std::vector<OrderedPayload> ordered = payloads_above(reader, decided);
    TRY(roll_back(decided));
    if (rules_.set <= newest_)
        for (const OrderedPayload& payload : ordered) execute(payload);
    return {};
}

}  // namespace holdfast::ledger
