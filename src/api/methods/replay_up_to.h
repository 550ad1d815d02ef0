// Executes a block again up to one of its transactions, to examine that one.
#pragma once

#include "api/methods/methods.h"
#include "ledger/simulate/replay.h"

namespace holdfast::api {

struct BeforeTransaction {
    std::unique_ptr<ledger::Replay> replay;  ///< this transaction is the next
    size_t index = 0;
    size_t logs_before = 0;  ///< in the block
};
/// Errors: "transaction not found", or its state is no longer stored.
std::expected<BeforeTransaction, RpcError> replay_up_to(Service& service,
                                                        const ledger::LedgerView& reader,
                                                        const Hash32& transaction);

/// The error for a trace of more than trace_bytes_max.
std::unexpected<RpcError> trace_too_large();

}  // namespace holdfast::api
