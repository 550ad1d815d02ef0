// The data for `holdfast proof`, in its file format. Any node can supply it, none is trusted.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "ledger/queries/prove.h"

namespace holdfast::api::method {

namespace {

RpcResult evidence_json(const Result<ledger::Evidence>& evidence) {
    if (!evidence) return rpc_fail(evidence.error());
    JsonOut out;
    out.object();
    out.key("block").raw(chain::to_json(evidence->block));
    if (evidence->work) out.key("work").raw(chain::to_json(*evidence->work));
    out.key("claim").raw(chain::to_json(evidence->claim));
    return out.end_object().take();
}

/// Absent: null, which means the newest certified one.
std::expected<std::optional<Height>, RpcError> block_or_newest(const Call& call, size_t index,
                                                               const ledger::LedgerView& reader) {
    if (call.params().absent(index)) return std::nullopt;
    return TRY(state_height(call, index, reader));
}

}  // namespace

RpcResult account_proof(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto address = TRY(call.params().address(0));
    const auto height = TRY(block_or_newest(call, 1, reader));
    return evidence_json(ledger::prove_account(reader, address, height));
}

RpcResult slot_proof(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto address = TRY(call.params().address(0));
    const auto slot = TRY(call.params().slot_key(1));
    const auto height = TRY(block_or_newest(call, 2, reader));
    return evidence_json(ledger::prove_slot(reader, address, slot, height));
}

RpcResult receipt_proof(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto hash = TRY(call.params().hash(0));
    return evidence_json(ledger::prove_receipt(reader, hash));
}

RpcResult member_history(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto upto = TRY(state_height(call, 0, reader));
    const auto changes = ledger::member_changes(reader, upto);
    if (!changes) return rpc_fail(changes.error());
    JsonOut out;
    out.array();
    for (const chain::MemberChange& change : *changes) out.raw(chain::to_json(change));
    return out.end_array().take();
}

}  // namespace holdfast::api::method
