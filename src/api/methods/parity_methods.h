// The methods trace_*: call traces in the format of Parity, as Erigon, Nethermind and anvil give
// them.
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::api::method {

// parity_methods.cpp, parity_filter.cpp
RpcResult parity_transaction(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult parity_trace_at(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult parity_block(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult parity_replay_transaction(Service& service, const Call& call,
                                    const ledger::LedgerView& reader);
RpcResult parity_replay_block(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult parity_call(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult parity_call_many(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult parity_filter(Service& service, const Call& call, const ledger::LedgerView& reader);

}  // namespace holdfast::api::method
