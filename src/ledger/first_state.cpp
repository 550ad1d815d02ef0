// Accounts are added in the order of their keys: so each batch changes one part of the trie, and no
// written node is read again.
#include "ledger/first_state.h"

#include <algorithm>
#include <span>

#include "crypto/hash.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/history/block_records.h"
#include "ledger/state/state_tries.h"

namespace holdfast::ledger {
namespace {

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
    chain::Account contract = chain::new_account();
    contract.nonce = 1;  // as for each contract [EIP-161]
    contract.code_hash = crypto::keccak256(native_code_marker);
    for (const NativeContract& native : native_contracts())
        // For these, alloc of genesis decides; see put_native_code.
        if (native.is_there(rules) && native.address != links_address() &&
            native.address != rights_address())
            state.put_account(native.address, contract, to_bytes(ByteView(native_code_marker)));
    store_genesis_members(state, genesis.members);
    if (rules.has_stakes()) store_genesis_stakes(state, genesis);
}

}  // namespace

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
    JournaledState state(nothing, block);
    put_native_contracts(state, genesis, rules);
    return tries.commit(state, nullptr, last).root;
}

}  // namespace holdfast::ledger
