// The JSON-RPC methods that send and find transactions.
#include <algorithm>

#include "api/methods/methods.h"
#include "api/methods/signing_nonce.h"
#include "api/service/finding.h"
#include "api/service/sending.h"
#include "api/wire/eth_values.h"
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
    if (!block || block->kind != BlockRef::Kind::latest) return reply_with_count(service, call);
    await_acknowledged(service, call,
                       [self = service.shared_from_this(), call](const Status& waited) {
                           // A node that knows that it is outdated still serves its state.
                           if (waited || !call.check_current())
                               return reply_with_count(*self, call);
                           call.reply(rpc_fail(waited.error()));
                       });
}

}  // namespace holdfast::api::method
