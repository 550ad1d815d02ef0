// For each sender and name, at most one transaction succeeds: what a name costs, how it is
// executed, and how it is found again. [docs/reference/named-transactions.md]
#pragma once

#include "evm/transaction.h"
#include "ledger/contracts/used_names.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

namespace errc {
inline constexpr Errc name_unsupported{"name.unsupported"};  ///< the rules are older than 9
}  // namespace errc

/// Added to the intrinsic gas: the EVM's price of a new slot. [EIP-2929]
inline constexpr uint64_t name_gas = 22'100;

/// Null if the transaction has no tag, or if a tag is only data under these rules.
std::optional<chain::NamedCall> named_call(const chain::Transaction& transaction,
                                           chain::RuleSet rules);
/// The data that the receiver gets. It is part of `transaction`.
ByteView call_data(const chain::Transaction& transaction, chain::RuleSet rules);
/// chain::least_gas, with the price of a name.
uint64_t least_gas(const chain::Transaction& transaction, chain::RuleSet rules,
                   chain::Revision revision = chain::Revision::osaka);

/// Errors: errc::name_unsupported.
Status check_names_supported(chain::RuleSet rules);
/// For a pool: it refuses a tag that would protect nothing, or whose gas is not covered. It admits
/// a used name, because a refusal would leave a gap in the nonces. Errors: errc::name_unsupported,
/// chain::errc::tx_gas_below_intrinsic.
Status check_tag(const chain::Transaction& transaction, chain::RuleSet rules,
                 chain::Revision revision = chain::Revision::osaka);

/// How the transaction fails if its name is used. `names` reads the slots of the names contract.
std::optional<NameUsed> find_repeat(const ReadSlot& names, const Address& sender,
                                    const chain::Transaction& transaction, chain::RuleSet rules);
/// For evm::run_transaction. It changes nothing for a transaction without a name. All arguments
/// must outlive the result.
evm::CallWrapper name_guard(evm::Execution& execution, const chain::Transaction& transaction,
                            chain::RuleSet rules);

/// At the reader's head, whether or not that block is final.
std::optional<NameUse> find_name(const LedgerView& reader, const Address& sender,
                                 const Hash32& name);
/// The transaction that has taken the name, in the block that its slot names. Attempts that
/// reverted, and repeats, can be in the same block.
std::optional<size_t> index_of_name(const chain::Block& block,
                                    std::span<const chain::Receipt> receipts, const Address& sender,
                                    const Hash32& name);
/// The rules for the tags of a stored block. A header names only the rules of the next block, so
/// this reads the parent's, if the block has a tag.
chain::RuleSet rules_for_tags(const LedgerView& reader, const chain::Block& block);

}  // namespace holdfast::ledger
