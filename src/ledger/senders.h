// Checks which accounts may send here, and how much gas they may use; finds the next nonce, also
// where one ledger is spread over several. The same checks run at the head when a transaction
// arrives, and again when it is executed.
#pragma once

#include "chain/account.h"
#include "ledger/contracts/contract.h"
#include "ledger/contracts/governance/rights.h"

namespace holdfast::ledger {

class LedgerView;

namespace errc {
inline constexpr Errc role_missing{"transaction.role_missing"};  ///< the detail has the role
/// The sender has no gas left in this period. A stamp helps, if the ledger accepts them.
inline constexpr Errc quota_used_up{"transaction.quota_used_up"};
}  // namespace errc

/// For accounts that are not spread over several ledgers; otherwise see homes.h. An
/// account that has not sent anything starts at the first nonce of its part.
uint64_t next_nonce(const chain::Account& account, const chain::Parameters& parameters);
/// At the reader's head. Works for spread accounts too.
uint64_t next_nonce(const LedgerView& reader, const Address& account,
                    const chain::Parameters& parameters);
/// Call it before the transaction is executed.
void record_nonces(Host& host, const Rules& rules, const chain::RecoveredTransaction& recovered);

/// `links`: reads slots of the links contract. `sender`: the sender's state. Errors:
/// errc::home_elsewhere.
Status check_home(const ReadSlot& links, const Rules& rules,
                  const chain::RecoveredTransaction& recovered, const chain::Account& sender);

/// Where accounts are spread: the nonce is one that the account gets only in later blocks. So its
/// sender knows a newer state than `reader` has, and this one cannot tell where the account is.
bool is_signed_ahead(const LedgerView& reader, const chain::RecoveredTransaction& recovered,
                     const chain::Parameters& parameters);

/// Reads the state about rights.
struct RightsView {
    ReadSlot rights;  ///< slots of the rights contract
    std::function<chain::MemberSet()> members;
};
/// At the reader's head. The reader must outlive the result.
RightsView rights_view(const LedgerView& reader);

/// Without `to`, the transaction creates a contract. A contract can create others without this
/// check: its deployer is responsible for them. Operators and administrators may always call native
/// contracts. Otherwise a mistake here could lock out all who can correct it. Errors:
/// errc::role_missing.
Status check_roles(const RightsView& view, const Rules& rules, const Address& sender,
                   const std::optional<Address>& to);
/// Checks home and roles at the reader's head, before a transaction is signed.
Status may_send(const LedgerView& reader, const chain::Genesis& genesis, const Address& sender,
                const std::optional<Address>& to);

/// When the transaction runs, and how much gas the sender's earlier ones can use at most.
struct QuotaUse {
    uint64_t time = 0;  ///< seconds
    uint64_t gas_before = 0;
};
/// Errors: errc::role_missing, errc::quota_used_up.
Status check_rights(const RightsView& view, const Rules& rules,
                    const chain::RecoveredTransaction& recovered, const QuotaUse& use);
/// Adds the used gas to its sender's quota, unless the transaction has a stamp.
void count_gas(Host& host, const Rules& rules, const chain::RecoveredTransaction& recovered,
               uint64_t gas);

}  // namespace holdfast::ledger
