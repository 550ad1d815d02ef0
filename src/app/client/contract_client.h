// Calls the ledger's contracts, to read and to write.
#pragma once

#include "app/client/sender.h"
#include "chain/receipt.h"

namespace holdfast::app {

/// Calls a view function at the newest block.
CallResult<Bytes> query_contract(RpcClient& client, const Address& contract, const Bytes& call);
/// The same for many calls, in a few requests. If one call fails, all that is returned is its
/// error.
Result<std::vector<Bytes>> query_contract(RpcClient& client, const Address& contract,
                                          const std::vector<Bytes>& calls);

/// The logs of the links contract whose topics begin with `topics`, in the blocks from `from` up to
/// `upto`. Without `from` they start at the earliest block, and without `upto` they end at the
/// newest.
CallResult<std::vector<LogResponse>> fetch_link_logs(RpcClient& client,
                                                     const std::vector<Hash32>& topics,
                                                     std::optional<Height> from = {},
                                                     std::optional<Height> upto = {});

struct ContractSend {
    Address to;
    U256 value;
    Bytes data;
    uint64_t wait_ms = 30'000;
    /// Runs before each signature. After its error, nothing is sent.
    std::function<Status(uint64_t nonce)> check = {};
};
struct Executed {
    Hash32 transaction;
    /// Of a repeat whose block the node has deleted, only the block's number is known.
    ReceiptResponse receipt;
    std::string reference;   ///< empty: the transaction has no name
    bool is_repeat = false;  ///< an earlier run has sent it
    [[nodiscard]] uint64_t height() const { return receipt.block.value; }
    [[nodiscard]] std::vector<chain::Log> logs() const;
    /// For --json: the transaction and its block, and what `add_reference` adds.
    [[nodiscard]] boost::json::object to_json() const;
    /// Adds `reference` and `repeated`, if the transaction has a name.
    void add_reference(boost::json::object& result) const;
    /// The hash, or words that say that it is not known.
    [[nodiscard]] std::string transaction_text() const;
};
/// For transactions that are no step of a command's action: see action.h for those.
/// Sends a transaction and waits for its receipt. If it would revert, the node refuses to estimate
/// it, and it costs nothing. errc::reverted: the state has changed since the estimate.
Result<Executed> execute(RpcClient& client, const crypto::AccountKey& key,
                         const ContractSend& sending);
/// Errors: errc::reverted.
Result<Executed> executed_of(Sent sent);

}  // namespace holdfast::app
