// A value that is not in the cache was changed by no unstored block, so the store's is right.
#include "ledger/state/live_state.h"

#include "base/check.h"
#include "chain/rlp.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"
#include "ledger/state/value_cache.h"

namespace holdfast::ledger {
namespace {

using env::Column;

constexpr size_t values_read_ahead = 256;
/// So a block takes at most some 50 ms longer for it.
constexpr size_t read_ahead_in_block_max = 65'536;

U256 slot_from(const std::optional<Bytes>& stored) {
    if (!stored) return {};
    const auto value = U256::from_big_endian(*stored);
    CHECK(value.has_value(), "the store gives back the slots that we wrote");
    return *value;
}

/// Calls `visit(account, key)` and `visit(value, account_key, slot_key)`.
void each_change_in(const JournaledState& state, const auto& visit) {
    for (const auto& [address, account] : state.accounts())  // Any order: it is for a cache.
        if (account.now != account.before) visit(account.now, account.key);
    for (const auto& [address, slots] : state.slots()) {  // Any order: as above.
        const Hash32& account_key = state.accounts().at(address).key;
        for (const auto& [key, slot] : slots)  // Any order: as above.
            if (slot.now != slot.before) visit(slot.now, account_key, slot.hashed_key);
    }
}

}  // namespace

chain::Account account_from(const std::optional<Bytes>& stored) {
    if (!stored) return chain::new_account();
    auto account = chain::decode_account(*stored);
    CHECK(account.has_value(), "the store gives back the accounts that we wrote");
    return *account;
}

std::optional<Bytes> stored_form(const chain::Account& account) {
    if (account.is_empty()) return std::nullopt;
    return chain::encode_account(account);
}

std::optional<Bytes> stored_form(const U256& slot) {
    if (slot.is_zero()) return std::nullopt;
    return slot.to_minimal_bytes();
}

std::optional<Bytes> slot_trie_value(const U256& value) {
    if (value.is_zero()) return std::nullopt;
    chain::rlp::Encoder encoder(1 + Hash32::size_bytes);
    encoder.number(value);
    return encoder.take();
}

LiveState::LiveState(const env::StateView& store, uint64_t seed, size_t cache_bytes)
    : store_(&store),
      is_forked_(is_forked(store)),
      values_(std::make_unique<ValueCache>(cache_bytes, seed)) {}

LiveState::~LiveState() = default;

void LiveState::begin(const env::StateView& store, Height stored, Height next) {
    store_ = &store;
    read_ahead_ = 0;
    values_->set_heights(stored, next);
    unstored_code_.erase(unstored_code_.begin(), unstored_code_.upper_bound(stored));
}

void LiveState::apply(const JournaledState& state) {
    if (!state.new_code().empty()) unstored_code_[state.block().number] = state.new_code();
    each_change_in(state, [this](const auto& /*value*/, const auto&... keys) { expect(keys...); });
    each_change_in(
        state, [this](const auto& value, const auto&... keys) { values_->put(keys..., value); });
}

void LiveState::expect(const Hash32& key) {
    values_->prefetch(key);
}

void LiveState::expect(const Hash32& account_key, const Hash32& slot_key) {
    values_->prefetch(account_key, slot_key);
}

void LiveState::set_storage_root(const Hash32& account_key, const Hash32& root) {
    auto cached = values_->find(account_key);
    if (!cached) return;
    cached->storage_root = root;
    values_->put(account_key, *cached);
}

void LiveState::set_slot(const Hash32& account_key, const Hash32& slot_key, const U256& value) {
    values_->put(account_key, slot_key, value);
}

chain::Account LiveState::account(const Hash32& key) {
    if (const auto cached = values_->find(key)) return *cached;
    const auto stored = store_->get(Column::accounts, key.view());
    const chain::Account account = account_from(stored);
    if (stored && ValueCache::is_narrow(account) && reads_ahead()) read_accounts_from(key);
    values_->put(key, account);
    return account;
}

U256 LiveState::slot(const Hash32& account_key, const Hash32& slot_key) {
    if (const auto cached = values_->find(account_key, slot_key)) return *cached;
    const Bytes key = keys::joined(account_key.view(), slot_key.view());
    const U256 value = slot_from(store_->get(Column::slots, key));
    if (!value.is_zero() && ValueCache::is_narrow(value) && reads_ahead())
        read_slots_from(account_key, key);
    values_->put(account_key, slot_key, value);
    return value;
}

// Until the cache is full, the next values are read too, up to one that it has: finding the place
// in a table takes as long as reading fifty values there.
bool LiveState::reads_ahead() const {
    return !is_forked_ && !values_->was_full() && read_ahead_ < read_ahead_in_block_max;
}

void LiveState::read_accounts_from(const Hash32& key) {
    size_t count = 0;
    store_->scan(Column::accounts, key.view(), [&](ByteView its_key, ByteView stored) {
        const auto other = Hash32::from(its_key);
        const chain::Account account = account_from(to_bytes(stored));
        if (!other || !ValueCache::is_narrow(account) || values_->find(*other)) return false;
        values_->put(*other, account);
        return ++count < values_read_ahead;
    });
    read_ahead_ += count;
}

void LiveState::read_slots_from(const Hash32& account_key, ByteView key) {
    size_t count = 0;
    store_->scan(Column::slots, key, [&](ByteView its_key, ByteView stored) {
        if (its_key.size() != key.size() ||
            !equal(its_key.first(Hash32::size_bytes), account_key.view()))
            return false;
        const auto other = Hash32::from(its_key.last(Hash32::size_bytes));
        const U256 value = slot_from(to_bytes(stored));
        if (!other || !ValueCache::is_narrow(value) || values_->find(account_key, *other))
            return false;
        values_->put(account_key, *other, value);
        return ++count < values_read_ahead;
    });
    read_ahead_ += count;
}

Bytes LiveState::code(const Hash32& code_hash) {
    for (const auto& [height, codes] : unstored_code_)
        if (const auto found = codes.find(code_hash); found != codes.end()) return found->second;
    return store_->get(Column::code, code_hash.view()).value_or(Bytes{});
}

chain::Account PastState::account(const Hash32& key) {
    return account_from(value_after(view_, Column::accounts, key.view(), height_, head_));
}

U256 PastState::slot(const Hash32& account_key, const Hash32& slot_key) {
    const Bytes key = keys::joined(account_key.view(), slot_key.view());
    return slot_from(value_after(view_, Column::slots, key, height_, head_));
}

Bytes PastState::code(const Hash32& code_hash) {
    // Stored by its hash, so never overwritten.
    return view_.get(Column::code, code_hash.view()).value_or(Bytes{});
}

}  // namespace holdfast::ledger
