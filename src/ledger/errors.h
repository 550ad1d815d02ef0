// Why the ledger leaves out a transaction, refuses a call, or cannot use a store.
#pragma once

#include "base/result.h"

namespace holdfast::ledger::errc {

inline constexpr Errc nonce_too_low{"transaction.nonce_too_low"};
inline constexpr Errc nonce_too_high{"transaction.nonce_too_high"};
/// Accounts are spread over several ledgers, and the sender's home is another one.
inline constexpr Errc home_elsewhere{"transaction.home_elsewhere"};
inline constexpr Errc insufficient_funds{
    "transaction.insufficient_funds"};  ///< gas * price + value
inline constexpr Errc fee_cap_below_base_fee{"transaction.fee_cap_below_base_fee"};  ///< [EIP-1559]
inline constexpr Errc block_gas_exceeded{"transaction.block_gas_exceeded"};
inline constexpr Errc code_not_supported{
    "transaction.code_not_supported"};                        ///< creates or calls a contract
inline constexpr Errc wrong_genesis{"ledger.wrong_genesis"};  ///< the store holds another ledger
inline constexpr Errc no_ledger{"ledger.missing"};    ///< the store is empty: `holdfast init`
inline constexpr Errc no_import{"ledger.no_import"};  ///< the store lacks accounts of genesis
inline constexpr Errc already_exists{"ledger.already_exists"};  ///< `create` on a store in use
inline constexpr Errc unknown_rules{"ledger.unknown_rules"};    ///< newer than this program
inline constexpr Errc bad_snapshot{"ledger.bad_snapshot"};  ///< does not hash to the certified root
inline constexpr Errc unknown_height{"ledger.unknown_height"};  ///< never existed here, or pruned
inline constexpr Errc already_final{"ledger.already_final"};    ///< see LedgerView::final
inline constexpr Errc out_of_reach{
    "ledger.out_of_reach"};  ///< the data to go back that far is deleted
inline constexpr Errc override_too_large{"ledger.override_too_large"};  ///< more than 256 bits
inline constexpr Errc call_reverted{
    "execution.reverted"};  ///< detail: the reason; data in `output`

}  // namespace holdfast::ledger::errc
