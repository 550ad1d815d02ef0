// Sends transactions, and follows one from the pool into a block.
#include "api/service/sending.h"

#include <algorithm>
#include <atomic>

#include <boost/json.hpp>

#include "api/service/finding.h"
#include "api/wire/eth_values.h"
#include "chain/transactions/transaction.h"
#include "crypto/hash.h"
#include "mempool/mempool.h"

namespace holdfast::api {

namespace {

constexpr Duration gap_pause = 10ms;
/// Most have a receipt long before this. For others, check whether the pool has dropped them.
constexpr Duration drop_pause = 1s, drop_pause_max = 60s;

// [EIP-7966]
RpcError to_sync_error(const Error& error, const Hash32& hash) {
    RpcError response = to_rpc_error(error);
    if (error.code == mempool::errc::nonce_gap) {
        response.code = rpc_code::sync_nonce_gap;
        response.data_json = json_quantity(U256::parse(error.detail).value_or(U256()));
    }
    if (error.code == mempool::errc::underpriced) {
        response.code = rpc_code::sync_not_ready;
        response.data_json = json_data(hash.view());
    }
    return response;
}

/// Whether its nonce may have been used in a block whose transactions this node cannot find.
bool may_be_in_gap(const Service& service, const chain::RecoveredTransaction& sent,
                   Height history_from) {
    if (history_from == Height{}) return false;
    const ledger::LedgerView reader = service.backend().reader();
    const auto then =
        reader.account(sent.sender, std::max(reader.oldest_state(), history_from.previous()));
    return !then || then->nonce > sent.transaction.nonce;
}

using ExecutedBefore = std::expected<Whereabouts, RpcError>;

/// An executed transaction can be refused for many reasons: the fee or the account's home may have
/// changed since. `done` gets its block, or `refusal`, or why this node cannot know.
void check_refusal(Service& service, const ledger::TransactionPtr& sent, Retries retries,
                   const RpcError& refusal,
                   const std::function<void(const ExecutedBefore&)>& done) {
    // This asks for another try, and a search would add to the overload.
    if (refusal.code == rpc_code::limit_exceeded) return done(std::unexpected(refusal));
    const auto found = [&service, sent, retries, refusal, done](const Whereabouts& where) {
        if (where.is_executed()) return done(where);
        const bool is_unsure =
            retries == Retries::safe && may_be_in_gap(service, *sent, where.history_from);
        done(std::unexpected(is_unsure ? pruned_error(where) : refusal));
    };
    look_in_blocks(service, sent->hash, found,
                   [done](const Error& error) { done(rpc_fail(error)); });
}

void submit_one(Service& service, const ledger::TransactionPtr& sent, Retries retries,
                const std::function<void(const SendResult&)>& done) {
    auto on_status = [&service, sent, retries, done](const Status& status) {
        if (status) return done(Accepted{sent->hash});
        if (retries == Retries::as_geth) return done(rpc_fail(status.error()));
        const SendResult repeated = Accepted{.hash = sent->hash, .is_repeated = true};
        if (status.error().code == mempool::errc::already_known) return done(repeated);
        check_refusal(service, sent, Retries::safe, to_rpc_error(status.error()),
                      [repeated, done](const ExecutedBefore& before) {
                          done(before ? repeated : std::unexpected(before.error()));
                      });
    };
    // Also if the pool has it: the client should bring it to a member that can execute it.
    if (const Status current = check_current(service, retries); !current) return on_status(current);
    service.submit(sent, std::move(on_status));
}

/// A transaction whose client waits. It uses the backend only on the loop's thread and on workers,
/// and both end with the server.
class Waiting : public std::enable_shared_from_this<Waiting> {
  public:
    Waiting(Service& service, Retries retries, Instant deadline,
            std::function<void(ReceiptWait)> on_outcome)
        : service_(service.weak_from_this()),
          retries_(retries),
          deadline_(deadline),
          gap_until_(std::min(deadline, service.now() + gap_timeout)),
          on_outcome_(std::move(on_outcome)) {}

    void start(Service& service, Bytes raw) {
        // The waiter is added before the transaction is submitted, so it cannot miss the block.
        // Hashing here costs less than a message from the worker would.
        hash_ = crypto::keccak256(raw);
        wait(service);
        // Optimization: with a single client, two changes of thread would cost more than they save.
        if (service.awaited_receipts().used() == 1 && service.receipts().awaited_in_block() <= 1)
            return on_recovered(
                chain::recover_shared(std::array{ByteView(raw)}, service.tx_rules())[0]);
        service.recover(std::move(raw),
                        std::bind_front(&Waiting::on_recovered, shared_from_this()));
    }

  private:
    using Step = void (Waiting::*)(Service&);
    std::function<void()> on_service(Step step) {
        return [self = shared_from_this(), step] {
            if (const auto service = self->service_.lock()) (self.get()->*step)(*service);
        };
    }

    void on_recovered(const Result<ledger::TransactionPtr>& recovered) {
        const auto service = service_.lock();
        if (service == nullptr) return;
        if (recovered) {
            transaction_ = *recovered;
            is_well_formed_ = true;
            return submit(*service);
        }
        service->dispatch([self = shared_from_this(), service, error = recovered.error()] {
            service->receipts().remove(self->place_);
            self->hash_ = {};
            self->finish(rpc_fail(error));
        });
    }

    void wait(Service& service) {
        place_ = service.receipts().add(
            hash_, std::min(deadline_, service.now() + drop_pause_),
            [self = shared_from_this(), &service](std::optional<RpcResult> response) {
                if (!response) return self->on_due(service);
                self->on_notified(std::move(*response));
            });
        drop_pause_ = std::min(2 * drop_pause_, drop_pause_max);
    }

    void on_due(Service& service) {
        // A time-out would hide that the bytes are malformed, so it waits for that check.
        const Instant now = service.now();
        if (!is_well_formed_) deadline_ = std::max(deadline_, now + 1ms);
        // It waits again before it looks, so that it misses no block.
        if (now < deadline_) wait(service);
        if (finish_if_executed(service)) return;
        if (now < deadline_) return check_dropped(service);
        // [EIP-7966] the data of this error is the transaction's hash.
        on_notified(rpc_fail(rpc_code::sync_timeout,
                             "The transaction was added to the mempool but wasn't processed within "
                             "the designated timeout.",
                             json_data(hash_.view())));
    }

    void on_notified(RpcResult response) {
        // If time is up before the gap has closed, the transaction was never in the pool.
        if (!response && gap_ && !admitted_)
            response = std::unexpected(to_sync_error(*gap_, hash_));
        finish(std::move(response));
    }

    /// It may have been executed before this waiter was added.
    bool finish_if_executed(Service& service) {
        const auto placed = service.blocks().recent_transaction(hash_);
        if (!placed) return false;
        service.receipts().remove(place_);
        finish(receipt_json(*placed));
        return true;
    }

    void submit(Service& service) {
        if (const Status current = check_current(service, retries_); !current)
            return post_refusal(current.error());
        service.backend().submit_ready(transaction_,
                                       [self = shared_from_this()](const Status& status) {
                                           if (!status) return self->post_refusal(status.error());
                                           self->admitted_ = true;
                                           if (const auto late = self->service_.lock())
                                               late->announce_pending(self->hash_);
                                       });
    }

    void post_refusal(const Error& error) {
        if (const auto service = service_.lock())
            service->post([self = shared_from_this(), error] {
                if (const auto late = self->service_.lock()) self->on_refused(*late, error);
            });
    }

    void on_refused(Service& service, const Error& error) {
        if (finished_ || finish_if_executed(service)) return;
        // It was sent before: its receipt is the same.
        if (error.code == mempool::errc::already_known) {
            admitted_ = true;
            return;
        }
        if (error.code == mempool::errc::nonce_gap) gap_ = error;
        if (error.code == mempool::errc::nonce_gap && service.now() < gap_until_ &&
            service.later(gap_pause_, on_service(&Waiting::check_gap))) {
            gap_pause_ *= 2;
            return;
        }
        give_up(service, to_sync_error(error, transaction_->hash));
    }

    void give_up(Service& service, const RpcError& refusal) {
        if (finished_) return;
        service.receipts().remove(place_);
        check_refusal(service, transaction_, retries_, refusal,
                      [self = shared_from_this()](const ExecutedBefore& before) {
                          if (!before) return self->finish(std::unexpected(before.error()));
                          if (before->placed) return self->finish(receipt_json(*before->placed));
                          self->finish(std::unexpected(pruned_error(*before)));
                      });
    }

    void check_gap(Service& service) {
        if (finished_) return;
        service.backend().next_nonce(
            transaction_->sender, [self = shared_from_this()](const Result<uint64_t>& next) {
                if (!next) return self->post_refusal(next.error());
                if (*next < self->transaction_->transaction.nonce)
                    return self->post_refusal({mempool::errc::nonce_gap, std::to_string(*next)});
                if (const auto late = self->service_.lock())
                    late->post(self->on_service(&Waiting::submit));
            });
    }

    void check_dropped(Service& service) {
        if (!admitted_) return;
        service.backend().find_pending(
            transaction_->hash,
            [self = shared_from_this()](const Result<PendingTransaction>& pending) {
                if (!pending || pending->transaction != nullptr || !pending->dropped_because)
                    return;
                const auto late = self->service_.lock();
                if (late == nullptr) return;
                late->post([self, reason = *pending->dropped_because] {
                    if (const auto service_now = self->service_.lock())
                        self->give_up(*service_now, to_rpc_error(reason));
                });
            });
    }

    void finish(RpcResult response) {
        if (finished_.exchange(true)) return;
        if (const auto service = service_.lock()) service->awaited_receipts().give_back();
        on_outcome_({.hash = hash_, .receipt = std::move(response), .admitted = admitted_});
        on_outcome_ = nullptr;
    }

    std::weak_ptr<Service> service_;
    Retries retries_;
    Instant deadline_, gap_until_;
    Duration gap_pause_ = gap_pause, drop_pause_ = drop_pause;
    std::function<void(ReceiptWait)> on_outcome_;
    Hash32 hash_;
    ledger::TransactionPtr transaction_;  ///< the loop reads it only after the pool has answered
    ReceiptWaiters::Place place_;         // this and the next: only on the loop's thread
    std::optional<Error> gap_;
    std::atomic<bool> is_well_formed_ = false, admitted_ = false, finished_ = false;
};

}  // namespace

Status check_current(const Service& service, Retries retries) {
    return retries == Retries::safe ? service.backend().check_current() : Status();
}

void send(Service& service, Bytes raw, Retries retries,
          const std::function<void(const SendResult&)>& done) {
    service.recover(std::move(raw), [weak = service.weak_from_this(), retries,
                                     done](const Result<ledger::TransactionPtr>& recovered) {
        if (!recovered) return done(rpc_fail(recovered.error()));
        if (const auto self = weak.lock()) submit_one(*self, *recovered, retries, done);
    });
}

void send_and_wait(Service& service, Bytes raw, Retries retries, Instant deadline,
                   std::function<void(ReceiptWait)> on_outcome) {
    if (!service.awaited_receipts().take())
        return on_outcome(
            {.hash = {}, .receipt = rpc_fail({errc::overloaded, "receipts awaited"})});
    std::make_shared<Waiting>(service, retries, deadline, std::move(on_outcome))
        ->start(service, std::move(raw));
}

std::string outcome_json(const std::string& receipt) {
    boost::system::error_code error;
    const boost::json::value whole = boost::json::parse(receipt, error);
    if (error || !whole.is_object()) return receipt;
    boost::json::object outcome;
    for (const char* field_name : {"transactionHash", "blockHash", "blockNumber", "status", "name"})
        if (const auto* value = whole.get_object().if_contains(field_name))
            outcome[field_name] = *value;
    return boost::json::serialize(outcome);
}

}  // namespace holdfast::api
