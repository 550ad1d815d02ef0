// Wallets estimate or fill a transaction before they sign it. What the node would refuse afterwards
// is refused then already, with the same error.
#pragma once

#include "api/wire/params.h"

namespace holdfast::api {

class Service;

/// Only an imported chain has had them.
std::optional<RpcError> refuse_blobs(const CallRequest& request, const ledger::LedgerView& reader);
inline constexpr std::string_view no_blobs = "blobVersionedHashes: this ledger keeps no blobs";
/// Parameter 0 as a call for this ledger: with its chain id, and checked by refuse_blobs.
std::expected<CallRequest, RpcError> read_call_request(Service& service, const Params& params,
                                                       const ledger::LedgerView& reader);

/// Checks the rules that need no state. If the client has named a fee, a node also checks that this
/// is high enough, and that the sender can pay it. Nonces and quotas are not checked.
Status check_sendable(Service& service, const ledger::LedgerView& reader,
                      const CallRequest& request, uint64_t gas);

}  // namespace holdfast::api
