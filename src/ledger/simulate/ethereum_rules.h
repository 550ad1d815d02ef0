// Ethereum's own rules, for imported chains: what its blocks are executed under, and the system
// calls before and after their transactions.
#pragma once

#include <vector>

#include "base/bytes.h"
#include "ethereum/forks.h"
#include "ledger/machine.h"
#include "ledger/simulate/overridden_state.h"
#include "ledger/transition.h"

namespace holdfast::ledger {

/// Contracts that Ethereum itself calls, or whose logs it reads. [EIP-7910]
struct SystemContract {
    std::string_view name;
    Address address;
    chain::Revision since;
};
/// Ordered by name. Without the deposit contract: its address differs between chains.
std::span<const SystemContract> system_contracts();

/// Null if the store has a Holdfast ledger.
std::optional<ethereum::Forks> forks_in(const env::StateView& view);
env::BatchItem record_of(const ethereum::Forks& forks);

BlockContext context_of(const ethereum::Forks& forks, const chain::Header& header);
/// The same, without recovering the account that has sealed the block.
BlockContext context_of(const ethereum::Forks& forks, const chain::Header& header,
                        const Address& proposer);
Rules rules_of(const ethereum::Forks& forks, const chain::Header& header);

/// GoQuorum runs such a transaction only on the nodes of its parties, in a state of their own.
bool is_private_transaction(const ethereum::Forks& forks, const chain::Transaction& transaction);
/// As `apply_transaction`. Of a private transaction, only the public effect is applied.
std::expected<Applied, Refusal> apply_imported(JournaledState& state,
                                               const chain::RecoveredTransaction& recovered,
                                               uint64_t gas_left, const ethereum::Forks& forks,
                                               const Rules& rules, const EvmContext& machine);

/// What happens before the first transaction: hashes of past blocks, also of the beacon chain, are
/// stored in the state. One block moves the money of The DAO. [EIP-2935, EIP-4788, EIP-779]
void begin_ethereum_block(OverriddenState& state, const ethereum::Forks& forks,
                          const chain::Header& header, const EvmContext& machine);
/// The block's requests to validators, each kind with its number in front; none before Prague.
/// Null: a system contract is missing, failed or returned another format. [EIP-7685]
std::optional<std::vector<Bytes>> requests_of_block(JournaledState& state,
                                                    const std::vector<chain::Receipt>& receipts,
                                                    const ethereum::Forks& forks,
                                                    const Rules& rules, const EvmContext& machine);
/// As in the block's header; zero before Prague.
Hash32 requests_hash(const std::vector<Bytes>& requests, const Rules& rules);
/// For the work on a block; nothing after the merge.
U256 block_reward(chain::Revision revision);

// The accounts whose money Ethereum's fork of July 2016 moved, and where to. [EIP-779]

std::vector<Address> dao_accounts();

/// The contract from which the owners could withdraw it.
inline constexpr Address dao_refunds{{0xbf, 0x4e, 0xd7, 0xb2, 0x7f, 0x1d, 0x66, 0x65, 0x46, 0xe3,
                                      0x0d, 0x74, 0xd5, 0x0d, 0x17, 0x3d, 0x20, 0xbc, 0xa7, 0x54}};

}  // namespace holdfast::ledger
