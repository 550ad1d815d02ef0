// The methods that send and find transactions, and that list the pending ones.
#include <algorithm>

#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/methods/status_replies.h"
#include "api/service/finding.h"
#include "api/service/sending.h"
#include "api/wire/eth_values.h"
#include "crypto/typed_address.h"
#include "mempool/mempool.h"

namespace holdfast::api::method {
namespace {

using TransactionReply = std::function<RpcResult(const Whereabouts&)>;

/// Replies with what `write` makes of a search, unless that is a "no" that the node may not say.
Found reply_with(const Call& call, TransactionReply write) {
    return
        [call, write = std::move(write), current = call.check_current()](const Whereabouts& where) {
            call.reply(current || where.is_found() ? write(where) : rpc_fail(current.error()));
        };
}

/// For the transaction that parameter 0 names.
void look_up_named(Service& service, const Call& call, TransactionReply write) {
    const auto hash = call.params().hash(0);
    if (!hash) return call.reply(std::unexpected(hash.error()));
    look_up(service, *hash, reply_with(call, std::move(write)), call.error_reply());
}

RpcResult absent(const Whereabouts& where) {
    if (where.pruned_in || where.is_skipped) return std::unexpected(pruned_error(where));
    return "null";
}

RpcResult receipt_in(const Whereabouts& where) {
    return where.placed ? receipt_json(*where.placed) : absent(where);
}

void reply_with_count(Service& service, const Call& call) {
    service.read_briefly(
        [self = service.shared_from_this(), call](const ledger::LedgerView& reader) {
            return [call, response = get_transaction_count(*self, call, reader)] {
                call.reply(response);
            };
        },
        call.error_reply());
}

}  // namespace

void send_raw_transaction(Service& service, const Call& call) {
    auto raw = call.params().data(0, raw_bytes_max);
    if (!raw) return call.reply(std::unexpected(raw.error()));
    const auto reply = [call, as_besu = service.config().besu_errors](const SendResult& sent) {
        if (!sent)
            return call.reply(
                std::unexpected(as_besu ? in_besu_words(sent.error()) : sent.error()));
        // A signer that chooses the nonces makes the same bytes of two equal payments.
        if (as_besu && sent->is_repeated)
            return call.reply(std::unexpected(
                in_besu_words(to_rpc_error({.code = mempool::errc::already_known}))));
        call.reply(json_data(sent->hash.view()));
    };
    send(service, std::move(*raw), call.retries(), reply);
}

// [EIP-7966]
void send_raw_transaction_sync(Service& service, const Call& call) {
    auto raw = call.params().data(0, raw_bytes_max);
    if (!raw) return call.reply(std::unexpected(raw.error()));
    uint64_t timeout_ms = service.config().request_timeout_ms;
    // "If the timeout is invalid, the handler function MUST use the default" [EIP-7966]
    if (const auto wanted = call.params().quantity(1); wanted && *wanted > 0)
        timeout_ms = std::min(timeout_ms, *wanted);
    send_and_wait(service, std::move(*raw), call.retries(),
                  service.now() + std::chrono::milliseconds(timeout_ms),
                  [call](ReceiptWait awaited) {
                      if (awaited.receipt && call.caller().refusal)
                          return call.reply(outcome_json(*awaited.receipt));
                      call.reply(std::move(awaited.receipt));
                  });
}

// Clients poll for receipts, so the pool is only asked if this node has skipped blocks.
void get_transaction_receipt(Service& service, const Call& call) {
    const auto hash = call.params().hash(0);
    if (!hash) return call.reply(std::unexpected(hash.error()));
    const auto found = [&service, call, current = call.check_current()](const Whereabouts& where) {
        if (where.is_executed()) return call.reply(receipt_in(where));
        if (!current) return call.reply(rpc_fail(current.error()));
        if (where.history_from == Height{}) return call.reply("null");
        look_up_named(service, call, receipt_in);
    };
    look_in_blocks(service, *hash, found, call.error_reply());
}

void get_transaction(Service& service, const Call& call) {
    look_up_named(service, call, [](const Whereabouts& where) -> RpcResult {
        if (where.placed) return transaction_json(*where.placed);
        if (where.pooled.transaction == nullptr) return absent(where);
        JsonOut out;
        write_transaction(out, *where.pooled.transaction, nullptr, 0);
        return out.take();
    });
}

void get_raw_transaction(Service& service, const Call& call) {
    look_up_named(service, call, [](const Whereabouts& where) -> RpcResult {
        const auto& placed = where.placed;
        const ledger::TransactionPtr found =
            placed ? placed->block->block.transactions[placed->index] : where.pooled.transaction;
        return found == nullptr ? absent(where) : json_data(found->raw);
    });
}

void transaction_status(Service& service, const Call& call) {
    look_up_named(service, call, [self = service.shared_from_this()](const Whereabouts& where) {
        JsonOut out;
        out.object().key("status");
        if (const auto& placed = where.placed) {
            const auto& receipt = placed->block->receipts[placed->index];
            out.text(receipt.success ? "executed" : "reverted");
            out.key("blockNumber").quantity(placed->block->block.header.number);
            out.key("transactionIndex").quantity(placed->index);
            out.key("final").boolean(placed->block->block.header.number <=
                                     self->backend().reader().finalized());
        } else if (where.pruned_in) {
            out.text("pruned").key("blockNumber").quantity(*where.pruned_in);
            out.key("final").boolean(true);
        } else if (where.pooled.transaction != nullptr) {
            out.text("pending");
        } else if (where.pooled.dropped_because) {
            write_drop_reason(out.text("dropped").key("reason"), *where.pooled.dropped_because);
        } else {
            out.text("unknown");
        }
        if (!where.is_found() && where.history_from != Height{})
            out.key("historyFrom").quantity(where.history_from);
        return out.end_object().take();
    });
}

// Only the tag `pending` needs the pool. Some libraries, such as web3.py, sign from `latest`.
void get_transaction_count(Service& service, const Call& call) {
    const auto block = call.params().block(1);
    if (block && block->kind == BlockRef::Kind::pending) {
        const auto address = call.params().address(0);
        if (!address) return call.reply(std::unexpected(address.error()));
        return read_signing_nonce(service, call, *address,
                                  [call](uint64_t nonce) { call.reply(json_quantity(nonce)); });
    }
    const bool may_be_behind = block && (block->kind == BlockRef::Kind::latest ||
                                         !block->resolve(service.backend().reader()));
    if (!may_be_behind) return reply_with_count(service, call);
    await_acknowledged(service, call,
                       [self = service.shared_from_this(), call](const Status& waited) {
                           // A node that knows that it is outdated still serves its state.
                           if (waited || !call.check_current())
                               return reply_with_count(*self, call);
                           call.reply(rpc_fail(waited.error()));
                       });
}

// The pool in geth's form: `pending` transactions could be executed now, and `queued` ones wait for
// an earlier nonce.

namespace {

using mempool::BySender;
using mempool::Mempool;

constexpr size_t pool_bytes_max = 48 * 1024 * 1024;  ///< of one response

using Write = void (*)(JsonOut& out, const chain::RecoveredTransaction& transaction);

void write_content(JsonOut& out, const chain::RecoveredTransaction& transaction) {
    write_transaction(out, transaction, nullptr, 0);
}

void write_summary(JsonOut& out, const chain::RecoveredTransaction& recovered) {
    const chain::Transaction& transaction = recovered.transaction;
    out.text(
        fmt::format("{}: {} wei + {} gas × {} wei",
                    transaction.to ? crypto::with_checksum(*transaction.to) : "contract creation",
                    transaction.value.to_decimal(), transaction.gas_limit,
                    transaction.max_fee_per_gas.to_decimal()));
}

/// {nonce: what `write` writes}
void write_by_nonce(JsonOut& out, std::span<const mempool::TransactionPtr> some, Write write) {
    out.object();
    for (const auto& transaction : some) {
        write(out.key(std::to_string(transaction->transaction.nonce)), *transaction);
        if (out.size() > pool_bytes_max) break;
    }
    out.end_object();
}

std::span<const mempool::TransactionPtr> part_of(const Mempool::SenderQueue& of, bool is_ready) {
    const std::span all(of.transactions);
    return is_ready ? all.first(of.ready) : all.subspan(of.ready);
}

// All or nothing: with only a part, a client would think that the other transactions are gone.
RpcResult whole_pool(const BySender& senders, Write write) {
    JsonOut out;
    out.object();
    for (const bool is_ready : {true, false}) {
        out.key(is_ready ? "pending" : "queued").object();
        for (const Mempool::SenderQueue& of : senders) {
            const auto some = part_of(of, is_ready);
            if (some.empty()) continue;
            write_by_nonce(out.key(crypto::with_checksum(some.front()->sender)), some, write);
            if (out.size() > pool_bytes_max)
                return rpc_fail(
                    {errc::pool_too_large, fmt::format("more than {} MiB: ask for one sender with "
                                                       "txpool_contentFrom",
                                                       pool_bytes_max >> 20)});
        }
        out.end_object();
    }
    return out.end_object().take();
}

RpcResult pool_of_one(const Mempool::SenderQueue& of) {
    JsonOut out;
    out.object();
    for (const bool is_ready : {true, false})
        write_by_nonce(out.key(is_ready ? "pending" : "queued"), part_of(of, is_ready),
                       &write_content);
    if (out.size() > pool_bytes_max)
        return rpc_fail({errc::pool_too_large, fmt::format("more than {} MiB: use txpool_inspect",
                                                           pool_bytes_max >> 20)});
    return out.end_object().take();
}

/// A callback for the backend, whose thread has more important work than to write JSON.
template <class Found>
auto reply_on_worker(Service& service, const Call& call,
                     std::function<RpcResult(const Found&)> write) {
    return
        [call, write = std::move(write), self = service.shared_from_this()](Result<Found> found) {
            if (!found) return call.reply(rpc_fail(found.error()));
            const auto kept = std::make_shared<const Found>(std::move(*found));
            const bool accepted = self->run(Work::read, [call, write, kept] {
                if (call.is_over()) return call.reply(rpc_fail({errc::timeout, "no client waits"}));
                call.reply(write(*kept));
            });
            if (!accepted) call.reply(rpc_fail({errc::overloaded, "reads"}));
        };
}

void reply_with_whole_pool(Service& service, const Call& call, Write write) {
    service.backend().pooled(reply_on_worker<BySender>(
        service, call, [write](const BySender& senders) { return whole_pool(senders, write); }));
}

}  // namespace

void pool_status(Service& service, const Call& call) {
    reply_from_status(service, call, [](const node::NodeStatus& status) {
        JsonOut out;
        out.object().key("pending").quantity(status.ready_transactions);
        out.key("queued")
            .quantity(status.pending_transactions - status.ready_transactions)
            .end_object();
        return out.take();
    });
}

void pool_content(Service& service, const Call& call) {
    reply_with_whole_pool(service, call, &write_content);
}

void pool_inspect(Service& service, const Call& call) {
    reply_with_whole_pool(service, call, &write_summary);
}

void pool_content_from(Service& service, const Call& call) {
    const auto address = call.params().address(0);
    if (!address) return call.reply(std::unexpected(address.error()));
    service.backend().pooled_of(*address,
                                reply_on_worker<Mempool::SenderQueue>(service, call, &pool_of_one));
}

}  // namespace holdfast::api::method
