// Blocks are prepared in parallel, and then run and sealed in order, one at a time on each lane.
#include "node/pipeline.h"

#include <ranges>

#include "base/check.h"
#include "base/portion.h"
#include "base/sometimes.h"
#include "crypto/hash.h"
#include "ledger/history/certificates.h"
#include "node/shared/sync_block.h"

namespace holdfast::node {
namespace {

/// Several times as long as a block full of payments takes.
constexpr Duration slow_block = 200ms;
/// A smaller block is executed in one job: waking a second thread would only delay it.
constexpr size_t large_block_transactions = 128;
/// About what an item takes without its transactions, so that many empty blocks are bounded too.
constexpr size_t item_overhead_bytes = 1024;

using BlockStep = PipelineItem::Step;

/// For the node's thread, which alone may read the payload's list.
void take_transactions(PipelineItem& item) {
    item.ordered.transactions.reserve(item.payload->transactions.size());
    for (const TransactionPtr& transaction : item.payload->transactions)
        if (transaction) item.ordered.transactions.push_back(transaction);
}

chain::Origin to_chain(const consensus::Origin& origin) {
    return {.proposer = origin.proposer, .epoch = origin.epoch, .view = origin.view};
}

}  // namespace

void Pipeline::deliver(const consensus::Deliver& delivered) {
    // Sync has fetched this block from a peer already.
    if (delivered.position < next_height()) return;
    auto item = std::make_shared<PipelineItem>();
    item->delivered = delivered.payload;
    item->bytes = item_overhead_bytes + delivered.payload->size();
    item->ordered.height = delivered.position;
    item->ordered.payload_hash = delivered.payload_hash.value_or(Hash32{});
    item->lacks_payload_hash = !delivered.payload_hash;
    item->ordered.origin = to_chain(delivered.origin);
    item->ordered.checkpoint = delivered.checkpoint;
    push(item);
    undecoded_.push_back(item);
    undecoded_bytes_ += item->bytes;
    decode_more();
}

// The first block is always decoded, since fetched blocks behind it may have used up the room.
void Pipeline::decode_more() {
    while (!undecoded_.empty() &&
           (decoded_bytes() < working_bytes() || undecoded_.front() == items_.front())) {
        const std::shared_ptr<PipelineItem> item = std::move(undecoded_.front());
        undecoded_.pop_front();
        undecoded_bytes_ -= item->bytes;
        item->payload = payloads_.know(item->delivered, find_);
        item->ordered.time_ms = item->payload->time_ms;
        item->ordered.fee_recipient = item->payload->fee_recipient;
        prepare(item);
    }
}

void Pipeline::deliver_synced(const SyncBlock& block,
                              std::shared_ptr<const chain::MemberSet> signers) {
    auto item = std::make_shared<PipelineItem>();
    item->payload = std::make_shared<KnownPayload>();
    KnownPayload& payload = *item->payload;
    payload.raw = block.transactions;
    payload.encoded.assign(payload.raw.begin(), payload.raw.end());
    payload.transactions.resize(payload.raw.size());
    Payloads::hash_now(payload, find_);
    // No proposal names this block as an ancestor. So it needs no payload bytes, only a unique
    // buffer.
    payload.bytes = make_buffer({});
    item->ordered = payload_without_transactions(block);
    item->expected_hash = chain::header_hash(block.header);
    item->by_first_rules = block.header.extra_preimage.empty();
    item->certificate = block.certificate;
    item->certified_by = std::move(signers);
    item->bytes = item_overhead_bytes;
    for (const Bytes& raw : block.transactions) item->bytes += raw.size();
    push(item);
    synced_checks_.add(item);
}

void Pipeline::roll_back(Height above) {
    CHECK(above < next_height().previous(), "node: there is nothing to roll back");
    push_event(PipelineItem::Kind::roll_back, above);
}

void Pipeline::finalize_upto(Height upto) {
    push_event(PipelineItem::Kind::finalize_upto, upto);
}

void Pipeline::push_event(PipelineItem::Kind kind, Height height) {
    auto item = std::make_shared<PipelineItem>();
    item->kind = kind;
    item->ordered.height = height;
    item->prepared = true;
    item->step = BlockStep::execute;
    items_.push_back(std::move(item));
    pump();
}

void Pipeline::clear() {
    items_.resize(executing_ ? 1 : 0);
    bytes_ = executing_ ? items_.front()->bytes : 0;
    undecoded_.clear();
    undecoded_bytes_ = 0;
    base_.reset();
}

std::vector<Buffer> Pipeline::unexecuted() const {
    std::vector<Buffer> payloads;
    payloads.reserve(items_.size());
    for (const auto& item : items_)
        if (item->delivered) payloads.push_back(item->delivered);
    return payloads;
}

Height Pipeline::next_height() const {
    if (context_.genesis.traits().may_roll_back) {
        for (const auto& item : std::views::reverse(items_))
            if (item->kind != PipelineItem::Kind::finalize_upto) return item->ordered.height.next();
        return context_.head.number.next();
    }
    const Height newest = items_.empty() ? Height{} : items_.back()->ordered.height;
    return std::max(context_.head.number, newest).next();
}

void Pipeline::push(const std::shared_ptr<PipelineItem>& item) {
    CHECK(item->ordered.height == next_height(), "node: the pipeline skipped a height");
    items_.push_back(item);
    bytes_ += item->bytes;
}

void Pipeline::pop() {
    const PipelineItem& item = *items_.front();
    if (item.delivered) payloads_.forget(item.delivered);
    if (item.delivered && !item.payload) {
        undecoded_bytes_ -= item.bytes;
        undecoded_.pop_front();
    }
    bytes_ -= item.bytes;
    items_.pop_front();
}

void Pipeline::prepare(const std::shared_ptr<PipelineItem>& item) {
    // If nothing else waits, the execution lane is free, and need not be woken a second time.
    const env::Lane lane =
        items_.size() == 1 && !has_large_block() ? env::Lane::execute : env::Lane::verify;
    // The payload keeps this function, so a strong pointer to its item would make a cycle.
    Payloads::recover(context_, item->payload, find_, lane, [this, weak = std::weak_ptr(item)] {
        if (const auto waiting = weak.lock()) waiting->prepared = true;
        pump();
    });
}

void Pipeline::pump() {
    if (items_.empty() || context_.stopped()) return base_.reset();
    run_next();
    execute_next();
}

bool Pipeline::has_large_block() const {
    return std::ranges::any_of(
        items_ | std::views::take(ledger::unsealed_blocks_max), [](const auto& item) {
            return item->payload &&
                   item->payload->transactions.size() >= portion(large_block_transactions, 1);
        });
}

// Nothing runs past a rollback, or past a block that must wait for its parent.
void Pipeline::run_next() {
    if (running_ || !has_large_block()) return;
    const auto first = items_ | std::views::take(ledger::unsealed_blocks_max);
    const auto next =
        std::ranges::find_if(first, [](const auto& item) { return item->step != BlockStep::seal; });
    if (next == first.end() || !(*next)->prepared || (*next)->step == BlockStep::execute) return;
    running_ = true;
    if (!base_) {
        const auto base = std::make_shared<std::shared_ptr<const ledger::RunBase>>();
        return context_.ports.lanes.run(
            env::Lane::execute, [this, base] { *base = ledger_.base(); },
            [this, base] {
                running_ = false;
                if (!base_) base_ = std::move(*base);  // a seal may have brought a newer one
                pump();
            });
    }
    take_transactions(**next);
    context_.ports.lanes.run(
        env::Lane::run,
        [this, item = *next, base = base_] { item->run = ledger_.run(item->ordered, *base); },
        [this, item = *next, since = context_.now()] {
            running_ = false;
            item->took += context_.now() - since;
            item->step = item->run ? BlockStep::seal : BlockStep::execute;
            pump();
        });
}

void Pipeline::execute_next() {
    const std::shared_ptr<PipelineItem> item = items_.front();
    // Only a seal can be beside a run.
    if (executing_ || !item->prepared || (running_ && item->step != BlockStep::seal)) return;
    if (item->step == BlockStep::undecided) {
        take_transactions(*item);
        item->step = BlockStep::execute;
    }
    if (item->step == BlockStep::execute) base_.reset();
    executing_ = true;
    executing_since_ = context_.now();
    execute(item);
}

void Pipeline::execute(const std::shared_ptr<PipelineItem>& item) {
    if (item->kind == PipelineItem::Kind::block) return execute_block(item);
    context_.ports.lanes.run(
        env::Lane::execute,
        [this, item] {
            if (item->kind == PipelineItem::Kind::finalize_upto)
                ledger::put_final(context_.ports.store, item->ordered.height);
            else
                item->taken = ledger_.roll_back(item->ordered.height);
        },
        [this, item] { finished(item); });
}

void Pipeline::execute_block(const std::shared_ptr<PipelineItem>& item) {
    if (item->certified_by && *item->certified_by != context_.members) item->certified_by.reset();
    // Set after a seal, also one that was refused.
    const auto base = std::make_shared<std::shared_ptr<const ledger::RunBase>>();
    context_.ports.lanes.run(
        env::Lane::execute,
        [this, item, base, body = payloads_.body_of(*item->payload->bytes)] {
            ledger::OrderedPayload& ordered = item->ordered;
            // A snapshot has replaced this block, on the same lane; or a recovery starts here.
            if (ordered.height != ledger_.head().next() || ledger_.is_at_turn()) return;
            if (item->lacks_payload_hash) ordered.payload_hash = crypto::sha256(body);
            Workers& workers = context_.ports.lanes.workers();
            const auto run = std::exchange(item->run, nullptr);
            auto executed =
                run ? ledger_.seal(ordered, *run, workers) : ledger_.execute(ordered, workers);
            if (run) *base = ledger_.base();
            if (!executed) return;
            if (executed->block.hash != item->expected_hash) item->certified_by.reset();
            item->executed = std::make_shared<ledger::Executed>(std::move(*executed));
        },
        [this, item, base] {
            base_ = std::move(*base);
            if (!base_ || item->executed) return finished(item);
            HF_SOMETIMES("node.run_discarded");
            item->step = BlockStep::execute;
            executing_ = false;
            on_jumped();  // one may have come meanwhile
        });
}

void Pipeline::finished(const std::shared_ptr<PipelineItem>& item) {
    executing_ = false;
    if (item->kind == PipelineItem::Kind::block) {
        if (item->ordered.height <= context_.head.number) return on_jumped();
        if (!item->executed) return;  // on_jumped follows
        is_slow_ = item->took + (context_.now() - executing_since_) >= slow_block;
    }
    pop();
    done_(*item);
    decode_more();
    pump();
}

void Pipeline::on_jumped() {
    if (executing_) return;  // `finished` calls this again
    base_.reset();
    while (!items_.empty() && items_.front()->ordered.height <= context_.head.number) pop();
    decode_more();
    pump();
}

}  // namespace holdfast::node
