// The methods that return proofs, for readers that trust no node.
#include "api/methods/methods.h"
#include "api/service/old_blocks.h"
#include "api/wire/json.h"
#include "ledger/queries/prove.h"

namespace holdfast::api::method {
namespace {

// The data for `holdfast proof`, in its file format. Any node can supply it, none is trusted.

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

// Proofs of runs of blocks: see chain/proofs/block_run.h.
// The results are bytes, because the reader hashes them as they are.

RpcResult proven_head(Service&, const Call& call, const ledger::LedgerView& reader) {
    const Height after(TRY(call.params().quantity(0)));
    Hash32 instance = reader.genesis();
    if (!call.params().absent(1)) instance = TRY(call.params().hash(1));
    const auto proof = ledger::prove_head(reader, after, instance);
    if (!proof) return rpc_fail(proof.error());
    return json_data(encoded(*proof));
}

RpcResult proven_blocks(Service&, const Call& call, const ledger::LedgerView& reader) {
    chain::RunQuery query;
    query.from = Height(TRY(call.params().quantity(0)));
    query.upto = Height(TRY(call.params().quantity(1)));
    if (!call.params().absent(2)) {
        const Bytes bloom = TRY(call.params().data(2, chain::Bloom::size_bytes));
        query.wanted = chain::Bloom::from(bloom);
        if (!query.wanted) return rpc_fail(rpc_code::invalid_params, "a bloom has 256 bytes");
    }
    const auto run = ledger::prove_run(reader, query);
    if (!run) return rpc_fail(run.error());
    // So a request waits for one range of the archive at most.
    do_without_missing_block(reader);
    return json_data(encoded(*run));
}

}  // namespace holdfast::api::method
