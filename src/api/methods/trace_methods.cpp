// Traces of real and simulated transactions: debug_traceTransaction, debug_traceCall, and the same
// for whole blocks.
#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/methods/replay_up_to.h"
#include "api/trace/tracing.h"

namespace holdfast::api {

std::expected<BeforeTransaction, RpcError> replay_up_to(Service& service,
                                                        const ledger::LedgerView& reader,
                                                        const Hash32& transaction) {
    const auto place = reader.place_of(transaction);
    if (!place) return rpc_fail(rpc_code::server_error, "transaction not found");
    auto replay = ledger::Replay::begin(reader, service.backend().genesis(), place->height);
    if (!replay) return rpc_fail(replay.error());
    size_t logs = 0;
    for (uint32_t before = 0; before < place->index; ++before)
        logs += (*replay)->next().logs.size();
    return BeforeTransaction{
        .replay = std::move(*replay), .index = place->index, .logs_before = logs};
}

std::unexpected<RpcError> trace_too_large() {
    return rpc_fail(rpc_code::server_error,
                    fmt::format("the trace takes more than {} MiB", trace_bytes_max >> 20));
}

namespace method {
namespace {

/// Executes and traces the next transaction of a block, and writes its trace. Errors: too large.
std::expected<size_t, RpcError> trace_next(ledger::Replay& replay, const TraceOptions& options,
                                           size_t index, size_t logs_before, JsonOut& out) {
    const chain::Block& block = replay.block();
    const chain::RecoveredTransaction& transaction = *block.transactions[index];
    Tracing tracing(options);
    tracing.begin(block.header.beneficiary, transaction.sender,
                  transaction.transaction.authorizations);
    const ledger::Applied applied = replay.next(&tracing.tracer(), tracing.look());
    if (!tracing.write(out, {.gas = transaction.transaction.gas_limit,
                             .gas_used = applied.gas_used,
                             .logs = applied.logs,
                             .logs_before = logs_before,
                             .block = &block,
                             .index = index}))
        return trace_too_large();
    return applied.logs.size();
}

/// The block that parameter 0 names. Null: the founding block of a ledger that continues a chain.
std::expected<std::unique_ptr<ledger::Replay>, RpcError> begin_replay(
    Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto named = TRY(call.params().block(0));
    const auto height = named.resolve(reader);
    if (!height) {
        const std::string name = named.kind == BlockRef::Kind::hash
                                     ? to_hex0x(named.hash.view())
                                     : fmt::format("#{}", named.height);
        return rpc_fail(rpc_code::server_error, fmt::format("block {} not found", name));
    }
    if (height->value == 0) return rpc_fail(rpc_code::server_error, "genesis is not traceable");
    if (*height == reader.first()) return nullptr;
    auto replay = ledger::Replay::begin(reader, service.backend().genesis(), *height);
    if (!replay) return rpc_fail(replay.error());
    return std::move(*replay);
}

}  // namespace

RpcResult trace_transaction(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto hash = TRY(call.params().hash(0));
    const auto options = TRY(call.params().trace_options(1));
    const auto before = TRY(replay_up_to(service, reader, hash));
    JsonOut out;
    TRY(trace_next(*before.replay, options, before.index, before.logs_before, out));
    return out.take();
}

RpcResult trace_block(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto options = TRY(call.params().trace_options(1));
    const auto replay = TRY(begin_replay(service, call, reader));
    if (!replay) return "[]";  // it has no transactions, and indexers must get past it
    JsonOut out;
    out.array();
    const auto& transactions = replay->block().transactions;
    for (size_t i = 0, logs = 0; i < transactions.size(); ++i) {
        out.object().key("txHash").data(transactions[i]->hash).key("result");
        const auto traced = TRY(trace_next(*replay, options, i, logs, out));
        if (out.size() > trace_bytes_max) return trace_too_large();
        logs += traced;
        out.end_object();
    }
    return out.end_array().take();
}

RpcResult trace_call(Service& service, const Call& call, const ledger::LedgerView& reader) {
    auto request = TRY(read_call_request(service, call.params(), reader));
    const auto height = TRY(state_height(call, 1, reader));
    auto options = TRY(call.params().trace_options(2));
    request.call.overrides = std::move(options.accounts);
    request.call.block = options.block;
    set_price(request, reader, height);
    const uint64_t gas = limit_gas(service, request.call, reader, height);
    Tracing tracing(options);
    const chain::Header header = reader.header(height).value_or(chain::Header{});
    tracing.begin(options.block.beneficiary.value_or(header.beneficiary), request.call.from,
                  request.call.authorizations);
    const auto result = ledger::simulate(reader, service.backend().genesis(), height, request.call,
                                         &tracing.tracer(), tracing.look());
    if (!result) return rpc_fail(result.error());
    JsonOut out;
    if (!tracing.write(out, {.gas = gas, .gas_used = result->gas_used, .logs = result->logs}))
        return trace_too_large();
    return out.take();
}

}  // namespace method

}  // namespace holdfast::api
