// Pays for the transactions that a node sends by itself, from the account of its `report_key`. No
// other part of the node signs with that key, so no two transactions compete for a nonce.
#pragma once

#include <functional>
#include <map>

#include "node/shared/context.h"

namespace holdfast::node {

/// Of a native contract.
struct PaidCall {
    Address to;
    Bytes data;
    uint64_t gas = 0;
};

class Payer {
  public:
    struct Pool {
        std::function<Status(const TransactionPtr&)> submit;
        std::function<uint64_t(const Address&)> next_nonce;
        std::function<bool(const Hash32& transaction)> is_waiting;
    };
    Payer(const Context& context, Pool pool) : context_(context), pool_(std::move(pool)) {}

    /// The same call is not sent twice while it waits in the pool. Errors: errc::no_account, and
    /// those of the pool.
    Status pay(PaidCall call);
    /// For a part that tries again later: a refusal is only logged, as that of `what`. Without an
    /// account nothing happens.
    void try_pay(PaidCall call, std::string_view what);

  private:
    struct SubmittedCall {
        PaidCall call;
        Hash32 transaction;
        uint64_t nonce = 0;
        U256 base_fee, tip;  ///< when it was signed
        Instant check_at;
    };
    [[nodiscard]] chain::Transaction transaction_for(SubmittedCall& waiting) const;
    Status submit(const chain::Transaction& transaction, SubmittedCall& waiting) const;
    Status send(SubmittedCall& waiting) const;
    [[nodiscard]] Result<SubmittedCall> begin(PaidCall call) const;
    /// If a device has the key: one call after the other, since each needs the next nonce.
    void pay_by_device();
    void sign_in_device(const Hash32& name, SubmittedCall waiting);
    /// A transaction that became too cheap would hold up all that follow it.
    void raise_prices();

    const Context& context_;
    Pool pool_;
    std::map<Hash32, SubmittedCall> waiting_;  ///< by the hash of what they call
    std::map<Hash32, PaidCall> unsigned_;      ///< by the same, for a device
    std::optional<Hash32> signing_;            ///< what the device has now
    Instant look_at_;                          ///< when to look at all of them again
};

}  // namespace holdfast::node
