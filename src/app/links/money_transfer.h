// Money as the asset of a transfer. The `begin` of each attempt has a name, by which the payer's
// ledger finds it again. Its salt is a key, by which the receiver's ledger refuses a second payment
// after the payer's ledger has lost that name. Under older rules, each run is a new payment.
#pragma once

#include "app/client/action.h"
#include "app/links/link_transfer.h"
#include "ledger/contracts/links/links_arrivals.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc cannot_arrive{"links.cannot_arrive"};  ///< a check has refused a payment
}  // namespace errc

/// The links contract credits any address, also one that can never spend the money. Errors:
/// errc::cannot_arrive.
Status check_receiver(const Address& to);

/// The salt of all attempts with this reference. Amount and asset are no part of it, so that the
/// receiver's ledger also refuses the reference with another amount.
uint64_t salt_of_reference(std::string_view reference);
/// The bundle that this call of the links contract begins. Null: it is another call.
std::optional<chain::Bundle> begun_bundle(ByteView call);

/// The bundle with this key that the ledger holds or has committed, or zero. It needs rules 8.
Result<Hash32> arrival_at(LinkedNode& node, const ledger::ArrivalKey& key);

struct MoneyTransfer {
    /// They take from the signer. A repeat must have the same first move.
    std::vector<chain::Move> moves;
    LinkSendOptions how;
    bool is_checked = false;  ///< begins it only if the first move can arrive
    /// Adds moves to each attempt, if they depend on the moment.
    std::function<Status(std::vector<chain::Move>&)> complete = {};
};
struct MoneyReceipt {
    Status end;  ///< as `transfer_over_link` returns it
    TransferProgress progress = {};
    bool has_key = false;  ///< a repeat with the action's reference pays once
};
/// Errors in `end`: also errc::cannot_arrive, errc::action_*, rpc.*.
MoneyReceipt transfer_money(LedgerAccount& here, LedgerAccount& there,
                            const MoneyTransfer& transfer, Action& action);

}  // namespace holdfast::app
