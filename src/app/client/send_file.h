// Sends transactions that were signed offline. It can be repeated, and gives the four answers of
// action.h. [docs/reference/actions.md]
#pragma once

#include "app/client/contract_client.h"
#include "app/client/transaction_file.h"

namespace holdfast::app {

/// The refusals of the command that wrote the file. They are repeated, because days may have
/// passed.
using CheckSigned = std::function<Status(const chain::Transaction&)>;

/// Skips the transactions that are done, and returns the result of the last one. Errors:
/// errc::action_*, errc::offline_*, errc::reverted, errc::rpc_refused, those of `check`.
Result<Executed> send_file(RpcClient& client, const TransactionFile& file, const CheckSigned& check,
                           uint64_t wait_ms);

}  // namespace holdfast::app
