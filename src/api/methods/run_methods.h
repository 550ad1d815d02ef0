// The JSON-RPC methods for readers that trust no node: see chain/proofs/block_run.h.
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::api::method {

RpcResult proven_head(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult proven_blocks(Service& service, const Call& call, const ledger::LedgerView& reader);

}  // namespace holdfast::api::method
