// Changes on top of a source, and the journal that reverts them.
#include "ledger/state/journaled_state.h"

#include <algorithm>

#include "base/check.h"
#include "base/overload.h"
#include "crypto/batch.h"
#include "crypto/hash.h"

namespace holdfast::ledger {

JournaledState::JournaledState(StateSource& source, const BlockContext& block, uint64_t seed)
    : source_(source), block_(block), accounts_(SeededHasher{seed}), slots_(SeededHasher{seed}) {}

JournaledState::AccountEntry& JournaledState::entry(const Address& address) {
    if (AccountEntry* found = accounts_.writable(address)) return *found;
    return add(address, crypto::keccak256_of_recent(address.view()));
}

JournaledState::AccountEntry& JournaledState::add(const Address& address, const Hash32& key) {
    source_.prepare_account(address);
    const chain::Account before = source_.account(key);
    return accounts_.add(address, {.key = key, .before = before, .now = before});
}

void JournaledState::expect(const std::vector<Address>& accounts) {
    accounts_.reserve(accounts.size());
    std::vector<ByteView> addresses;
    addresses.reserve(accounts.size());
    for (const Address& address : accounts)
        if (!accounts_.contains(address)) addresses.push_back(address.view());
    std::vector<Hash32> keys(addresses.size());
    crypto::keccak256_each(addresses, keys);
    for (const Hash32& key : keys) source_.expect(key);
    for (size_t i = 0; i < keys.size(); ++i) {
        const Address address = Address::from(addresses[i]).value();
        if (!accounts_.contains(address)) add(address, keys[i]);
    }
}

void JournaledState::expect(const Address& address, std::span<const Hash32> keys) {
    if (keys.empty()) return;
    std::vector<ByteView> views;
    views.reserve(keys.size());
    for (const Hash32& key : keys) views.push_back(key.view());
    std::vector<Hash32> hashed(keys.size());
    crypto::keccak256_each(views, hashed);
    const Hash32& account_key = entry(address).key;
    for (const Hash32& one : hashed) source_.expect(account_key, one);
    Slots& slots = slots_of(address);
    slots.reserve(slots.size() + keys.size());
    for (size_t i = 0; i < keys.size(); ++i)
        if (!slots.contains(keys[i])) add(address, slots, keys[i], hashed[i]);
}

JournaledState::AccountEntry& JournaledState::writable(const Address& address) {
    AccountEntry& found = entry(address);
    journal_.emplace_back(AccountUndo{&found, found.now});
    return found;
}

JournaledState::Slots& JournaledState::slots_of(const Address& address) {
    if (Slots* found = slots_.writable(address)) return *found;
    return slots_.add(address, Slots(slots_.hasher()));
}

JournaledState::SlotEntry& JournaledState::add(const Address& address, Slots& slots,
                                               const Hash32& key, const Hash32& hashed) {
    source_.prepare_slot(address, key);
    const U256 value = source_.slot(entry(address).key, hashed);
    return slots.add(key, {.hashed_key = hashed, .before = value, .original = {}, .now = value});
}

JournaledState::SlotEntry& JournaledState::slot_entry(const Address& address, const Hash32& key) {
    if (last_.slot != nullptr && last_.key == key && last_.address == address) return *last_.slot;
    Slots& slots = slots_of(address);
    SlotEntry* found = slots.writable(key);
    if (found == nullptr)
        found = &add(address, slots, key, crypto::keccak256_of_recent(key.view()));
    last_ = {address, key, found};
    return *found;
}

Hash32 JournaledState::read_prev_randao() {
    has_read_prev_randao_ = true;
    return block_.prev_randao;
}

void JournaledState::correct_storage_root(const Address& address, const Hash32& root) {
    if (AccountEntry* found = accounts_.writable(address))
        found->before.storage_root = found->now.storage_root = root;
}

Bytes JournaledState::code(const Address& address) {
    const Hash32 hash = entry(address).now.code_hash;
    const auto fresh = new_code_.find(hash);
    return fresh != new_code_.end() ? fresh->second : source_.code(hash);
}

U256 JournaledState::storage(const Address& address, const Hash32& key) {
    return slot_entry(address, key).now;
}

void JournaledState::set_nonce(const Address& address, uint64_t nonce) {
    writable(address).now.nonce = nonce;
}

void JournaledState::add_balance(const Address& address, const U256& amount) {
    // Adding nothing must not touch, let alone create, the account. [EIP-161]
    if (amount.is_zero()) return;
    U256& balance = writable(address).now.balance;
    const auto sum = checked_add(balance, amount);
    CHECK(sum.has_value(),
          "the genesis supply fits 256 bits, and so does what is issued beside it");
    balance = *sum;
}

void JournaledState::take_balance(const Address& address, const U256& amount) {
    if (amount.is_zero()) return;
    U256& balance = writable(address).now.balance;
    const auto rest = checked_sub(balance, amount);
    CHECK(rest.has_value(), "funds are looked at before they are taken");
    balance = *rest;
}

void JournaledState::set_storage(const Address& address, const Hash32& key, const U256& value) {
    SlotEntry& slot = slot_entry(address, key);
    if (slot.now == value) return;
    if (slot.written_in != transaction_) {
        slot.original = slot.now;
        slot.written_in = transaction_;
        slot.noted = 0;
    }
    // Reverting always goes back to a snapshot, so values in between are not needed.
    if (slot.noted <= snapshot_) {
        journal_.emplace_back(SlotUndo{&slot, slot.now, slot.noted});
        slot.noted = journal_.size();
    }
    slot.now = value;
}

void JournaledState::set_code(const Address& address, Bytes code) {
    const Hash32 hash = crypto::keccak256(code);
    writable(address).now.code_hash = hash;
    // Found only by its hash, so it can stay when the change is reverted.
    if (!code.empty()) new_code_.insert_or_assign(hash, std::move(code));
}

U256 JournaledState::original_storage(const Address& address, const Hash32& key) {
    const SlotEntry& slot = slot_entry(address, key);
    return slot.written_in == transaction_ ? slot.original : slot.now;
}

void JournaledState::set(uint64_t& place, uint64_t value) {
    journal_.emplace_back(NumberUndo{&place, place});
    place = value;
}

bool JournaledState::access(const Address& address) {
    uint64_t& accessed = entry(address).accessed_in;
    if (accessed == transaction_) return false;
    set(accessed, transaction_);
    return true;
}

bool JournaledState::access(const Address& address, const Hash32& key) {
    uint64_t& accessed = slot_entry(address, key).accessed_in;
    if (accessed == transaction_) return false;
    set(accessed, transaction_);
    return true;
}

U256 JournaledState::transient(const Address& address, const Hash32& key) {
    const auto slot = transient_.find({address, key});
    return slot != transient_.end() ? slot->second : U256{};
}

void JournaledState::set_transient(const Address& address, const Hash32& key, const U256& value) {
    U256& slot = transient_[{address, key}];
    journal_.emplace_back(TransientUndo{{address, key}, slot});
    slot = value;
}

void JournaledState::set_refund(uint64_t gas) {
    set(refund_, gas);
}

void JournaledState::note_created(const Address& address) {
    set(entry(address).created_in, transaction_);
}

void JournaledState::remove_created(const Address& address) {
    // Contracts are created only where there is no storage, so all of it was written here.
    if (const auto slots = slots_.find(address); slots != slots_.end())
        for (const auto& [key, slot] : slots->second) set_storage(address, key, {});
    writable(address).now = chain::new_account();
}

void JournaledState::emit(chain::Log log) {
    journal_.emplace_back(LogUndo{});
    logs_.push_back(std::move(log));
}

void JournaledState::revert_to(size_t snapshot) {
    CHECK(snapshot <= journal_.size(), "a snapshot lies in the past");
    while (journal_.size() > snapshot) {
        std::visit(Overload{
                       [](const AccountUndo& was) { was.entry->now = was.value; },
                       [](const SlotUndo& was) {
                           was.entry->now = was.value;
                           was.entry->noted = was.noted;
                       },
                       [](const NumberUndo& was) { *was.place = was.value; },
                       [this](const TransientUndo& was) { transient_[was.slot] = was.value; },
                       [this](LogUndo) { logs_.pop_back(); },
                   },
                   journal_.back());
        journal_.pop_back();
    }
    snapshot_ = snapshot;
}

void JournaledState::put_account(const Address& address, const chain::Account& account,
                                 Bytes code) {
    writable(address).now = account;
    if (!code.empty()) new_code_.insert_or_assign(account.code_hash, std::move(code));
}

std::vector<chain::AccessListEntry> JournaledState::accessed() const {
    std::map<Address, std::vector<Hash32>> found;
    // Any order: the map sorts them.
    for (const auto& [address, account] : accounts_)
        if (account.accessed_in == transaction_) found.try_emplace(address);
    // Any order: as above, and the keys are sorted below.
    for (const auto& [address, slots] : slots_)
        for (const auto& [key, slot] : slots)
            if (slot.accessed_in == transaction_) found[address].push_back(key);
    std::vector<chain::AccessListEntry> entries;
    entries.reserve(found.size());
    for (auto& [address, keys] : found) {
        std::ranges::sort(keys);
        entries.push_back({address, std::move(keys)});
    }
    return entries;
}

std::vector<chain::Log> JournaledState::end_transaction() {
    journal_.clear();
    snapshot_ = 0;
    transient_.clear();
    refund_ = 0;
    ++transaction_;
    return std::exchange(logs_, {});
}

}  // namespace holdfast::ledger
