// Both kinds of folder have a store in the layout of a ledger, so its records are copied by their
// hashed keys, and no address needs to be known.
#include "app/config/history_folder.h"

#include <set>

#include <fmt/format.h>

#include "app/config/config.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "crypto/hash.h"
#include "ledger/contracts/contract.h"
#include "ledger/first_state.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/state/live_state.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

std::set<Hash32> keys_left_behind(const HistoryFolder& history) {
    std::set<Hash32> keys;
    if (history.ledger)
        for (const ledger::NativeContract& native : ledger::native_contracts())
            if (!ledger::is_carried_over(native.address))
                keys.insert(crypto::keccak256(native.address.view()));
    return keys;
}

ledger::ImportedAccount stored_account(const env::StateView& view, const Hash32& key,
                                       ByteView record) {
    const chain::Account stored = ledger::account_from(to_bytes(record));
    ledger::ImportedAccount account{.key = key, .nonce = stored.nonce, .balance = stored.balance};
    if (stored.code_hash != chain::new_account().code_hash)
        account.code = view.get(env::Column::code, stored.code_hash.view()).value_or(Bytes{});
    if (stored.storage_root == chain::new_account().storage_root) return account;
    view.scan(env::Column::slots, key.view(), [&](ByteView slot, ByteView value) {
        if (!equal(slot.first(Hash32::size_bytes), key.view())) return false;
        account.slots.emplace_back(
            Hash32::from(slot.subspan(Hash32::size_bytes)).value_or(Hash32{}),
            U256::from_big_endian(value).value_or(U256{}));
        return true;
    });
    return account;
}

}  // namespace

Result<chain::PreviousChain> HistoryFolder::end() const {
    const ledger::LedgerView chain = reader();
    chain::PreviousChain end{.last = chain.head(), .hashes = {}};
    const uint64_t count = std::min(end.last.value + 1, chain::PreviousChain::hashes_max);
    for (Height height = end.last.next() - count; height <= end.last; ++height) {
        const auto hash = chain.block_hash(height);
        if (!hash)
            return fail(errc::history_missing,
                        fmt::format("{} lacks block {}", path.string(), height),
                        "use a backup with all blocks");
        end.hashes.push_back(*hash);
    }
    return end;
}

Status HistoryFolder::check_leads_to(const chain::Genesis& genesis) const {
    if (!genesis.previous)
        return fail(errc::history_other, "this ledger continues no other network",
                    "leave out --history, and the setting store.history");
    const ledger::LedgerView chain = reader();
    const Hash32 hash = chain.block_hash(chain.head()).value_or(Hash32{});
    const auto& [last, hashes] = *genesis.previous;
    if (chain.head() == last && hash == hashes.back()) return {};
    return fail(errc::history_other,
                fmt::format("{} ends with block {}, {}. The ledger continues after block {}, {}",
                            path.string(), chain.head(), to_hex0x(hash.view()), last,
                            to_hex0x(hashes.back().view())));
}

bool is_history_folder(const fs::path& folder) {
    return !folder.empty() &&
           (storage::is_there(store_folder(folder)) || storage::is_there(folder / "config.toml"));
}

Result<HistoryFolder> open_history(const fs::path& folder) {
    const auto missing = [&folder] {
        return fail(errc::history_missing,
                    folder.string() + " has no imported chain, and no restored backup");
    };
    if (!is_history_folder(folder)) return missing();
    HistoryFolder history{.path = folder};
    fs::path data = folder;
    if (storage::is_there(folder / "config.toml")) {
        const Config config = TRY(read_config(folder / "config.toml"));
        history.ledger = TRY(read_genesis(config.path(config.genesis)));
        data = config.path(config.data);
    }
    // A node has it open next to its own store, and reads it seldom.
    history.store = TRY(storage::open_rocks_store(
        store_folder(data), {.cache_bytes = 16 << 20, .open_files_max = 64, .read_only = true}));
    const bool is_known = history.ledger
                              ? history.reader().genesis() == chain::genesis_hash(*history.ledger)
                              : ledger::forks_in(*history.store).has_value();
    if (!is_known) return missing();
    return history;
}

Result<CopiedAccounts> copy_last_state(const HistoryFolder& history, env::StateStore& into) {
    const std::set<Hash32> left_behind = keys_left_behind(history);
    ledger::AccountImport import(into);
    history.store->scan(env::Column::accounts, {}, [&](ByteView key, ByteView record) {
        if (const auto hash = Hash32::from(key); hash && !left_behind.contains(*hash))
            import.add(stored_account(*history.store, *hash, record));
        return true;
    });
    const auto in_genesis = TRY(import.finish());
    const CopiedAccounts copied{.in_genesis = in_genesis, .count = import.accounts()};
    if (history.ledger) return copied;
    const ledger::LedgerView chain = history.reader();
    const Hash32 root = chain.header(chain.head()).value_or(chain::Header{}).state_root;
    if (root == copied.in_genesis.root || root == import.root_with_empty_accounts()) return copied;
    return fail(errc::history_other,
                fmt::format("the accounts in {} do not have the state root of block {}",
                            history.path.string(), chain.head()),
                "if the folder is damaged, import the chain into a new one. An account with "
                "storage, but without code, nonce and money, cannot move in");
}

}  // namespace holdfast::app
