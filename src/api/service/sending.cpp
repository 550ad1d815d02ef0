// Sends transactions, and follows one from the pool into a block.
#include "api/service/sending.h"

#include <algorithm>
#include <atomic>

#include <boost/json.hpp>

#include "api/wire/eth_values.h"
#include "mempool/mempool.h"

namespace holdfast::api {

namespace {

constexpr Duration gap_pause = 10ms;
/// Most have a receipt long before this. For others, check whether the pool has dropped them.
constexpr Duration drop_pause = 1s;

void notify_pending(const std::weak_ptr<Service>& weak, const Hash32& hash) {
    const auto self = weak.lock();
    if (self == nullptr || !self->has_pending_listeners()) return;
    self->post([weak, hash] {
        if (const auto late = weak.lock()) late->hub().on_pending(hash);
    });
}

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

/// A transaction whose client waits. It uses the backend only on the loop's thread and on workers,
/// and both end with the server.
class Waiting : public std::enable_shared_from_this<Waiting> {
  public:
    Waiting(Service& service, Instant deadline, std::function<void(const ReceiptWait&)> on_outcome)
        : service_(service.weak_from_this()),
          deadline_(deadline),
          gap_until_(std::min(deadline, service.now() + gap_timeout)),
          on_outcome_(std::move(on_outcome)) {}

    void start(Service& service, Bytes raw) {
        if (service.hub().waiters() >= receipt_waiters_max)
            return finish(rpc_fail(Error{errc::overloaded, "receipts awaited"}));
        // Optimization: with a single client, two changes of thread would cost more than they save.
        if (service.hub().waiters() == 0 && service.hub().awaited_in_block() <= 1) {
            auto recovered = chain::recover_transaction(raw, service.tx_rules());
            if (!recovered) return finish(rpc_fail(recovered.error()));
            return on_recovered(service, std::make_shared<const chain::RecoveredTransaction>(
                                             std::move(*recovered)));
        }
        service.recover(std::move(raw), [self = shared_from_this()](
                                            const Result<ledger::TransactionPtr>& recovered) {
            if (!recovered) return self->finish(rpc_fail(recovered.error()));
            if (const auto late = self->service_.lock()) self->on_recovered(*late, *recovered);
        });
    }

  private:
    using Step = void (Waiting::*)(Service&);
    std::function<void()> on_service(Step step) {
        return [self = shared_from_this(), step] {
            if (const auto service = self->service_.lock()) (self.get()->*step)(*service);
        };
    }

    void on_recovered(Service& service, ledger::TransactionPtr transaction) {
        transaction_ = std::move(transaction);
        // The waiter is added before the transaction is submitted, so it cannot miss the block.
        service.post(on_service(&Waiting::stand));
        submit(service);
    }

    void stand(Service& service) {
        if (finished_) return;
        waiter_ = service.hub().wait_for_receipt(transaction_->hash, deadline_,
                                                 [self = shared_from_this()](RpcResult response) {
                                                     self->on_notified(std::move(response));
                                                 });
        if (!waiter_) return finish(rpc_fail(Error{errc::overloaded, "receipts awaited"}));
        // It may have been executed before this waiter was added.
        if (const auto placed = service.blocks().recent_transaction(transaction_->hash)) {
            service.hub().stop_waiting(transaction_->hash, *waiter_);
            return finish(receipt_json(*placed));
        }
        schedule_drop_check(service);
    }

    void on_notified(RpcResult response) {
        // If time is up before the gap has closed, the transaction was never in the pool.
        if (!response && gap_ && !admitted_)
            response = std::unexpected(to_sync_error(*gap_, transaction_->hash));
        finish(std::move(response));
    }

    void submit(Service& service) {
        service.backend().submit_ready(
            transaction_, [self = shared_from_this()](const Status& status) {
                if (status) {
                    self->admitted_ = true;
                    return notify_pending(self->service_, self->transaction_->hash);
                }
                self->post_refusal(status.error());
            });
    }

    void post_refusal(const Error& error) {
        if (const auto service = service_.lock())
            service->post([self = shared_from_this(), error] {
                if (const auto late = self->service_.lock()) self->on_refused(*late, error);
            });
    }

    void on_refused(Service& service, const Error& error) {
        if (finished_) return;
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
        if (waiter_) service.hub().stop_waiting(transaction_->hash, *waiter_);
        // It may be refused because a block already has it, perhaps at a lower price for gas.
        const bool may_be_executed =
            error.code == mempool::errc::nonce_too_low || error.code == mempool::errc::underpriced;
        const auto look = [self = shared_from_this(), error] {
            const auto late = self->service_.lock();
            if (late == nullptr) return;
            const auto placed =
                late->blocks().load_transaction(late->backend().reader(), self->transaction_->hash);
            self->finish(placed ? RpcResult(receipt_json(*placed))
                                : std::unexpected(to_sync_error(error, self->transaction_->hash)));
        };
        if (may_be_executed && service.run(Work::read, look)) return;
        finish(std::unexpected(to_sync_error(error, transaction_->hash)));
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

    void schedule_drop_check(Service& service) {
        // It keeps nothing alive: the receipt nearly always arrives before this time.
        const bool comes_back = service.later(drop_pause_, [weak = weak_from_this()] {
            const auto self = weak.lock();
            const auto late = self == nullptr ? nullptr : self->service_.lock();
            if (late != nullptr && !self->finished_) self->check_dropped(*late);
        });
        if (comes_back) drop_pause_ *= 2;
    }

    void check_dropped(Service& service) {
        schedule_drop_check(service);
        if (!admitted_) return;
        service.backend().find_pending(
            transaction_->hash,
            [self = shared_from_this()](const Result<PendingTransaction>& pending) {
                if (!pending || pending->transaction != nullptr || !pending->dropped_because)
                    return;
                const auto late = self->service_.lock();
                if (late == nullptr) return;
                late->post([self, reason = *pending->dropped_because] {
                    const auto service_now = self->service_.lock();
                    if (service_now == nullptr || self->finished_) return;
                    if (self->waiter_)
                        service_now->hub().stop_waiting(self->transaction_->hash, *self->waiter_);
                    self->finish(rpc_fail(reason));
                });
            });
    }

    void finish(RpcResult response) {
        if (finished_.exchange(true)) return;
        on_outcome_({.hash = transaction_ == nullptr ? Hash32{} : transaction_->hash,
                     .receipt = std::move(response),
                     .admitted = admitted_});
        on_outcome_ = nullptr;
    }

    std::weak_ptr<Service> service_;
    Instant deadline_, gap_until_;
    Duration gap_pause_ = gap_pause, drop_pause_ = drop_pause;
    std::function<void(const ReceiptWait&)> on_outcome_;
    ledger::TransactionPtr transaction_;
    std::optional<uint64_t> waiter_;  // this and the next: only on the loop's thread
    std::optional<Error> gap_;
    std::atomic<bool> admitted_ = false, finished_ = false;
};

}  // namespace

void send(Service& service, Bytes raw, const std::function<void(const Result<Hash32>&)>& done) {
    const auto submit = [weak = service.weak_from_this(),
                         done](const Result<ledger::TransactionPtr>& recovered) {
        if (!recovered) return done(std::unexpected(recovered.error()));
        const auto self = weak.lock();
        if (self == nullptr) return;
        self->backend().submit(*recovered,
                               [weak, hash = (*recovered)->hash, done](const Status& status) {
                                   if (!status) return done(std::unexpected(status.error()));
                                   notify_pending(weak, hash);
                                   done(hash);
                               });
    };
    service.recover(std::move(raw), submit);
}

void send_and_wait(Service& service, Bytes raw, Instant deadline,
                   std::function<void(const ReceiptWait&)> on_outcome) {
    std::make_shared<Waiting>(service, deadline, std::move(on_outcome))
        ->start(service, std::move(raw));
}

std::string outcome_json(const IncludedTransaction& placed) {
    const chain::Block& block = placed.block->block;
    JsonOut out;
    out.object().key("transactionHash").data(block.transactions[placed.index]->hash);
    out.key("blockHash").data(block.hash).key("blockNumber").quantity(block.header.number);
    out.key("status").quantity(placed.block->receipts[placed.index].success ? 1 : 0);
    return out.end_object().take();
}

std::string outcome_json(const std::string& receipt) {
    boost::system::error_code error;
    const boost::json::value whole = boost::json::parse(receipt, error);
    if (error || !whole.is_object()) return receipt;
    boost::json::object outcome;
    for (const char* field_name : {"transactionHash", "blockHash", "blockNumber", "status"})
        if (const auto* value = whole.get_object().if_contains(field_name))
            outcome[field_name] = *value;
    return boost::json::serialize(outcome);
}

// A transaction moves from the pool to a block, so blocks are searched again if the pool does not
// have it.
void look_up(Service& service, const Hash32& hash, const Found& found,
             const std::function<void(const Error&)>& failed) {
    if (const auto placed = service.blocks().recent_transaction(hash)) return found(placed, {});
    const auto self = service.shared_from_this();
    const auto look_again = [self, hash, found](const PendingTransaction& pending) {
        found(self->blocks().load_transaction(self->backend().reader(), hash), pending);
    };
    const auto look_into_pool = [self, hash, found, failed, look_again] {
        self->backend().find_pending(
            hash, [self, found, failed, look_again](const Result<PendingTransaction>& pending) {
                if (!pending) return failed(pending.error());
                if (pending->transaction != nullptr) return found({}, *pending);
                if (!self->run(Work::read, [look_again, known = *pending] { look_again(known); }))
                    failed({errc::overloaded, "reads"});
            });
    };
    service.read(
        [self, hash, found,
         look_into_pool](const ledger::LedgerView& reader) -> Service::Completion {
            const auto placed = self->blocks().load_transaction(reader, hash);
            if (!placed) return look_into_pool;
            return [found, placed] { found(placed, {}); };
        },
        failed);
}

void write_drop_reason(JsonOut& out, const Error& reason) {
    out.object().key("code").text(reason.code.name);
    out.key("message").text(message_of(reason));
    if (reason.code == mempool::errc::replaced) out.key("replacedBy").text(reason.detail);
    out.end_object();
}

}  // namespace holdfast::api
