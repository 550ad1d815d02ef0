// The pool in geth's form: `pending` transactions could be executed now, and `queued` ones wait for
// an earlier nonce.
#include "api/methods/methods.h"
#include "api/methods/status_replies.h"
#include "api/wire/eth_values.h"
#include "crypto/typed_address.h"

namespace holdfast::api::method {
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
