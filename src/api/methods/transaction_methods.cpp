// The JSON-RPC methods that send and find transactions.
#include <algorithm>

#include "api/methods/methods.h"
#include "api/service/sending.h"
#include "api/wire/eth_values.h"

namespace holdfast::api::method {
namespace {

/// Looks up the transaction that parameter 0 names, or replies with an error.
void look_up_named(Service& service, const Call& call, const Found& found) {
    const auto hash = call.params().hash(0);
    if (!hash) return call.reply(std::unexpected(hash.error()));
    look_up(service, *hash, found, call.error_reply());
}

}  // namespace

void send_raw_transaction(Service& service, const Call& call) {
    auto raw = call.params().data(0, raw_bytes_max);
    if (!raw) return call.reply(std::unexpected(raw.error()));
    send(service, std::move(*raw), [call](const Result<Hash32>& hash) {
        call.reply(hash ? RpcResult(json_data(hash->view())) : rpc_fail(hash.error()));
    });
}

// [EIP-7966]
void send_raw_transaction_sync(Service& service, const Call& call) {
    auto raw = call.params().data(0, raw_bytes_max);
    if (!raw) return call.reply(std::unexpected(raw.error()));
    uint64_t timeout_ms = service.config().request_timeout_ms;
    // "If the timeout is invalid, the handler function MUST use the default" [EIP-7966]
    if (const auto wanted = call.params().quantity(1); wanted && *wanted > 0)
        timeout_ms = std::min(timeout_ms, *wanted);
    send_and_wait(service, std::move(*raw), service.now() + std::chrono::milliseconds(timeout_ms),
                  [call, weak = service.weak_from_this()](const ReceiptWait& awaited) {
                      const auto self = weak.lock();
                      if (!awaited.receipt || !call.caller().refusal || self == nullptr)
                          return call.reply(awaited.receipt);
                      const auto placed =
                          self->blocks().load_transaction(self->backend().reader(), awaited.hash);
                      call.reply(placed ? outcome_json(*placed) : "null");
                  });
}

void get_transaction_receipt(Service& service, const Call& call) {
    const auto hash = call.params().hash(0);
    if (!hash) return call.reply(std::unexpected(hash.error()));
    // Clients poll mostly for recent receipts.
    if (const auto placed = service.blocks().recent_transaction(*hash))
        return call.reply(receipt_json(*placed));
    reply_from_ledger(service, call, [&service, hash = *hash](const LedgerView& reader) {
        const auto placed = service.blocks().load_transaction(reader, hash);
        return placed ? receipt_json(*placed) : std::string("null");
    });
}

void get_transaction(Service& service, const Call& call) {
    look_up_named(service, call, [call](const auto& placed, const PendingTransaction& pending) {
        if (placed) return call.reply(transaction_json(*placed));
        if (pending.transaction == nullptr) return call.reply("null");
        JsonOut out;
        write_transaction(out, *pending.transaction, nullptr, 0);
        call.reply(out.take());
    });
}

void get_raw_transaction(Service& service, const Call& call) {
    look_up_named(service, call, [call](const auto& placed, const PendingTransaction& pending) {
        const ledger::TransactionPtr found =
            placed ? placed->block->block.transactions[placed->index] : pending.transaction;
        call.reply(found == nullptr ? std::string("null") : json_data(found->raw));
    });
}

void transaction_status(Service& service, const Call& call) {
    const auto self = service.shared_from_this();
    const auto report = [call, self](const auto& placed, const PendingTransaction& pending) {
        JsonOut out;
        out.object().key("status");
        if (placed) {
            const auto& receipt = placed->block->receipts[placed->index];
            out.text(receipt.success ? "executed" : "reverted");
            out.key("blockNumber").quantity(placed->block->block.header.number);
            out.key("transactionIndex").quantity(placed->index);
            out.key("final").boolean(placed->block->block.header.number <=
                                     self->backend().reader().finalized());
        } else if (pending.transaction != nullptr) {
            out.text("pending");
        } else if (pending.dropped_because) {
            write_drop_reason(out.text("dropped").key("reason"), *pending.dropped_because);
        } else {
            out.text("unknown");
        }
        call.reply(out.end_object().take());
    };
    look_up_named(service, call, report);
}

// Only the tag `pending` needs the pool.
void get_transaction_count(Service& service, const Call& call) {
    const auto block = call.params().block(1);
    if (block && block->kind == BlockRef::Kind::pending) {
        const auto address = call.params().address(0);
        if (!address) return call.reply(std::unexpected(address.error()));
        return service.backend().next_nonce(*address, [call](const Result<uint64_t>& nonce) {
            call.reply(nonce ? RpcResult(json_quantity(*nonce)) : rpc_fail(nonce.error()));
        });
    }
    service.read_briefly(
        [self = service.shared_from_this(), call](const ledger::LedgerView& reader) {
            return [call, response = get_transaction_count(*self, call, reader)] {
                call.reply(response);
            };
        },
        call.error_reply());
}

}  // namespace holdfast::api::method
