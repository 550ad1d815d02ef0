// Signs each call with the nonce that the pool expects next, and raises its price if it gets stuck.
#include "node/members/payer.h"

#include "chain/transactions/transaction.h"
#include "crypto/hash.h"

namespace holdfast::node {
namespace {

constexpr Duration check_interval = 10s;

Hash32 name_of(const PaidCall& call) {
    Bytes bytes = to_bytes(call.to.view());
    append(bytes, call.data);
    return crypto::sha256(bytes);
}

}  // namespace

Status Payer::pay(PaidCall call) {
    if (!context_.config.report_key) return fail(errc::no_account);
    if (context_.now() >= look_at_) raise_prices();
    const Hash32 name = name_of(call);
    if (const auto known = waiting_.find(name); known != waiting_.end()) {
        if (pool_.is_waiting(known->second.transaction)) return {};
        waiting_.erase(known);
    }
    if (context_.config.report_key->is_in_device()) {
        if (signing_ == name) return {};
        unsigned_.emplace(name, std::move(call));
        pay_by_device();
        return {};
    }
    SubmittedCall waiting = TRY(begin(std::move(call)));
    const Status sent = send(waiting);
    if (sent) waiting_.emplace(name, std::move(waiting));
    return sent;
}

Result<Payer::SubmittedCall> Payer::begin(PaidCall call) const {
    const auto key = TRY(context_.config.report_key->public_key());
    return SubmittedCall{.call = std::move(call),
                         .transaction = {},
                         .nonce = pool_.next_nonce(crypto::address_of(key)),
                         .base_fee = {},
                         .tip = {},
                         .check_at = {}};
}

void Payer::pay_by_device() {
    if (signing_ || unsigned_.empty()) return;
    auto next = unsigned_.extract(unsigned_.begin());
    if (auto waiting = begin(std::move(next.mapped()))) sign_in_device(next.key(), *waiting);
}

void Payer::sign_in_device(const Hash32& name, SubmittedCall waiting) {
    struct Job {
        crypto::AccountKey key;
        chain::Transaction transaction;
        SubmittedCall waiting;
        Status done;
    };
    signing_ = name;
    chain::Transaction transaction = transaction_for(waiting);
    auto job = std::make_shared<Job>(
        Job{*context_.config.report_key, std::move(transaction), std::move(waiting), {}});
    context_.ports.lanes.run(
        env::Lane::sign,
        [job] {
            auto signature = job->key.sign(chain::signing_hash(job->transaction));
            if (signature)
                job->transaction.signature = *signature;
            else
                job->done = std::unexpected(signature.error());
        },
        [this, job, name] {
            signing_.reset();
            if (job->done) job->done = submit(job->transaction, job->waiting);
            if (job->done)
                waiting_.insert_or_assign(name, std::move(job->waiting));
            else
                context_.log().warn("node", "a transaction of report_key was refused: {}",
                                    describe(job->done.error()));
            pay_by_device();
        });
}

void Payer::try_pay(PaidCall call, std::string_view what) {
    if (!context_.config.report_key) return;
    if (const Status paid = pay(std::move(call)); !paid)
        context_.log().warn("node", "{} was refused: {}", what, describe(paid.error()));
}

chain::Transaction Payer::transaction_for(SubmittedCall& waiting) const {
    const U256& base_fee = context_.next_base_fee;
    chain::Transaction transaction;
    transaction.chain_id = context_.genesis.chain_id;
    transaction.nonce = waiting.nonce;
    transaction.gas_limit = waiting.call.gas;
    // Where gas is free, an account without money can call too. A pool replaces a transaction only
    // if both fees rise.
    const U256 tip = waiting.tip * U256(2) + U256(base_fee.is_zero() ? 0 : 1);
    transaction.max_priority_fee_per_gas = tip;
    transaction.max_fee_per_gas = base_fee * U256(2) + tip;
    transaction.to = waiting.call.to;
    transaction.data = waiting.call.data;
    // Before Istanbul, data costs more than the callers have allowed for.
    transaction.gas_limit += chain::intrinsic_gas(transaction, context_.genesis.parameters.evm) -
                             chain::intrinsic_gas(transaction, chain::Revision::osaka);
    waiting.base_fee = base_fee;
    waiting.tip = tip;
    return transaction;
}

Status Payer::send(SubmittedCall& waiting) const {
    SubmittedCall next = waiting;
    chain::Transaction transaction = transaction_for(next);
    transaction.signature = TRY(context_.config.report_key->sign(chain::signing_hash(transaction)));
    TRY(submit(transaction, next));
    waiting = std::move(next);
    return {};
}

Status Payer::submit(const chain::Transaction& transaction, SubmittedCall& waiting) const {
    auto signed_one = TRY(chain::recover_transaction(chain::encode_transaction(transaction),
                                                     context_.genesis.tx_rules()));
    const auto ready = std::make_shared<const chain::RecoveredTransaction>(std::move(signed_one));
    TRY(pool_.submit(ready));
    waiting.transaction = ready->hash;
    waiting.check_at = context_.now() + check_interval;
    return {};
}

void Payer::raise_prices() {
    constexpr Duration interval = 1s;
    look_at_ = context_.now() + interval;
    std::erase_if(waiting_,
                  [this](const auto& it) { return !pool_.is_waiting(it.second.transaction); });
    for (auto& [name, waiting] : waiting_) {
        if (waiting.check_at > context_.now()) continue;
        waiting.check_at = context_.now() + check_interval;
        if (context_.next_base_fee <= waiting.base_fee * U256(2)) continue;
        // The cheaper one stays if this is refused.
        if (!context_.config.report_key->is_in_device())
            (void)send(waiting);
        else if (!signing_)
            sign_in_device(name, waiting);
    }
}

}  // namespace holdfast::node
