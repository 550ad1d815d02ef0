// Sends a signed transaction and waits for its receipt. JSON-RPC and REST share this, and differ
// only in the form of their responses.
#pragma once

#include <functional>

#include "api/service/service.h"
#include "api/wire/rpc_error.h"

namespace holdfast::api {

/// Allows more than the limit, so that a large transaction gets the named error of the size rule.
inline constexpr size_t raw_bytes_max = 2 * chain::transaction_bytes_max;
/// How long a transaction that waits for its receipt waits for earlier nonces: they may have been
/// sent at the same time, or to a node that is a block ahead.
inline constexpr Duration gap_timeout = 1s;

/// `safe`: no answer tempts a client to sign a payment again (api.safe_retries). A transaction that
/// was sent before is no error, and a node that may be outdated says so.
enum class Retries : uint8_t { as_geth, safe };

/// Whether the node may say that something has not happened, or take a transaction. Call before the
/// read: the node may catch up meanwhile. Errors: those of Backend::check_current.
Status check_current(const Service& service, Retries retries);

struct Accepted {
    Hash32 hash;
    bool is_repeated = false;  ///< the pool or a block had it already
};
using SendResult = std::expected<Accepted, RpcError>;
/// Call it on the loop's thread. `done` comes on any thread, with the hash once the pool has it.
void send(Service& service, Bytes raw, Retries retries,
          const std::function<void(const SendResult&)>& done);

struct ReceiptWait {
    Hash32 hash;            ///< zero if the transaction was invalid
    RpcResult receipt;      ///< or an error of EIP-7966 or the pool
    bool admitted = false;  ///< it entered the pool, and is still there after a timeout
};
/// The same, but `on_outcome` comes with the receipt, or at `deadline`. A transaction that cannot
/// be executed next is refused and not kept.
void send_and_wait(Service& service, Bytes raw, Retries retries, Instant deadline,
                   std::function<void(ReceiptWait)> on_outcome);

/// What a client without the right to read gets about its transaction: the block, and whether it
/// succeeded. A receipt has logs, and a contract can log all that it reads.
/// Text that is no receipt stays unchanged.
std::string outcome_json(const std::string& receipt);

}  // namespace holdfast::api
