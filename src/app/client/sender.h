// Builds, signs and sends transactions.
#pragma once

#include <functional>

#include "app/client/rpc_client.h"
#include "chain/transactions/transaction.h"
#include "crypto/account_key.h"

namespace holdfast::app {

/// "1.5ether", "3gwei", or plain wei. Null if it is none of these or not a whole number of wei.
std::optional<U256> parse_amount(std::string_view text);

/// For people: "1.5 ether", or "20 gwei" and "7 wei" if that is shorter.
std::string amount_text(const U256& wei);

struct Signed {
    Hash32 hash;
    Bytes raw;
    Address from;
    uint64_t nonce = 0;
};
/// Errors: those of the key.
Result<Signed> sign(chain::Transaction transaction, const crypto::AccountKey& key,
                    const std::optional<Hash32>& salt = {});

/// Offers twice the price: the base fee may rise while the transaction waits, and only the actual
/// fee is charged. [EIP-1559]
void offer_for_gas(chain::Transaction& transaction, const U256& price);

/// Gets chain id, fees and next nonce from the node, and estimates the gas unless it is given.
Result<chain::Transaction> prepare(RpcClient& client, const Address& from, const Address& to,
                                   const U256& value, Bytes data,
                                   std::optional<uint64_t> gas = std::nullopt);

/// Waits until all of the account's transactions before `nonce` are executed. False: not in time.
Result<bool> await_nonce(RpcClient& client, const Address& account, uint64_t nonce,
                         uint64_t wait_ms);

/// Another transaction of the same account has used the nonce. This one was not accepted, and can
/// be created again.
bool was_outrun(const CallError& refusal);
bool was_outrun(const Error&) = delete;  ///< it has lost the name

struct Sent {
    Signed transaction;
    ReceiptResponse receipt;
};
/// Signs and sends the result of `make`, and waits for the receipt. If another transaction has used
/// the nonce, for example of a node with the same key, calls `make` again after a pause. But first
/// the node must show that transaction: otherwise a dishonest node could get a payment signed again
/// and again, and keep all copies. It can still show transactions that the account signed earlier
/// and the node kept, each of them once: only another node helps against that. Errors: those of
/// `make` and of the key, rpc.*, errc::outrun, errc::disputed, errc::not_sent or errc::no_receipt
/// after `wait_ms`.
Result<Sent> build_and_send(RpcClient& client, const crypto::AccountKey& key,
                            const std::function<Result<chain::Transaction>()>& make,
                            uint64_t wait_ms);
/// Sends a transaction that `from` has signed elsewhere, and waits for the receipt. Errors: the
/// same.
Result<Sent> send_signed(RpcClient& client, const chain::Transaction& transaction,
                         const Address& from, uint64_t wait_ms);

namespace errc {
inline constexpr Errc not_sent{"transfer.not_sent"};  ///< the node is cut off, or behind
inline constexpr Errc no_receipt{
    "transfer.no_receipt"};  ///< accepted, but not acknowledged in time
/// Another transaction with its nonce was executed, so this one never will be.
inline constexpr Errc outrun{"transfer.outrun"};
/// The node reports that, but does not show the other transaction: it may keep this one.
inline constexpr Errc disputed{"transfer.disputed"};
inline constexpr Errc reverted{"transfer.reverted"};  ///< executed, but the contract reverted it
}  // namespace errc

}  // namespace holdfast::app
