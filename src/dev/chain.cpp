// Making blocks on request, and rolling them back.
#include "dev/chain.h"

#include <fmt/format.h>

#include "base/check.h"
#include "dev/fork/failure.h"
#include "dev/fork/forked_store.h"
#include "ledger/forked_ledger.h"
#include "ledger/history/block_records.h"
#include "ledger/named_transactions.h"
#include "ledger/state/store_layout.h"

namespace holdfast::dev {
namespace {

constexpr size_t cache_bytes = 32 << 20;
/// At the end of many empty blocks, so that contracts can read the last 256 hashes.
constexpr uint64_t real_blocks = 256;

/// Later values replace earlier ones.
void merge(ledger::AccountOverride& into, const ledger::AccountOverride& more) {
    into.address = more.address;
    if (more.balance) into.balance = more.balance;
    if (more.nonce) into.nonce = more.nonce;
    if (more.code) into.code = more.code;
    for (const auto& [slot, value] : more.slots) into.slots[slot] = value;
}

bool can_add(uint64_t timestamp, uint64_t seconds) {
    return timestamp <= timestamp_max && seconds <= timestamp_max - timestamp;
}

std::unexpected<Error> too_late() {
    return fail(errc::time_too_late, "timestamps must not exceed 2^53 - 1");
}

std::vector<ledger::AccountOverride> accounts_of(const Settings& settings) {
    std::vector<ledger::AccountOverride> accounts;
    accounts.reserve(settings.given.size());
    for (const auto& [address, given] : settings.given) accounts.push_back(given);
    return accounts;
}

/// Null if the ledger is in a folder.
LockedStore* memory_of(env::StateStore& store) {
    auto* forked = dynamic_cast<fork::ForkedStore*>(&store);
    return dynamic_cast<LockedStore*>(forked == nullptr ? &store : &forked->below());
}

}  // namespace

Chain::Chain(env::StateStore& store, const chain::Genesis& genesis, const env::Clock& clock,
             Events events)
    : store_(store),
      in_memory_(memory_of(store)),
      genesis_(genesis),
      clock_(clock),
      events_(std::move(events)) {}

Result<std::unique_ptr<Chain>> Chain::open(env::StateStore& store, const chain::Genesis& genesis,
                                           const env::Clock& clock, Events events) {
    auto ledger = ledger::Ledger::open(store, genesis, chain::newest_rules, cache_bytes);
    if (!ledger && ledger.error().code == ledger::errc::no_ledger) {
        TRY(ledger::Ledger::create(store, genesis));
        ledger = ledger::Ledger::open(store, genesis, chain::newest_rules, cache_bytes);
    }
    if (!ledger) return std::unexpected(ledger.error());
    std::unique_ptr<Chain> chain(new Chain(store, genesis, clock, std::move(events)));
    chain->ledger_ = std::move(*ledger);
    chain->begin();
    return chain;
}

void Chain::reopen() {
    ledger_.reset();
    auto opened = ledger::Ledger::open(store_, genesis_, chain::newest_rules, cache_bytes);
    CHECK(opened.has_value(), "this program has just written the ledger");
    ledger_ = std::move(*opened);
}

void Chain::begin() {
    settings_ = first_settings(ledger_->head());
    make_pool({});
}

Settings Chain::first_settings(Height height) const {
    Settings settings{
        .coinbase = genesis_.coinbase, .gas_limit = genesis_.gas_limit, .given = given_from_start_};
    // A fork continues at the time of its block, as with anvil and Hardhat.
    if (ledger::forked_from(store_))
        if (const auto header = ledger::reader_at_head(store_).header(height))
            settings.ahead_s = static_cast<int64_t>(header->timestamp) - now_s();
    return settings;
}

/// Block 0, or the block that a fork continues from.
Height Chain::first_height() const {
    return ledger::reader_at_head(store_).lowest_block();
}

ledger::LedgerView Chain::reader() const {
    return ledger::LedgerView(
        ledger::with_dev_overrides(store_.snapshot(), accounts_of(settings_)));
}

// ------------------------------------------------------------------------------------ settings

int64_t Chain::now_s() const {
    return static_cast<int64_t>(clock_.wall_millis() / 1000);
}

uint64_t Chain::moved_now_s() const {
    return static_cast<uint64_t>(std::max<int64_t>(now_s() + settings_.ahead_s, 0));
}

// Each block is later than the last: tests send quickly and expect time to pass, as with Hardhat.
uint64_t Chain::next_timestamp() const {
    const uint64_t last = head().header.timestamp;
    if (settings_.next_timestamp) return std::max(*settings_.next_timestamp, last + 1);
    if (settings_.interval_s)
        return last + (can_add(last, *settings_.interval_s) ? *settings_.interval_s : 1);
    return std::max(moved_now_s(), last + 1);
}

U256 Chain::next_base_fee() const {
    return settings_.next_base_fee.value_or(chain::next_base_fee(head().header, genesis_.fees));
}

ledger::BlockOverride Chain::next_block() const {
    ledger::BlockOverride block;
    block.number = head().header.number.value + 1;
    block.timestamp = next_timestamp();
    block.gas_limit = settings_.gas_limit;
    block.beneficiary = settings_.coinbase;
    block.prev_randao = settings_.next_prev_randao;
    block.base_fee = next_base_fee();
    return block;
}

Status Chain::check_time(uint64_t timestamp) const {
    const uint64_t last = head().header.timestamp;
    if (timestamp <= last)
        return fail(errc::time_passed,
                    fmt::format("{} is not after the newest block's time, {}", timestamp, last));
    if (timestamp > timestamp_max) return too_late();
    return {};
}

Status Chain::set_next_timestamp(uint64_t timestamp) {
    TRY(check_time(timestamp));
    settings_.next_timestamp = timestamp;
    return {};
}

Result<int64_t> Chain::set_time(uint64_t timestamp) {
    TRY(check_time(timestamp));
    const int64_t before =
        std::exchange(settings_.ahead_s, static_cast<int64_t>(timestamp) - now_s());
    settings_.next_timestamp.reset();
    return settings_.ahead_s - before;
}

Status Chain::set_interval(uint64_t seconds) {
    if (!can_add(head().header.timestamp, seconds)) return too_late();
    settings_.interval_s = seconds;
    return {};
}

Result<int64_t> Chain::increase_time(uint64_t seconds) {
    if (!can_add(moved_now_s(), seconds)) return too_late();
    return settings_.ahead_s += static_cast<int64_t>(seconds);
}

Status Chain::check_times(const BlockSeries& several) const {
    const uint64_t steps = several.begins_later ? several.count : several.count - 1;
    if (several.count == 0 || steps == 0 || several.interval_s == 0) return {};
    if (several.interval_s > timestamp_max / steps ||
        !can_add(next_timestamp(), several.interval_s * steps))
        return too_late();
    return {};
}

void Chain::set_gas_limit(uint64_t gas) {
    settings_.gas_limit = gas;
    make_pool(pool_->all());
}

Status Chain::give(const ledger::AccountOverride& account, Nonce nonce) {
    if (account.nonce && nonce == Nonce::rises)
        if (const uint64_t now = reader().account_at_head(account.address).nonce;
            *account.nonce < now)
            return fail(errc::nonce_lower, fmt::format("{}, and it is at {}", *account.nonce, now));
    if (account.balance && account.balance->bit_length() > balance_bits_max)
        return fail(errc::balance_too_large,
                    fmt::format("one account can have 2^{} - 1 at most", balance_bits_max));
    // Reads all that it changes. Later, that must not fail.
    ledger::with_dev_overrides(store_.snapshot(), {account});
    if (const auto failure = fork::take_failure()) return std::unexpected(*failure);
    merge(settings_.given[account.address], account);
    pool_->jumped(next_base_fee());
    return {};
}

Status Chain::give_from_start(const ledger::AccountOverride& account) {
    given_from_start_[account.address] = account;
    if (reader().account_at_head(account.address) != chain::new_account()) return {};
    return give(account);
}

// -------------------------------------------------------------------------------------- blocks

void Chain::make_pool(const std::vector<ledger::TransactionPtr>& pooled) {
    pool_ = std::make_unique<mempool::Mempool>(
        mempool::Limits{}, settings_.gas_limit,
        [this](const Address& address) { return reader().account_at_head(address); });
    for (const ledger::TransactionPtr& transaction : pooled)
        if (auto added = pool_->add(transaction, next_base_fee()); !added)
            pool_->drop(transaction->hash, added.error());
}

Status Chain::add(ledger::TransactionPtr transaction, mempool::Admit admit) {
    TRY(ledger::check_tag(transaction->transaction, ledger_->next_rules()));
    return pool_->add(std::move(transaction), next_base_fee(), admit);
}

std::shared_ptr<const ledger::Executed> Chain::execute_next() {
    const auto given =
        std::make_shared<const ledger::DevOverrides>(next_block(), accounts_of(settings_));
    // By the gas that they use, not by their limits: clients of a development network often leave
    // the highest limit, and expect several transactions in a block. What does not fit waits.
    const auto chosen =
        pool_->select({}, genesis_.parameters.payload_bytes_max, UINT64_MAX, next_base_fee());
    auto executed = std::make_shared<const ledger::Executed>(
        ledger_->execute({.height = head().header.number.next(),
                          .time_ms = next_timestamp() * 1000,
                          .fee_recipient = settings_.coinbase,
                          .payload_hash = {},
                          .origin = {},
                          .checkpoint = {},
                          .transactions = chosen.transactions,
                          .given = given}));
    if (!fork::has_failed()) return executed;
    reopen();  // the store has not accepted the block
    return nullptr;
}

std::shared_ptr<const ledger::Executed> Chain::add_block() {
    auto executed = execute_next();
    if (executed == nullptr) return nullptr;
    settings_.ahead_s = static_cast<int64_t>(executed->block.header.timestamp) - now_s();
    settings_.next_timestamp.reset();
    settings_.next_base_fee.reset();
    settings_.next_prev_randao.reset();
    settings_.given.clear();
    pool_->executed(executed->block.transactions, next_base_fee(), executed->changed);
    for (const ledger::SkippedTransaction& left_out : executed->left_out)
        if (!left_out.may_fit_later) pool_->drop(left_out.transaction->hash, left_out.reason);
    return executed;
}

std::shared_ptr<const ledger::Executed> Chain::mine() {
    auto executed = add_block();
    if (executed != nullptr) events_.on_block(executed);
    return executed;
}

Status Chain::mine_many(const BlockSeries& several) {
    TRY(check_times(several));
    for (uint64_t i = 0; i < several.count; ++i) {
        const uint64_t last = head().header.timestamp;
        if (several.interval_s > 0 && (i > 0 || several.begins_later))
            settings_.next_timestamp =
                (i > 0 ? last : std::max(moved_now_s(), last)) + several.interval_s;
        const auto executed = add_block();
        if (executed == nullptr) return {};  // the caller gets the reason
        if (i + 1 == several.count || !executed->block.transactions.empty())
            events_.on_block(executed);
        const uint64_t left = several.count - i - 1;
        if (executed->block.transactions.empty() && left > 2 * real_blocks)
            i += skip_empty(left - real_blocks, several.interval_s);
    }
    return {};
}

/// Returns how many were added: none if the pool has transactions for them.
uint64_t Chain::skip_empty(uint64_t count, uint64_t seconds) {
    const chain::Block& last = head();
    if (in_memory_ == nullptr || pool_->ready() > 0 || !last.header.base_fee_per_gas.fits_u64())
        return 0;
    if (seconds == 0) seconds = std::max<uint64_t>(settings_.interval_s.value_or(1), 1);
    if (!can_add(last.header.timestamp, 0) || seconds > timestamp_max / count ||
        !can_add(last.header.timestamp, seconds * count))
        return 0;
    const auto row = std::make_shared<const EmptyBlocks>(last, count, seconds, genesis_.fees);
    in_memory_->add(row);
    store_.write({{env::Column::meta, to_bytes(view_of(ledger::keys::head)),
                   ledger::encode_head({row->newest(), row->hash(row->newest())})}});
    reopen();
    settings_.ahead_s = static_cast<int64_t>(head().header.timestamp) - now_s();
    return count;
}

Chain::Preview Chain::preview() {
    const Height head = ledger_->head();
    auto executed = execute_next();
    auto view = store_.snapshot();
    if (executed == nullptr) return {.executed = nullptr, .view = std::move(view)};
    const auto taken = ledger_->roll_back(head);
    CHECK(taken.has_value(), "what is not final can be rolled back");
    return {.executed = std::move(executed), .view = std::move(view)};
}

// ----------------------------------------------------------------------------------- snapshots

uint64_t Chain::take_snapshot() {
    snapshots_[next_snapshot_] = {.height = ledger_->head(),
                                  .settings = settings_,
                                  .taken_s = now_s(),
                                  .pooled = pool_->all()};
    return next_snapshot_++;
}

bool Chain::restore_snapshot(uint64_t number) {
    const auto found = snapshots_.find(number);
    if (found == snapshots_.end()) return false;
    Snapshot snapshot = std::move(found->second);
    snapshots_.erase(found, snapshots_.end());
    // Time continues from that of the snapshot.
    snapshot.settings.ahead_s -= now_s() - snapshot.taken_s;
    go_back(snapshot.height, std::move(snapshot.settings), snapshot.pooled);
    return true;
}

bool Chain::remove_blocks(uint64_t count) {
    if (count > ledger_->head().value - first_height().value) return false;
    const Height height = ledger_->head() - count;
    std::erase_if(snapshots_, [&](const auto& one) { return one.second.height > height; });
    go_back(height, settings_, pool_->all());
    return true;
}

void Chain::reset() {
    snapshots_.clear();
    const Height first = first_height();
    go_back(first, first_settings(first), {});
}

void Chain::restart(const std::function<void()>& create) {
    reset();
    // Listeners may have kept the first block too.
    events_.on_rolled_back(std::make_shared<const ledger::RolledBack>(
        ledger::RolledBack{.blocks = {head()}, .receipts = {{}}}));
    ledger_.reset();
    create();
    reopen();
    begin();
}

// No block is ever certified here, so the ledger keeps the undo data of all.
void Chain::go_back(Height height, Settings settings,
                    const std::vector<ledger::TransactionPtr>& pooled) {
    ledger::RolledBack taken;
    while (ledger_->head() > height) take_back(height, taken);
    settings_ = std::move(settings);
    make_pool(pooled);
    if (!taken.blocks.empty())
        events_.on_rolled_back(std::make_shared<const ledger::RolledBack>(std::move(taken)));
}

/// Rolls back to `height`, or to the highest row of computed blocks, or below that row. Of such a
/// row, `taken` gets only the lowest block, which shows how far the chain went back.
void Chain::take_back(Height height, ledger::RolledBack& taken) {
    const auto row = in_memory_ == nullptr ? nullptr : in_memory_->newest_row();
    if (row == nullptr || ledger_->head() > row->newest()) {
        auto more = ledger_->roll_back(row == nullptr ? height : std::max(height, row->newest()));
        CHECK(more.has_value(), "what is not final can be rolled back");
        taken.blocks.insert(taken.blocks.begin(), more->blocks.begin(), more->blocks.end());
        taken.receipts.insert(taken.receipts.begin(), more->receipts.begin(), more->receipts.end());
        return;
    }
    const Height below = std::max(height, row->first().previous());
    taken.blocks.insert(
        taken.blocks.begin(),
        {.header = row->header(below.next()), .hash = row->hash(below.next()), .transactions = {}});
    taken.receipts.insert(taken.receipts.begin(), std::vector<chain::Receipt>{});
    in_memory_->remove_newest_row();
    if (below >= row->first()) {
        auto rest = std::make_shared<EmptyBlocks>(*row);
        rest->cut(below);
        in_memory_->add(std::move(rest));
    }
    store_.write({{env::Column::meta, to_bytes(view_of(ledger::keys::head)),
                   ledger::encode_head({below, row->hash(below)})}});
    reopen();
}

}  // namespace holdfast::dev
