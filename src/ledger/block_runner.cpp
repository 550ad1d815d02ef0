// A run changes the cache only at its end, so one that gives up leaves nothing behind.
#include "ledger/block_runner.h"

#include <algorithm>

#include "base/check.h"
#include "base/portion.h"
#include "base/sometimes.h"
#include "chain/block.h"
#include "chain/hidden_logs.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/policy/policy.h"
#include "ledger/contracts/proposals/proposal_store.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/contracts/staking/staking_store.h"
#include "ledger/dev_state.h"
#include "ledger/history/block_records.h"
#include "ledger/named_transactions.h"
#include "ledger/state/store_layout.h"
#include "ledger/transition.h"

namespace holdfast::ledger {
namespace {

/// After a run in vain. If every block reads its parent's hash, few of them run twice.
constexpr uint64_t waiting_blocks = 8;

/// The accounts that payments read.
std::vector<Address> touched_by(const std::vector<TransactionPtr>& transactions,
                                chain::RuleSet rules) {
    std::vector<Address> touched;
    touched.reserve(2 * transactions.size());
    for (const TransactionPtr& transaction : transactions) {
        touched.push_back(transaction->sender);
        const auto& to = transaction->transaction.to;
        if (to && call_data(transaction->transaction, rules).empty()) touched.push_back(*to);
    }
    return touched;
}

std::vector<Hash32> slots_of_names(const std::vector<TransactionPtr>& transactions,
                                   chain::RuleSet rules) {
    std::vector<SendersName> names;
    for (const TransactionPtr& transaction : transactions)
        if (const auto named = named_call(transaction->transaction, rules))
            names.push_back({transaction->sender, named->name});
    return name_slots(names);
}

std::vector<chain::AccountFunds> changed_in(const JournaledState& state) {
    std::vector<chain::AccountFunds> changed;
    changed.reserve(state.accounts().size());
    for (const auto& [address, account] : state.accounts())  // Any order: sorted below.
        if (account.now != account.before)
            changed.push_back({address, account.now.nonce, account.now.balance});
    std::ranges::sort(changed, {}, &chain::AccountFunds::address);
    return changed;
}

/// How much the block added to a counter of the staking contract.
U256 counted_here(const JournaledState& state, const Hash32& slot) {
    const auto slots = state.slots().find(staking_address());
    if (slots == state.slots().end()) return {};
    const auto entry = slots->second.find(slot);
    return entry == slots->second.end() ? U256{} : entry->second.now - entry->second.before;
}

/// The newest rules that a proposal has adopted. Reads nothing in a block without one.
chain::RuleSet rules_of_proposals(JournaledState& state, chain::RuleSet now) {
    if (!now.has_proposals() || !state.slots().contains(proposals_address())) return now;
    return {state.storage(proposals_address(), adopted_rules_slot()).low64()};
}

/// The miner gets the reward, at the address in the payload. The sum of all rewards is bounded, as
/// with stakes.
U256 work_reward(const chain::Genesis& genesis, const U256& issued) {
    if (!genesis.is_pow()) return {};
    const U256& reward = genesis.pow.block_reward;
    return (issued + reward).bit_length() > chain::stake_bits_max ? U256{} : reward;
}

bool has_read_unknown_hash(const BlockRun& run) {
    return run.is_ahead() &&
           (run.state.has_read_prev_randao() || run.state.slots().contains(block_hashes_address()));
}

/// Execution looks at the storage root only of an account without nonce and code. [EIP-7610]
bool changes_visible_root(const JournaledState& state) {
    return std::ranges::any_of(state.slots(), [&](const auto& contract) {
        const chain::Account& account = state.accounts().at(contract.first).now;
        return account.nonce == 0 && account.code_hash == chain::new_account().code_hash &&
               std::ranges::any_of(contract.second, [](const auto& slot) {
                   return slot.second.now != slot.second.before;
               });
    });
}

}  // namespace

chain::Header blank_header(const chain::Genesis& genesis) {
    chain::Header header;
    header.ommers_hash = chain::empty_list_hash();
    header.transactions_root = chain::empty_trie_root();
    header.receipts_root = chain::empty_trie_root();
    header.withdrawals_root = chain::empty_trie_root();
    header.requests_hash = chain::empty_requests_hash();
    header.gas_limit = genesis.gas_limit;
    return header;
}

void set_parent(chain::Header& header, const Hash32& parent) {
    header.parent_hash = parent;
    header.prev_randao = crypto::keccak256(parent.view());
}

uint64_t seed_from(const Hash32& hash) {
    return keys::read_big_endian(hash.view());
}

std::shared_ptr<BlockRun> BlockRunner::run(const OrderedPayload& payload, const RunBase& base,
                                           const env::StateView& store) {
    const bool is_ahead = payload.height != base.head.height.next();
    if (payload.height > base.rules->last.value_or(payload.height)) return nullptr;
    if (is_ahead && (payload.given || !may_run_ahead(payload.height, base))) return nullptr;
    follow(base, store, payload.height);

    // Time never goes back, even if the proposer's clock is behind.
    const WallMillis time_ms = std::max(newest_.time_ms, payload.time_ms);
    chain::Header header = blank_header(rules_->genesis);
    header.beneficiary = payload.fee_recipient;
    header.number = payload.height;
    header.timestamp = time_ms / 1000;
    header.base_fee_per_gas = newest_.next_base_fee;
    if (!is_ahead) set_parent(header, base.head_hash);
    if (payload.given) give(header, payload.given->block);

    auto run = std::make_shared<BlockRun>(*state_, context_of(rules_->genesis, header, time_ms),
                                          seed_from(base.head_hash));
    run->executed.block.header = std::move(header);
    run->rules = rules_;
    run->base = base.head.height;
    if (!run_block(payload, *run)) {
        HF_SOMETIMES("ledger.run_needed_parent");
        waits_upto_ = payload.height + portion(waiting_blocks, 1);
        return nullptr;
    }
    advance(payload, *run);
    return run;
}

bool BlockRunner::may_run_ahead(Height height, const RunBase& base) const {
    return base.rules == rules_ && height == newest_.height.next() && height > waits_upto_ &&
           height > base.head.height && height <= base.head.height + unsealed_blocks_max;
}

void BlockRunner::follow(const RunBase& base, const env::StateView& store, Height next) {
    const bool abandons_runs = next == base.head.height.next() && newest_ != base.head;
    if (base.rules != rules_ || abandons_runs) {
        rules_ = base.rules;
        state_.emplace(store, seed_from(base.head_hash), cache_bytes_);
        newest_ = base.head;
        sealed_ = waits_upto_ = base.head.height;
    }
    state_->begin(store, base.head.height, next);
    for (const auto& values : base.sealed) {
        if (values->height != sealed_.next()) continue;
        for (const auto& one : values->storage_roots)
            state_->set_storage_root(one.account_key, one.root);
        if (const auto& slot = values->parent_hash)
            state_->set_slot(slot->account_key, slot->slot_key, slot->value);
        ++sealed_;
    }
    CHECK(sealed_ == base.head.height, "a base has all that was sealed since the last run");
}

bool BlockRunner::run_block(const OrderedPayload& payload, BlockRun& run) {
    const Rules& rules = rules_->rules;
    JournaledState& state = run.state;
    Executed& executed = run.executed;
    const chain::Header& header = executed.block.header;
    state.expect(touched_by(payload.transactions, rules.set));
    state.expect(names_address(), slots_of_names(payload.transactions, rules.set));
    if (run.is_ahead())
        begin_native_contracts(state, header.number, rules, rules_->recoveries);
    else
        begin_block(state, header, rules, rules_->recoveries);
    if (payload.given) give(state, payload.given->accounts);
    run_transactions(payload, run);
    close_block(state, rules, newest_.members, payload.origin, newest_.origin);
    if (has_read_unknown_hash(run)) return false;
    // This loads the slot. The seal writes the hash into it.
    if (run.is_ahead() && rules.set.runs_contracts()) keep_parent_hash(state, {});

    const U256 reward = work_reward(rules_->genesis, newest_.issued);
    state.add_balance(header.beneficiary, reward);
    executed.changed = changed_in(state);
    run.burnt += counted_here(state, slashed_slot());
    run.issued = counted_here(state, issued_slot()) + reward;
    // Only calls of the contract read its storage, so most blocks can skip this.
    executed.members_changed = state.slots().contains(validators_address()) &&
                               load_members_epoch(state) != newest_.members.epoch;
    executed.members = executed.members_changed ? load_members(state) : newest_.members;
    executed.rules = rules.set;
    executed.next_rules = rules_of_proposals(state, rules.set);
    return true;
}

void BlockRunner::run_transactions(const OrderedPayload& payload, BlockRun& run) {
    const Rules& rules = rules_->rules;
    Executed& executed = run.executed;
    chain::Header& header = executed.block.header;
    // The gas limit may be from older rules. Only a development network gives fields of a block.
    const uint64_t gas_max = rules.set.limits_by_effect() && !payload.given
                                 ? chain::usable_gas(header.gas_limit)
                                 : header.gas_limit;
    evm::Frames frames;
    executed.block.transactions.reserve(payload.transactions.size());
    executed.receipts.reserve(payload.transactions.size());
    for (const TransactionPtr& transaction : payload.transactions) {
        if (has_read_unknown_hash(run)) return;
        auto applied = apply_transaction(run.state, *transaction, gas_max - header.gas_used, rules,
                                         {.codes = codes_, .frames = &frames});
        if (!applied) {
            executed.left_out.push_back(
                {transaction, std::move(applied.error().reason), applied.error().may_fit_later});
            continue;
        }
        header.gas_used += applied->gas_used;
        run.burnt += applied->burnt;
        executed.receipts.push_back({.type = transaction->transaction.type,
                                     .success = applied->success,
                                     .cumulative_gas_used = header.gas_used,
                                     .logs_bloom = {},
                                     .logs = std::move(applied->logs)});
        executed.block.transactions.push_back(transaction);
        if (auto& data = applied->revert_data; data && data->size() <= revert_data_bytes_max)
            executed.revert_data.emplace(transaction->hash, std::move(*data));
    }
}

void BlockRunner::advance(const OrderedPayload& payload, BlockRun& run) {
    state_->apply(run.state);
    if (changes_visible_root(run.state)) waits_upto_ = payload.height.next();
    run.parent = newest_;
    run.number = newest_.run = ++runs_;
    newest_.height = payload.height;
    newest_.time_ms = run.state.block().time_ms;
    newest_.origin = payload.origin;
    newest_.next_base_fee =
        chain::next_base_fee(run.executed.block.header, rules_->genesis.fees, rules_->rules.set);
    newest_.issued += run.issued;
    if (run.executed.members_changed) newest_.members = run.executed.members;
}

// The two roots and the records do not depend on each other: stored receipts have no blooms.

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
