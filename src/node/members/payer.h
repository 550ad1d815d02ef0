// Pays for the transactions that a node sends by itself, from the account of its `report_key`. No
// other part of the node signs with that key, so no two transactions compete for a nonce.
#pragma once

#include <functional>
#include <map>

#include "node/shared/context.h"

namespace holdfast::node {

/// A call of a native contract.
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
    /// Like `pay`, for a part that tries again later. A refusal is only logged, with `what` as its
    /// subject. Without a `report_key`, nothing happens.
    void try_pay(PaidCall call, std::string_view what);

  private:
    struct SubmittedCall {
        PaidCall call;
        Hash32 transaction;
        uint64_t nonce = 0;
        U256 base_fee, tip;  ///< the base fee and the tip when it was last signed
        Instant check_at;    ///< when to check whether it has become too cheap
    };
    [[nodiscard]] chain::Transaction transaction_for(SubmittedCall& waiting) const;
    Status submit(const chain::Transaction& transaction, SubmittedCall& waiting) const;
    Status send(SubmittedCall& waiting) const;
    [[nodiscard]] Result<SubmittedCall> begin(PaidCall call) const;
    /// Signs the next call in `unsigned_` with the device. Only one is signed at a time, because
    /// its nonce is known only when the call before it is in the pool.
    void pay_by_device();
    void sign_in_device(const Hash32& name, SubmittedCall waiting);
    /// Signs transactions again, with the same nonce, if the base fee has more than doubled. One
    /// that has become too cheap would hold up all that follow it.
    void raise_prices();

    const Context& context_;
    Pool pool_;
    /// The calls that were submitted, by the hash of their target and data. An entry counts only
    /// while the pool has its transaction. So a call that was executed or dropped can be sent
    /// again, and neither a snapshot nor a restart has to correct this map.
    std::map<Hash32, SubmittedCall> waiting_;
    std::map<Hash32, PaidCall> unsigned_;  ///< calls that wait for the device, by the same hash
    std::optional<Hash32> signing_;        ///< the call that the device is signing
    Instant look_at_;                      ///< `pay` calls `raise_prices` from this time on
};

}  // namespace holdfast::node
