// Methods of nodes that answer a little more here: `pending` is the block that would be made now,
// and the terminal shows what a call logs.
#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "api/wire/json.h"
#include "dev/request.h"

namespace holdfast::dev {
namespace {

using Kind = api::BlockRef::Kind;

/// Which parameter names the block, and what it is if it is absent.
struct StateRead {
    std::string_view name;
    size_t block_at = 1;
    Kind otherwise = Kind::latest;
};

constexpr std::string_view call_name = "eth_call", estimate_name = "eth_estimateGas";

constexpr auto state_reads = std::to_array<StateRead>({
    {.name = call_name},
    {.name = "eth_createAccessList"},
    {.name = estimate_name, .otherwise = Kind::pending},
    {.name = "debug_traceCall"},
    {.name = "eth_getAccount"},
    {.name = "eth_getAccountInfo"},
    {.name = "eth_getBalance"},
    {.name = "eth_getCode"},
    {.name = "eth_getProof", .block_at = 2},
    {.name = "eth_getStorageAt", .block_at = 2},
    {.name = "eth_getStorageValues"},
    {.name = "eth_simulateV1"},
    {.name = "trace_call", .block_at = 2},
    {.name = "trace_callMany"},
});

/// Whether it asks for a block that only the pool makes different.
bool is_pending(Network& network, const api::Call& call, const StateRead& read) {
    const auto block = call.params().block(read.block_at);
    const Kind kind = call.params().absent(read.block_at) || !block ? read.otherwise : block->kind;
    return kind == Kind::pending &&
           network.with_chain([](Chain& chain) { return chain.pool().ready() > 0; });
}

ledger::LedgerView reader_for(Network& network, const api::Call& call, const StateRead& read) {
    if (!is_pending(network, call, read)) return network.reader();
    return ledger::LedgerView(
        network.with_chain([](Chain& chain) { return chain.preview().view; }));
}

/// An estimate may send more than the sender has, as with anvil and Hardhat: test suites ask what a
/// contract will need before they pay it.
ledger::LedgerView with_money(ledger::LedgerView reader, const api::Call& call, uint64_t chain_id) {
    const auto requested = call.params().call(0, chain_id);
    if (!requested || requested->call.value.bit_length() > balance_bits_max) return reader;
    const Address& from = requested->call.from;
    const U256& value = requested->call.value;
    if (reader.account_at_head(from).balance >= value) return reader;
    const auto held = std::make_shared<const ledger::LedgerView>(std::move(reader));
    return ledger::LedgerView(
        ledger::with_dev_overrides({held, &held->view()}, {{.address = from, .balance = value}}));
}

/// Runs the call again to see what it logs, and why it fails. The parameters were read once, so
/// they are good.
void report_call(const api::Service& service, Network& network, const api::Call& call,
                 const StateRead& read, const ledger::LedgerView& reader,
                 const RpcResult& response) {
    Report& report = network.report();
    auto requested = call.params().call(0, network.genesis().chain_id);
    auto overrides = call.params().overrides(2);
    if (!requested || !overrides) return;
    report.look_at(requested->call.data);
    for (const ledger::AccountOverride& account : *overrides)
        if (account.code) report.look_at(*account.code);
    // An estimate is usually followed by the transaction, which logs the same.
    const bool shows_logs = report.expects_logs() && (!response || read.name == call_name);
    if (!shows_logs && (response || !report.shows_failures())) return;
    requested->call.overrides = std::move(*overrides);
    if (const auto block = call.params().block_override(3)) requested->call.block = *block;
    const auto height = api::state_height(call, read.block_at, reader);
    ConsoleTracer tracer = report.tracer(!response);
    if (height) {
        api::limit_gas(service, requested->call, reader, *height);
        std::ignore =
            ledger::simulate(reader, network.genesis(), *height, requested->call, &tracer);
    }
    std::string failure = response ? "" : failure_text(tracer);
    if (!response && failure.empty()) failure = response.error().message;
    report.call(tracer.logged, failure);
}

// --------------------------------------------------------------------------- the pending block

RpcResult pending_block(const api::Call& call, const ledger::Executed& next) {
    const auto whole = TRY(call.params().boolean(1, false));
    return api::block_json(next.block,
                           whole ? api::Transactions::whole : api::Transactions::hashes);
}

RpcResult pending_header(const api::Call& /*call*/, const ledger::Executed& next) {
    api::JsonOut out;
    api::write_header_fields(out.object(), next.block.header, next.block.hash);
    return out.end_object().take();
}

RpcResult pending_receipts(const api::Call& /*call*/, const ledger::Executed& next) {
    return api::receipts_json(next);
}

RpcResult pending_count(const api::Call& /*call*/, const ledger::Executed& next) {
    return api::json_quantity(next.block.transactions.size());
}

RpcResult pending_transaction(const api::Call& call, const ledger::Executed& next) {
    const auto index = TRY(call.params().quantity(1));
    if (index >= next.block.transactions.size()) return "null";
    api::JsonOut out;
    api::write_transaction(out, *next.block.transactions[index], nullptr, 0);
    return out.take();
}

struct BlockRead {
    std::string_view name;
    RpcResult (*run)(const api::Call& call, const ledger::Executed& next);
};

constexpr auto block_reads = std::to_array<BlockRead>({
    {"eth_getBlockByNumber", &pending_block},
    {"eth_getHeaderByNumber", &pending_header},
    {"eth_getBlockReceipts", &pending_receipts},
    {"eth_getBlockTransactionCountByNumber", &pending_count},
    {"eth_getTransactionByBlockNumberAndIndex", &pending_transaction},
});

/// A method that reads the state of a fork reports a failed fetch.
RpcResult checked(RpcResult response) {
    if (auto failure = fork::take_failure()) return api::rpc_fail(*failure);
    return response;
}

}  // namespace

// Test suites expect many failures, so only the test that fails asks for its lines.
RpcResult failing_lines(const Request& request) {
    Network& network = request.context.network;
    auto requested = TRY(request.params.call(0, network.genesis().chain_id));
    const ledger::LedgerView reader = network.reader();
    api::limit_gas(request.service, requested.call, reader, reader.head());
    ConsoleTracer tracer(network.report().compilations);
    const auto done =
        ledger::simulate(reader, network.genesis(), reader.head(), requested.call, &tracer);
    if (!done) return api::rpc_fail(done.error());
    api::JsonOut out;
    out.array();
    for (const std::string& line : tracer.lines->failure().lines) out.text(line);
    return out.end_array().take();
}

void add_reads(api::OwnMethods& methods, DevContext& context) {
    Network& network = context.network;
    const auto add = [&](std::string_view name, const api::OwnMethod& run) {
        api::Method method = *api::find_method(name);
        method.run = run;
        methods.by_name.insert_or_assign(name, std::move(method));
    };
    for (const StateRead& read : state_reads)
        add(read.name, [&network, read, run = api::read_method(*api::find_method(read.name))](
                           api::Service& service, const api::Call& call) {
            ledger::LedgerView reader = reader_for(network, call, read);
            if (read.name == estimate_name)
                reader = with_money(std::move(reader), call, network.genesis().chain_id);
            RpcResult response = run(service, call, reader);
            // Hardhat's matcher `reverted` wants to see what a failed call has returned.
            if (!response && response.error().halted) response.error().data_json = R"("0x")";
            if (read.name == call_name || read.name == estimate_name)
                report_call(service, network, call, read, reader, response);
            return response;
        });
    for (const BlockRead& read : block_reads)
        add(read.name,
            [&network, pending = read.run, run = api::read_method(*api::find_method(read.name))](
                api::Service& service, const api::Call& call) {
                const auto block = call.params().block(0);
                if (!block || call.params().absent(0) || block->kind != Kind::pending)
                    return run(service, call, network.reader());
                const auto next =
                    network.with_chain([](Chain& chain) { return chain.preview().executed; });
                return next == nullptr ? RpcResult("null") : pending(call, *next);
            });
}

// The server runs short and long reads alike on the loop's thread here: see is_for_one.
void report_all(api::OwnMethods& methods, DevContext& context) {
    for (const api::Method& method : api::methods())
        methods.by_name.try_emplace(method.name, method);
    Network& network = context.network;
    for (auto& [name, method] : methods.by_name) {
        const auto report = [&network, name] { network.report().request(name); };
        const auto reporting = [report](const api::OwnAsyncMethod::Start& start) {
            return api::OwnAsyncMethod([report, start](auto& service, const auto& call) {
                report();
                start(service, call);
            });
        };
        if (const auto* own = std::get_if<api::OwnMethod>(&method.run)) {
            method.run = api::OwnMethod([report, run = *own](auto& service, const auto& call) {
                report();
                return checked(run(service, call));
            });
        } else if (const auto* started = std::get_if<api::OwnAsyncMethod>(&method.run)) {
            method.run = reporting(started->start);
        } else if (const auto* instant = std::get_if<api::InstantMethod>(&method.run)) {
            method.run = api::OwnMethod([report, run = *instant](auto& service, const auto& call) {
                report();
                return run(service, call);
            });
        } else if (const auto* later = std::get_if<api::AsyncMethod>(&method.run)) {
            method.run = reporting(*later);
        } else {
            method.run = api::OwnMethod([report, &network, run = api::read_method(method)](
                                            auto& service, const auto& call) {
                report();
                return checked(run(service, call, network.reader()));
            });
        }
    }
}

}  // namespace holdfast::dev
