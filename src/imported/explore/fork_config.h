// The rules of an imported chain: those in force, the next ones, and the last known. [EIP-7910]
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::imported {

api::RpcResult get_config(api::Service& service, const api::Call& call,
                          const ledger::LedgerView& reader);

}  // namespace holdfast::imported
