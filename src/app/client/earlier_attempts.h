// What became of an account's earlier attempts: the names that it has used, and its pending
// transactions. What a node cannot know is an error, and never a "no".
#pragma once

#include "app/client/contract_client.h"
#include "chain/transactions/transaction_name.h"

namespace holdfast::app {

using ActionClock = std::chrono::steady_clock;

/// holdfast_transactionByName.
struct UsedName {
    Height block;
    chain::ContentHash content;
    std::optional<ReceiptResponse> receipt;  ///< null if the node has deleted the block
    void read(Fields& json) {
        json.quantity("blockNumber", block)("contentHash", content)("receipt", receipt);
    }
    /// "transaction 0x... in block 7".
    [[nodiscard]] std::string text() const;
    /// As the result of a repeat.
    [[nodiscard]] Executed executed() const;
};

/// Null: not yet. Waits for a node that is cut off or behind. Errors: errc::action_unknown,
/// errc::action_unprotected.
Result<std::optional<UsedName>> look_up_name(RpcClient& client, const Address& sender,
                                             const Hash32& name, ActionClock::time_point deadline);
/// A gateway takes no names while one of its parts is silent, or has older rules.
bool cannot_check_names(RpcClient& client, const Address& sender);
/// Whether the node's pool has a transaction with this name. A wrong "no" only costs the fee of a
/// second attempt.
bool shows_attempt(RpcClient& client, const Address& sender, const Hash32& name);
/// Waits until all that the node has of this sender now is in final blocks. Errors:
/// errc::no_receipt, rpc.*.
Status await_pending(RpcClient& client, const Address& sender, ActionClock::time_point deadline);

/// The node may know the answer in a moment, for example after an election.
bool is_unsure(const CallError& error);
/// The error says nothing about what the ledger has done, or will do.
bool leaves_open(const Error& error);
/// errc::action_unknown.
std::unexpected<Error> unknown_because(const Error& cause);

}  // namespace holdfast::app
