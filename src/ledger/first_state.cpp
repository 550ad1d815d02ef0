// The initial state of a ledger: from its genesis, or from the accounts of another network.
#include "ledger/first_state.h"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "chain/errors.h"
#include "crypto/hash.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/contracts/contract.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/contracts/used_names.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger.h"
#include "ledger/state/live_state.h"
#include "ledger/state/sorted_trie.h"
#include "ledger/state/state_tries.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

// Accounts are added in the order of their keys: so each batch changes one part of the trie, and no
// written node is read again.

using env::Column;

constexpr size_t accounts_at_once = 4096;

using AllocEntry = std::pair<Hash32, const std::pair<const Address, chain::GenesisAccount>*>;

std::vector<AllocEntry> by_key(const chain::Genesis& genesis) {
    std::vector<AllocEntry> accounts;
    accounts.reserve(genesis.alloc.size());
    for (const auto& given : genesis.alloc)
        accounts.emplace_back(crypto::keccak256(given.first.view()), &given);
    std::ranges::sort(accounts);
    return accounts;
}

/// The empty state below genesis.
class NoState final : public StateSource {
  public:
    chain::Account account(const Hash32& /*key*/) override { return chain::new_account(); }
    U256 slot(const Hash32& /*account_key*/, const Hash32& /*slot_key*/) override { return {}; }
    Bytes code(const Hash32& /*code_hash*/) override { return {}; }
};

void put_account(JournaledState& state, const Address& address,
                 const chain::GenesisAccount& given) {
    chain::Account account = chain::new_account();
    account.nonce = given.nonce;
    account.balance = given.balance;
    if (!given.code.empty()) account.code_hash = crypto::keccak256(given.code);
    state.put_account(address, account, given.code);
    for (const auto& [key, value] : given.storage)
        state.set_storage(address, key, U256::from_big_endian(value.view()).value_or(U256{}));
}

void put_native_contracts(JournaledState& state, const chain::Genesis& genesis,
                          const Rules& rules) {
    for (const NativeContract& native : native_contracts())
        // For these, alloc of genesis decides; see put_native_code.
        if (native.is_there(rules) && native.address != links_address() &&
            native.address != rights_address())
            put_native_code(state, native.address);
    store_genesis_members(state, genesis.members);
    if (rules.has_stakes()) store_genesis_stakes(state, genesis);
}

}  // namespace

void put_previous_hashes(Host& state, const chain::PreviousChain& previous) {
    Height number = previous.last.next() - previous.hashes.size();
    for (const Hash32& hash : previous.hashes) {
        keep_block_hash(state, number, hash);
        ++number;
    }
}

void erase_leftovers(env::StateStore& store) {
    bool is_begun = false;
    store.scan(Column::accounts, {}, [&](ByteView, ByteView) {
        is_begun = true;
        return false;
    });
    if (!is_begun) return;
    // Accounts last: without them, a restart does not look for the others.
    for (const Column column :
         {Column::slots, Column::code, Column::account_trie, Column::slot_trie, Column::accounts})
        erase_column(store, column);
}

Hash32 put_first_state(env::StateStore& store, const chain::Genesis& genesis, const Rules& rules,
                       const BlockContext& block, env::Batch& last) {
    StateTries tries(store, 0);
    NoState nothing;
    if (genesis.imported)
        tries.reset(genesis.imported->root);
    else
        erase_leftovers(store);
    const std::vector<AllocEntry> accounts = by_key(genesis);
    for (std::span rest(accounts); !rest.empty();) {
        const auto some = rest.first(std::min(rest.size(), accounts_at_once));
        rest = rest.subspan(some.size());
        JournaledState state(nothing, block);
        for (const auto& [key, given] : some) put_account(state, given->first, given->second);
        env::Batch batch;
        tries.commit(state, nullptr, batch);
        store.write(std::move(batch));
    }
    // A previous network may have some of these contracts, with storage that must stay.
    PastState stored(store);
    JournaledState state(genesis.previous ? static_cast<StateSource&>(stored) : nothing, block);
    put_native_contracts(state, genesis, rules);
    if (genesis.previous) put_previous_hashes(state, *genesis.previous);
    return tries.commit(state, nullptr, last).root;
}

// First all flat columns, in the order of arrival; then the tries, in the order of the store.

namespace {

using env::Column;

constexpr size_t batch_items_max = 65'536;
constexpr size_t items_at_once = 8192;

/// Visits a whole column in the order of its keys, some at a time, so that `visit` can write to the
/// store.
void each_in(const env::StateView& store, Column column,
             const std::function<void(const Bytes& key, const Bytes& value)>& visit) {
    std::vector<std::pair<Bytes, Bytes>> some;
    Bytes from;
    do {
        some.clear();
        store.scan(column, from, [&](ByteView key, ByteView value) {
            some.emplace_back(to_bytes(key), to_bytes(value));
            return some.size() < items_at_once;
        });
        for (const auto& [key, value] : some) visit(key, value);
        if (some.empty()) return;
        from = std::move(some.back().first);
        from.push_back(0);
    } while (some.size() == items_at_once);
}

Hash32 hash_at(ByteView key, size_t at) {
    return Hash32::from(key.subspan(at, Hash32::size_bytes)).value_or(Hash32{});
}

}  // namespace

AccountImport::AccountImport(env::StateStore& store) : store_(store) {
    erase_leftovers(store);
}

void AccountImport::put(Column column, Bytes key, std::optional<Bytes> value) {
    batch_.push_back({column, std::move(key), std::move(value)});
    if (batch_.size() >= batch_items_max) write();
}

// Sorted by key, a batch takes the store half the time.
void AccountImport::write() {
    std::ranges::sort(batch_, [](const env::BatchItem& a, const env::BatchItem& b) {
        return std::tie(a.column, a.key) < std::tie(b.column, b.key);
    });
    store_.write(std::exchange(batch_, {}));
}

void AccountImport::add(const ImportedAccount& given) {
    chain::Account account = chain::new_account();
    account.nonce = given.nonce;
    account.balance = given.balance;
    if (!given.code.empty()) {
        account.code_hash = crypto::keccak256(given.code);
        put(Column::code, to_bytes(account.code_hash.view()), given.code);
    }
    // Empty accounts are not stored. [EIP-161]
    if (account.is_empty()) return empty_.push_back(given.key);
    ++added_;
    if (supply_) supply_ = checked_add(*supply_, given.balance);
    put(Column::accounts, to_bytes(given.key.view()), stored_form(account));
    for (const auto& [slot, value] : given.slots)
        if (!value.is_zero())
            put(Column::slots, keys::joined(given.key.view(), slot.view()), stored_form(value));
}

/// Builds the tries of accounts with storage, and stores their roots.
void AccountImport::finish_slots() {
    std::optional<Hash32> owner;
    SortedTrie slots(KeptNodes::with_many_keys, [&](const Bytes& path, const Bytes& record) {
        put(Column::slot_trie, keys::joined(owner->view(), path), record);
    });
    const auto end_owner = [&] {
        if (!owner) return;
        chain::Account account = account_from(store_.get(Column::accounts, owner->view()));
        account.storage_root = slots.finish();
        put(Column::accounts, to_bytes(owner->view()), stored_form(account));
    };
    each_in(store_, Column::slots, [&](const Bytes& key, const Bytes& value) {
        if (const Hash32 its_owner = hash_at(key, 0); owner != its_owner) {
            end_owner();
            owner = its_owner;
        }
        slots.add(hash_at(key, Hash32::size_bytes),
                  slot_trie_value(U256::from_big_endian(value).value_or(U256{})).value());
    });
    end_owner();
    write();
}

Result<chain::ImportedAccounts> AccountImport::finish() {
    write();
    finish_slots();
    SortedTrie accounts(KeptNodes::with_many_keys, [this](const Bytes& path, const Bytes& record) {
        put(Column::account_trie, path, record);
    });
    uint64_t found = 0;
    each_in(store_, Column::accounts, [&](const Bytes& key, const Bytes& stored) {
        ++found;
        accounts.add(hash_at(key, 0), stored);
    });
    const Hash32 root = accounts.finish();
    if (found != added_)
        return fail(chain::errc::genesis_invalid,
                    fmt::format("{} accounts, of which {} are different ones", added_, found));
    if (!supply_)
        return fail(chain::errc::genesis_invalid, "the balances add up to more than 2^256-1");
    put(Column::meta, to_bytes(keys::imported), to_bytes(root.view()));
    write();
    store_.flush();
    return chain::ImportedAccounts{.root = root, .supply = *supply_};
}

Hash32 AccountImport::root_with_empty_accounts() {
    std::ranges::sort(empty_);
    empty_.erase(std::ranges::unique(empty_).begin(), empty_.end());
    SortedTrie accounts(KeptNodes::with_many_keys, [](const Bytes&, const Bytes&) {});
    const Bytes nothing = chain::encode_account(chain::new_account());
    auto next = empty_.begin();
    each_in(store_, Column::accounts, [&](const Bytes& key, const Bytes& stored) {
        const Hash32 hash = hash_at(key, 0);
        for (; next != empty_.end() && *next <= hash; ++next)
            if (*next != hash) accounts.add(*next, nothing);
        accounts.add(hash, stored);
    });
    for (; next != empty_.end(); ++next) accounts.add(*next, nothing);
    return accounts.finish();
}

bool is_carried_over(const Address& native_contract) {
    return native_contract == rights_address() || native_contract == names_address();
}

Status take_import(env::StateStore& store, const chain::Genesis& genesis, const Rules& rules) {
    const auto root = store.get(Column::meta, view_of(keys::imported));
    if (!root || !equal(*root, genesis.imported->root.view()))
        return fail(errc::no_import,
                    "genesis names those of root " + to_hex0x(genesis.imported->root.view()));
    std::vector<Address> others;
    for (const NativeContract& native : native_contracts())
        if (native.is_there(rules) && !(genesis.previous && is_carried_over(native.address)))
            others.push_back(native.address);
    for (const auto& [address, account] : genesis.alloc) others.push_back(address);
    for (const Address& address : others)
        if (store.get(Column::accounts, crypto::keccak256(address.view()).view()))
            return fail(chain::errc::genesis_invalid,
                        "imported, and yet to be made: " + to_hex0x(address.view()));
    // From here on the import is changed: if the creation is interrupted, import again.
    store.write({{Column::meta, to_bytes(keys::imported), std::nullopt}});
    return {};
}

}  // namespace holdfast::ledger
