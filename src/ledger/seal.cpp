// The second half of execution: hashes a block that has run, and writes it in one batch.
#include <algorithm>

#include "base/check.h"
#include "base/sometimes.h"
#include "ledger/block_runner.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/dev_state.h"
#include "ledger/history/block_records.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/state/recent_past.h"
#include "ledger/state/state_tries.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

std::shared_ptr<const SealedValues> sealed_values(const BlockRun& run,
                                                  const StateTries::Committed& committed) {
    const auto& accounts = run.state.accounts();
    auto values = std::make_shared<SealedValues>();
    values->height = run.state.block().number;
    for (const auto& [address, root] : committed.storage_roots)
        values->storage_roots.push_back({address, accounts.at(address).key, root});
    const auto hashes = run.state.slots().find(block_hashes_address());
    if (run.is_ahead() && hashes != run.state.slots().end()) {
        CHECK(hashes->second.size() == 1, "a block that ran ahead has read no block's hash");
        const auto& slot = hashes->second.begin()->second;
        values->parent_hash = {accounts.at(hashes->first).key, slot.hashed_key, slot.now};
    }
    return values;
}

}  // namespace

void Ledger::publish_rules() {
    run_rules_ = std::make_shared<const RunRules>(
        RunRules{genesis_, rules_, recoveries_, rules_.set <= newest_ ? awaited() : head()});
    sealed_.clear();
}

RunBase Ledger::base_without_store() const {
    return {.rules = run_rules_,
            .head = {.run = head_run_,
                     .height = head(),
                     .time_ms = head_time_ms_,
                     .origin = head_origin_,
                     .next_base_fee = chain::next_base_fee(head_.header, genesis_.fees),
                     .issued = issued_,
                     .members = members_},
            .head_hash = head_.hash,
            .sealed = sealed_,
            .store = nullptr};
}

std::shared_ptr<const RunBase> Ledger::base() const {
    auto base = std::make_shared<RunBase>(base_without_store());
    base->store = store_.snapshot();
    return base;
}

std::shared_ptr<BlockRun> Ledger::run(const OrderedPayload& payload, const RunBase& base) {
    return runner_->run(payload, base, *base.store);
}

Executed Ledger::execute(const OrderedPayload& payload, Workers& workers) {
    CHECK(payload.height == head().next(), "payloads are executed in order");
    CHECK(rules_.set <= newest_, "a program that does not know the rules has stopped");
    CHECK(!is_at_turn(), "the ledger is opened again where another instance begins");
    const auto run = runner_->run(payload, base_without_store(), store_);
    auto executed = run ? seal(payload, *run, workers) : std::nullopt;
    CHECK(executed.has_value(), "a block that runs at the head assumes nothing");
    return std::move(*executed);
}

std::optional<Executed> Ledger::seal(const OrderedPayload& payload, BlockRun& run,
                                     Workers& workers) {
    if (run.rules != run_rules_ || run.parent != base_without_store().head) return std::nullopt;
    CHECK(payload.height == head().next(), "a run is sealed with its own payload");
    if (run.is_ahead()) join_parent(run);
    Executed& executed = run.executed;
    // A program of the first rules sees a vote as a payment.
    if (newest_ != chain::RuleSet{})
        executed.next_rules = std::max(
            executed.next_rules,
            rules_after(executed.block, rules_.set, members_, reader_at_head(store_), genesis_));
    chain::put_extra(executed.block.header,
                     {.origin = payload.origin,
                      .time_ms = run.state.block().time_ms,
                      .payload_hash = payload.payload_hash,
                      .next_members_hash = executed.members.hash(),
                      .next_rules = executed.next_rules},
                     rules_.set);
    write_block(payload, run, workers);
    move_head(payload, run);
    return std::move(executed);
}

/// Gives a run what it would have had, if it had waited for the seal of its parent.
void Ledger::join_parent(BlockRun& run) const {
    HF_SOMETIMES("ledger.ran_ahead");
    set_parent(run.executed.block.header, head_.hash);
    if (rules_.set.runs_contracts()) keep_parent_hash(run.state, head_.hash);
    for (const auto& values : sealed_) {
        if (values->height <= run.base) continue;
        for (const auto& one : values->storage_roots)
            run.state.correct_storage_root(one.address, one.root);
    }
}

void Ledger::write_block(const OrderedPayload& payload, BlockRun& run, Workers& workers) {
    Executed& executed = run.executed;
    chain::Block& block = executed.block;
    const bool hides_logs = rules_.traits().is_private && rules_.set.hides_private_logs();
    UndoRecorder undo(keeps_past_);
    if (keeps_past_) undo.keep_tries(store_, payload.height);
    env::Batch batch, contents;
    batch.reserve(executed.receipts.size() * 8 + 64);
    StateTries::Committed committed;
    const bool is_large = chain::is_worth_sharing(executed.receipts.size());
    (is_large ? workers : no_workers()).for_each(2, [&](size_t part) {
        if (part == 0)
            committed = tries_->commit(run.state, &undo, batch, workers);
        else
            seal_contents(block, executed.receipts, hides_logs, contents, workers);
    });
    std::ranges::move(contents, std::back_inserter(batch));
    block.header.state_root = committed.root;
    block.hash = chain::header_hash(block.header);
    put_header(batch, block, payload.checkpoint);
    put_revert_data(batch, payload.height, executed.revert_data);
    if (payload.given) put_dev_overrides(batch, payload.height, payload.given->accounts);
    if (executed.members_changed) put_members(batch, payload.height, executed.members);
    const auto add_to = [&](U256& sum, std::string_view key, const U256& amount) {
        if (amount.is_zero()) return;
        undo.add(env::Column::meta, view_of(key), store_.get(env::Column::meta, view_of(key)));
        sum += amount;
        put_meta(batch, key, encode_amount(sum));
    };
    add_to(burnt_, keys::burnt, run.burnt);
    add_to(issued_, keys::issued, run.issued);
    undo.finish(payload.height, batch);
    erase_old_undo(block.header, batch);
    store_.write(std::move(batch));

    if (sealed_.size() == unsealed_blocks_max) sealed_.erase(sealed_.begin());
    sealed_.push_back(sealed_values(run, committed));
}

// Undo records above the newest certified block stay, however old, because peers that are far
// behind get its state. So do those of blocks that may be rolled back. If certificates come late,
// the waiting records are deleted a few at a time.
void Ledger::erase_old_undo(const chain::Header& newest, env::Batch& batch) {
    constexpr size_t at_once_max = 4;
    const Height before = undo_from_;
    const Height upto = std::min(newest.number - std::min(newest.number.value, history_blocks),
                                 reader_at_head(store_).settled());
    if (keeps_spans()) {
        move_to_span(newest, upto, batch);
    } else {
        for (; undo_from_ <= upto && undo_from_ - before < at_once_max; ++undo_from_)
            erase_undo(store_, undo_from_, batch);
    }
    if (undo_from_ != before) put_meta(batch, keys::undo_from, encode_number(undo_from_.value));
}

void Ledger::move_to_span(const chain::Header& newest, Height upto, env::Batch& batch) {
    constexpr uint64_t blocks_between_expiries = 16;
    const bool is_due = upto.next() >= undo_from_ + RecentSpan::blocks_max();
    if (!is_due && newest.number.value % blocks_between_expiries != 0) return;
    RecentSpan span(undo_from_);
    for (; is_due && !span.is_full(); ++undo_from_) {
        span.add_next(store_);
        erase_undo(store_, undo_from_, batch);
    }
    const auto last = is_due ? reader_at_head(store_).header(undo_from_.previous()) : std::nullopt;
    span.finish(store_, {recent_seconds_, recent_bytes_max_}, newest.timestamp,
                last ? last->timestamp : 0, batch);
}

void Ledger::move_head(const OrderedPayload& payload, BlockRun& run) {
    Executed& executed = run.executed;
    head_ = executed.block;
    head_run_ = run.number;
    head_time_ms_ = run.state.block().time_ms;
    head_origin_ = payload.origin;
    if (executed.members_changed) members_ = executed.members;
    rules_.set = executed.next_rules;
    if ((run.state.slots().contains(parameters_address()) || terms_change_at_ == head().next()) &&
        take_terms())
        executed.next_genesis = std::make_shared<const chain::Genesis>(genesis_);
    if (executed.next_genesis || rules_.set != run_rules_->rules.set) publish_rules();
    executed.is_at_turn = is_at_turn();
}

}  // namespace holdfast::ledger
