// Replaces the last block, because with `pow` a further one would need work.
#include "ledger/recovery/stand_ins.h"

#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/validators_store.h"
#include "ledger/contracts/staking/staking_store.h"
#include "ledger/history/block_records.h"
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/journaled_state.h"
#include "ledger/state/live_state.h"
#include "ledger/state/state_tries.h"

namespace holdfast::ledger {
namespace {

/// A recovery seats its members in the next block, where they would replace the stand-ins.
void pass_recovery_at_head(Ledger& ledger, const env::StateView& store) {
    if (chain::last_before(recoveries(store), ledger.head().next()) == nullptr) return;
    OrderedPayload empty;
    empty.height = ledger.head().next();
    empty.origin.proposer = ledger.members().members.front().id;
    ledger.execute(empty);
}

/// Without pending changes and candidates, the end of an epoch keeps the members.
void seat_permanently(Host& host, const chain::MemberSet& members) {
    Meter meter(unlimited_gas);
    ValidatorsStore validators(host, meter);
    validators.replace_members(validators.members(), members);
    validators.set_pending({});
    StakingStore staking(host, meter);
    for (const NodeId id : staking.listed()) staking.take_off_list(id);
}

void equip_payer(Host& host, const chain::Genesis& genesis, const Address& payer) {
    constexpr unsigned balance_bits = 160;
    host.add_balance(payer, U256(1) << balance_bits);
    // On a spread ledger, an account stays at the part from which it has sent.
    host.set_nonce(payer, genesis.parameters.first_nonce() + 1);
    const RightsRules rights =
        read_rights_rules([&](const Hash32& key) { return host.storage(rights_address(), key); });
    if (rights.are_off()) return;
    const chain::GenesisAccount contract = first_rights({payer}, rights.demanded);
    for (const auto& [key, value] : contract.storage)
        host.set_storage(rights_address(), key, number_of_bytes(value.view()));
}

}  // namespace

Status seat_stand_ins(env::StateStore& scratch, const chain::Genesis& genesis,
                      const std::vector<chain::Member>& stand_ins, const Address& payer) {
    const auto ledger = TRY(Ledger::open(scratch, genesis));
    pass_recovery_at_head(*ledger, scratch);
    const LedgerView reader = reader_at_head(scratch);
    const Height head = ledger->head();
    const chain::MemberSet members{.epoch = ledger->members().epoch + 1, .members = stand_ins};
    chain::Block block = ledger->head_block();

    PastState stored(scratch);
    StateTries tries(scratch, head.value, 0);
    tries.reset(block.header.state_root);
    JournaledState state(stored, {.number = head});
    seat_permanently(state, members);
    equip_payer(state, genesis, payer);
    state.end_transaction();

    env::Batch batch;
    block.header.state_root = tries.commit(state, nullptr, batch, no_workers()).root;
    auto extra = TRY(chain::extra_of(block.header));
    extra.next_members_hash = members.hash();
    chain::put_extra(block.header, extra, extra.next_rules);
    block.hash = chain::header_hash(block.header);
    put_block(batch, block, reader.receipts(head).value_or(std::vector<chain::Receipt>{}),
              reader.checkpoint(head).value_or(Bytes{}));
    put_members(batch, head, members);
    scratch.write(std::move(batch));
    // The members after the newest certified block decide on a restart.
    if (genesis.traits().members_sign) vouch(scratch, head);
    scratch.flush();
    return {};
}

}  // namespace holdfast::ledger
