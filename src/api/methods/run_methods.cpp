// The results are bytes, because the reader hashes them as they are.
#include "api/methods/run_methods.h"

#include "api/methods/methods.h"
#include "api/service/old_blocks.h"
#include "api/wire/json.h"
#include "ledger/queries/prove_run.h"

namespace holdfast::api::method {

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
