// Repairs for requests that a node or a native contract has refused. No other contract gets advice
// about the ledger, even if it passes on a native contract's reason: then that contract has made
// the refused call, and not the user.
#pragma once

#include "base/bytes.h"
#include "rpc_client/errors.h"

namespace holdfast::app {

/// For Error::repair, if a contract that is not native has refused.
inline constexpr std::string_view other_contract_repair =
    "check the address and what you send; only the contract's authors can explain its reason";

/// Gives the error its repair. `called` is the address of the call, if the request was one. For a
/// contract that is not native, the detail then names that contract, and quotes its reason.
void add_repair(rpc_client::CallError& refusal, const std::optional<Address>& called);

/// For older nodes: in an estimate, they report their own refusal of a sender as
/// a revert without a name. Returns the name of the refusal that has the words of this revert. Any
/// contract can revert with these words too.
std::optional<Errc> older_refusal_like(const rpc_client::CallError& revert);

/// Only for a reason that certainly comes from a native contract. Empty if there is no repair.
std::string_view repair_of(std::string_view reason);
/// For a command that foresees the refusal of a native contract. It is errc::rpc_refused.
std::unexpected<Error> fail_with_reason(std::string reason);

}  // namespace holdfast::app
