// Finds out what a request is about, and passes it on unchanged, or to the method of each node.
#include "dev/fork/earlier_blocks.h"

#include <boost/json.hpp>

#include "api/service/log_query.h"
#include "dev/fork/failure.h"
#include "dev/fork/remote_node.h"

namespace holdfast::dev::fork {
namespace {

namespace json = boost::json;
using api::BlockRef;
using api::Call;
using api::Service;

/// What a parameter names.
enum class Names : uint8_t {
    state,        ///< the state after a block: that of the first block is also here
    block,        ///< a block: the first one here is a copy without transactions
    transaction,  ///< by its hash
};
struct Row {
    std::string_view method;
    size_t index;  ///< of the parameter
    Names names;
};
constexpr auto rows = std::to_array<Row>({
    {"debug_getRawBlock", 0, Names::block},
    {"debug_getRawHeader", 0, Names::block},
    {"debug_getRawReceipts", 0, Names::block},
    {"debug_getRawTransaction", 0, Names::transaction},
    {"debug_traceBlockByHash", 0, Names::block},
    {"debug_traceBlockByNumber", 0, Names::block},
    {"debug_traceCall", 1, Names::state},
    {"debug_traceTransaction", 0, Names::transaction},
    {"eth_call", 1, Names::state},
    {"eth_createAccessList", 1, Names::state},
    {"eth_estimateGas", 1, Names::state},
    {"eth_getAccountInfo", 1, Names::state},
    {"eth_getBalance", 1, Names::state},
    {"eth_getBlockByHash", 0, Names::block},
    {"eth_getBlockByNumber", 0, Names::block},
    {"eth_getBlockReceipts", 0, Names::block},
    {"eth_getBlockTransactionCountByHash", 0, Names::block},
    {"eth_getBlockTransactionCountByNumber", 0, Names::block},
    {"eth_getCode", 1, Names::state},
    {"eth_getHeaderByHash", 0, Names::block},
    {"eth_getHeaderByNumber", 0, Names::block},
    {"eth_getRawTransactionByHash", 0, Names::transaction},
    {"eth_getStorageAt", 2, Names::state},
    {"eth_getTransactionByBlockHashAndIndex", 0, Names::block},
    {"eth_getTransactionByBlockNumberAndIndex", 0, Names::block},
    {"eth_getTransactionByHash", 0, Names::transaction},
    {"eth_getTransactionCount", 1, Names::state},
    {"eth_getTransactionReceipt", 0, Names::transaction},
    {"eth_getUncleCountByBlockHash", 0, Names::block},
    {"eth_getUncleCountByBlockNumber", 0, Names::block},
    {"eth_simulateV1", 1, Names::state},
    {"trace_block", 0, Names::block},
    {"trace_call", 2, Names::state},
    {"trace_callMany", 1, Names::state},
    {"trace_get", 0, Names::transaction},
    {"trace_replayBlockTransactions", 0, Names::block},
    {"trace_replayTransaction", 0, Names::transaction},
    {"trace_transaction", 0, Names::transaction},
});

json::array copy_of(const api::Params& params) {
    json::array copy;
    for (size_t i = 0; i < params.size(); ++i) {
        const json::value* value = params.at(i);
        copy.push_back(value != nullptr ? *value : json::value());
    }
    return copy;
}

/// The parameters for the other network. Null: this one has the answer, or reports the mistake.
std::optional<json::array> to_pass_on(const Row& row, const Service& service, const Call& call,
                                      Height first) {
    const ledger::LedgerView reader = service.backend().reader();
    json::array params = copy_of(call.params());
    if (row.names == Names::transaction) {
        const auto hash = call.params().hash(row.index);
        if (!hash || reader.place_of(*hash)) return std::nullopt;
        bool is_pending = false;
        service.backend().find_pending(*hash, [&](const Result<api::PendingTransaction>& found) {
            is_pending = found && found->transaction != nullptr;
        });
        return is_pending ? std::nullopt : std::optional(std::move(params));
    }
    const auto block = call.params().block(row.index);
    if (!block) return std::nullopt;
    if (block->kind == BlockRef::Kind::earliest) return params;
    const auto height = block->kind == BlockRef::Kind::number ? std::optional(block->height)
                                                              : block->resolve(reader);
    if (!height) return params;  // an unknown hash
    const bool is_earlier = row.names == Names::state ? *height < first : *height <= first;
    if (!is_earlier) return std::nullopt;
    const bool is_tag =
        block->kind != BlockRef::Kind::number && block->kind != BlockRef::Kind::hash;
    if (is_tag) {
        if (params.size() <= row.index) params.resize(row.index + 1);
        params[row.index] = hex_number(height->value);
    }
    return params;
}

/// Where an answer of the other network is. A block has a "number", and a transaction, a receipt or
/// a trace has a "blockNumber".
struct RemotePlace {
    std::optional<Height> block;
    bool is_pending = false;
    void read(rpc_client::Fields& fields) {
        const json::value* named = fields.whole().if_contains("blockNumber");
        is_pending = named != nullptr && named->is_null();
        if (named != nullptr && named->is_number())  // as trace_get writes it
            fields("blockNumber", block);
        else
            fields.quantity(named != nullptr ? "blockNumber" : "number", block);
    }
};

/// The other network continues. What is pending there, or in its later blocks, does not exist here.
bool is_later(const json::value& response, Height first) {
    const auto place = rpc_client::decode<RemotePlace>(response, "the answer");
    return place && (place->is_pending || place->block > first);
}

/// An error of JSON-RPC, as the other node wrote it.
struct WrittenError {
    std::optional<int64_t> code;
    std::optional<std::string> message;
    std::optional<json::value> data;
    void read(rpc_client::Fields& fields) {
        fields("code", code)("message", message)("data", data);
    }
};

api::RpcResult rpc_response(const RemoteResult& response) {
    if (response) return json::serialize(*response);
    const auto& [error, text] = response.error();
    if (text.empty() || error.code != errc::refused) return api::rpc_fail(error);
    // The error is passed on unchanged, because clients read the data of a reverted call.
    const auto written = decode_remote<WrittenError>(json::parse(text)).value_or(WrittenError{});
    api::RpcError copy = api::to_rpc_error(error);
    if (written.code && std::in_range<int>(*written.code))
        copy.code = static_cast<int>(*written.code);
    copy.message = written.message.value_or(copy.message);
    copy.data_json = written.data ? json::serialize(*written.data) : std::string();
    return std::unexpected(std::move(copy));
}

/// The development network's own method, or the one that each node has.
api::Method method_before(const api::OwnMethods& methods, std::string_view name) {
    const auto own = methods.by_name.find(name);
    return own == methods.by_name.end() ? *api::find_method(name) : own->second;
}

void run_own(const api::Method& method, Service& service, const Call& call) {
    if (const auto* start = std::get_if<api::AsyncMethod>(&method.run))
        return (*start)(service, call);
    if (const auto* own = std::get_if<api::OwnMethod>(&method.run)) {
        api::RpcResult response = (*own)(service, call);
        const auto failure = take_failure();
        return call.reply(failure ? api::rpc_fail(*failure) : std::move(response));
    }
    const api::ReadMethod run = api::read_method(method);
    api::reply_from_ledger(service, call, [&service, call, run](const ledger::LedgerView& reader) {
        return run(service, call, reader);
    });
}

/// Logs before and after the fork, in this order.
void get_logs(Service& service, const Call& call, const RemotePtr& remote) {
    const api::Method& own = *api::find_method("eth_getLogs");
    const Height first = remote->point().header.number;
    const ledger::LedgerView reader = service.backend().reader();
    auto filter = call.params().log_filter(0);
    if (!filter) return run_own(own, service, call);
    json::array params = copy_of(call.params());
    if (filter->block_hash) {
        const auto height = reader.height_of(*filter->block_hash);
        if (height && *height > first) return run_own(own, service, call);
        return call.reply(rpc_response(remote->query("eth_getLogs", std::move(params))));
    }
    const auto height_of = [&](const std::optional<BlockRef>& bound) {
        if (!bound) return reader.head();
        if (bound->kind == BlockRef::Kind::earliest) return Height{};
        return bound->kind == BlockRef::Kind::number
                   ? bound->height
                   : bound->resolve(reader).value_or(reader.head());
    };
    const Height from = height_of(filter->from), to = height_of(filter->to);
    if (from > first || from > to || to > reader.head()) return run_own(own, service, call);
    if (call.params().absent(0)) {
        params.resize(1);
        params[0].emplace_object();
    }
    json::object& range = params[0].as_object();
    range["fromBlock"] = hex_number(from.value);
    range["toBlock"] = hex_number(std::min(to, first).value);
    auto logs = rpc_response(remote->query("eth_getLogs", std::move(params)));
    if (!logs || to <= first) return call.reply(std::move(logs));
    api::reply_from_ledger(
        service, call,
        [&service, first, to, filter = *filter, before = *logs](const ledger::LedgerView& now) {
            api::RpcResult after = api::find_logs_between(service, now, filter, first.next(), to);
            if (after && before != "[]")
                after = *after == "[]"
                            ? before
                            : before.substr(0, before.size() - 1) + "," + after->substr(1);
            return after;
        });
}

api::Method replaced(std::string_view name, api::OwnAsyncMethod::Start start) {
    api::Method method = *api::find_method(name);
    method.run = api::OwnAsyncMethod(std::move(start));
    return method;
}

}  // namespace

void add_earlier_blocks(api::OwnMethods& methods, const ForkedStore& store) {
    for (const Row& row : rows) {
        const auto start = [&row, &store, own = method_before(methods, row.method)](
                               Service& service, const Call& call) {
            // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): it outlives a reset
            const RemotePtr remote = store.remote();
            if (remote == nullptr) return run_own(own, service, call);
            const Height first = remote->point().header.number;
            auto params = to_pass_on(row, service, call, first);
            if (auto failure = take_failure()) return call.reply(api::rpc_fail(*failure));
            if (!params) return run_own(own, service, call);
            const RemoteResult response = remote->query(row.method, std::move(*params));
            call.reply(response && is_later(*response, first) ? "null" : rpc_response(response));
        };
        methods.by_name.insert_or_assign(row.method, replaced(row.method, start));
    }
    methods.by_name.try_emplace(
        "eth_getLogs", replaced("eth_getLogs", [&store](Service& service, const Call& call) {
            // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): it outlives a reset
            const RemotePtr remote = store.remote();
            if (remote != nullptr) return get_logs(service, call, remote);
            run_own(*api::find_method("eth_getLogs"), service, call);
        }));
}

}  // namespace holdfast::dev::fork
