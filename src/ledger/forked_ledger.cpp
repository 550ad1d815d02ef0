// Writes the records of the first block, as if all before it were pruned.
#include "ledger/forked_ledger.h"

#include "base/codec.h"
#include "ledger/first_state.h"
#include "ledger/history/block_records.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/live_state.h"
#include "ledger/state/state_tries.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

using env::Column;

Bytes encode_forked_from(const ForkPoint& point) {
    ByteWriter out;
    out.u64(point.chain_id);
    out.u64(point.header.number.value);
    out.fixed(point.hash);
    return out.take();
}

/// A contract that most networks have. Where it is missing, it is added.
void put_contract(JournaledState& state, const Address& address,
                  const chain::GenesisAccount& given) {
    if (state.account(address) != chain::new_account()) return;
    state.set_nonce(address, given.nonce);
    state.set_code(address, given.code);
}

/// Returns the state root.
Hash32 put_accounts(const env::StateStore& store, const chain::Genesis& genesis,
                    env::Batch& batch) {
    PastState stored(store);
    JournaledState state(stored, {});
    for (const auto& [address, given] : genesis.alloc) {
        if (!given.code.empty()) {
            put_contract(state, address, given);
            continue;
        }
        state.take_balance(address, U256(state.account(address).balance));
        state.add_balance(address, given.balance);
        if (state.account(address).code_hash != chain::new_account().code_hash)
            state.set_code(address, {});
    }
    state.end_transaction();
    return StateTries(store, 0, 0).commit(state, nullptr, batch).root;
}

}  // namespace

void create_forked(env::StateStore& store, const chain::Genesis& genesis, const ForkPoint& point) {
    erase_leftovers(store);
    // First: the state is written and read differently in a fork.
    store.write({{Column::meta, to_bytes(keys::forked_from), encode_forked_from(point)}});
    env::Batch batch;
    chain::Header header = point.header;
    const Height height = header.number;
    const Hash32 genesis_hash = chain::genesis_hash(genesis);
    header.state_root = put_accounts(store, genesis, batch);
    chain::put_extra(header,
                     {.origin = {},
                      .time_ms = header.timestamp * 1000,
                      .payload_hash = genesis_hash,
                      .next_members_hash = genesis.members.hash(),
                      .next_rules = genesis.rules},
                     genesis.rules);
    put_block(batch, {.header = header, .hash = point.hash, .transactions = {}}, {}, {});
    put_members(batch, height, genesis.members);
    put_meta(batch, keys::burnt, encode_amount({}));
    put_meta(batch, keys::lowest_block, encode_number(height.value));
    put_meta(batch, keys::state_from, encode_number(height.value));
    put_meta(batch, keys::undo_from, encode_number(height.value + 1));
    put_meta(batch, keys::no_small_nodes, encode_number(1));
    put_meta(batch, keys::genesis, to_bytes(genesis_hash.view()));
    // The last batch makes the store a ledger, as with Ledger::create.
    store.write(std::move(batch));
    store.flush();
}

std::optional<ForkedFrom> forked_from(const env::StateView& view) {
    const auto record = view.get(Column::meta, view_of(keys::forked_from));
    if (!record) return std::nullopt;
    ByteReader in(*record);
    ForkedFrom from;
    from.chain_id = in.u64();
    from.height = Height(in.u64());
    from.hash = in.fixed<Hash32>();
    return from;
}

}  // namespace holdfast::ledger
