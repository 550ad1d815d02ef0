// The newest blocks come first: clients ask mostly for what they have just sent.
#include "api/service/finding.h"

#include "ledger/history/pruning.h"
#include "mempool/mempool.h"

namespace holdfast::api {
namespace {

Whereabouts in_blocks(Service& service, const ledger::LedgerView& reader, const Hash32& hash) {
    if (auto placed = service.blocks().load_transaction(reader, hash)) return {.placed = placed};
    // `reader` counts the archive's blocks as present, though the index may lack them.
    const ledger::LedgerView store = service.backend().reader();
    Height from = ledger::indexed_from(store.view());
    if (const auto& old = store.history(); old != nullptr && from <= old->last.next())
        from = ledger::indexed_from(old->reader.view());
    return {.pruned_in = ledger::pruned_block_of(store.view(), hash), .history_from = from};
}

Whereabouts with_drop(Whereabouts where, const std::optional<Error>& reason) {
    if (where.is_executed() || !reason) return where;
    where.is_skipped =
        where.history_from != Height{} && reason->code == mempool::errc::nonce_too_low;
    if (!where.is_skipped) where.pooled.dropped_because = reason;
    return where;
}

}  // namespace

void look_in_blocks(Service& service, const Hash32& hash, const Found& found,
                    const Service::Refuse& failed) {
    if (const auto placed = service.blocks().recent_transaction(hash))
        return found({.placed = placed});
    service.read(
        [&service, hash, found](const ledger::LedgerView& reader) {
            return [found, where = in_blocks(service, reader, hash)] { found(where); };
        },
        failed);
}

// A transaction moves from the pool to a block, so blocks are searched again if the pool does not
// have it.
void look_up(Service& service, const Hash32& hash, const Found& found,
             const Service::Refuse& failed) {
    const auto self = service.shared_from_this();
    const auto on_pool = [self, hash, found, failed](const Result<PendingTransaction>& pooled) {
        if (!pooled) return failed(pooled.error());
        if (pooled->transaction != nullptr) return found({.pooled = *pooled});
        const auto on_second_look = [found,
                                     reason = pooled->dropped_because](const Whereabouts& where) {
            found(with_drop(where, reason));
        };
        self->dispatch([=] { look_in_blocks(*self, hash, on_second_look, failed); });
    };
    const auto on_blocks = [self, hash, found, on_pool](const Whereabouts& where) {
        if (where.is_executed()) return found(where);
        self->backend().find_pending(hash, on_pool);
    };
    look_in_blocks(service, hash, on_blocks, failed);
}

RpcError pruned_error(const Whereabouts& where) {
    if (where.pruned_in)
        return to_rpc_error(
            {errc::pruned, fmt::format("the transaction is in block {}, which this node has "
                                       "deleted. Ask another node for its receipt",
                                       *where.pruned_in)},
            R"("blockNumber":)" + json_quantity(where.pruned_in->value));
    return to_rpc_error(
        {errc::pruned, fmt::format("the transaction may have been executed before block {}, where "
                                   "this node's history begins. Ask another node",
                                   where.history_from)},
        R"("historyFrom":)" + json_quantity(where.history_from.value));
}

void write_drop_reason(JsonOut& out, const Error& reason) {
    out.object().key("code").text(reason.code.name);
    out.key("message").text(message_of(reason));
    if (reason.code == mempool::errc::replaced) out.key("replacedBy").text(reason.detail);
    out.end_object();
}

}  // namespace holdfast::api
