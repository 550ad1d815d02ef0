// Sends a signed transaction and waits for its receipt, and finds a transaction by its hash.
// JSON-RPC and REST share this, and differ only in the form of their responses.
#pragma once

#include <functional>
#include <optional>

#include "api/service/service.h"
#include "api/wire/json.h"
#include "api/wire/rpc_error.h"

namespace holdfast::api {

/// Allows more than the limit, so that a large transaction gets the named error of the size rule.
inline constexpr size_t raw_bytes_max = 2 * chain::transaction_bytes_max;
/// How long a transaction that waits for its receipt waits for earlier nonces: they may have been
/// sent at the same time, or to a node that is a block ahead.
inline constexpr Duration gap_timeout = 1s;

/// Call it on the loop's thread. `done` comes on any thread, with the hash once the pool has it.
void send(Service& service, Bytes raw, const std::function<void(const Result<Hash32>&)>& done);

struct ReceiptWait {
    Hash32 hash;            ///< zero if the transaction was invalid
    RpcResult receipt;      ///< or an error of EIP-7966 or the pool
    bool admitted = false;  ///< it entered the pool, and is still there after a timeout
};
/// The same, but `on_outcome` comes with the receipt, or at `deadline`. A transaction that cannot
/// be executed next is refused and not kept.
void send_and_wait(Service& service, Bytes raw, Instant deadline,
                   std::function<void(const ReceiptWait&)> on_outcome);

/// What a client without the right to read gets about its transaction: the block, and whether it
/// succeeded. A receipt has logs, and a contract can log all that it reads.
std::string outcome_json(const IncludedTransaction& placed);
/// The same for a whole receipt from another node. Other text stays unchanged.
std::string outcome_json(const std::string& receipt);

using Found = std::function<void(std::optional<IncludedTransaction>, const PendingTransaction&)>;
/// Finds it in a block, in the pool, or nowhere.
void look_up(Service& service, const Hash32& hash, const Found& found,
             const std::function<void(const Error&)>& failed);

/// {"code":..,"message":..[,"replacedBy":..]}
void write_drop_reason(JsonOut& out, const Error& reason);

}  // namespace holdfast::api
