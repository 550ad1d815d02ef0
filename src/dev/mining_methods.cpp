// Methods about blocks and time.
#include <boost/json.hpp>

#include "api/wire/eth_values.h"
#include "api/wire/json.h"
#include "api/wire/params_scalar.h"
#include "dev/request.h"

namespace holdfast::dev {
namespace {

namespace json = boost::json;

constexpr uint64_t blocks_at_once_max = 1'000'000;
constexpr uint64_t blocks_shown_max = 1'000;  ///< with all their fields

/// Reads the only parameter of a setter, and applies it.
template <auto read, class Set>
RpcResult set(const Request& request, Set into) {
    const auto value = TRY((request.params.*read)(0));
    request.context.network.with_chain([&](Chain& chain) { into(chain, value); });
    return request.done();
}

std::expected<void, api::RpcError> mine_blocks(const Request& request,
                                               const Chain::BlockSeries& several) {
    if (several.count > blocks_at_once_max)
        return api::bad_param(0, fmt::format("more than {} blocks", blocks_at_once_max));
    const Status mined =
        request.context.network.with_chain([&](Chain& chain) { return chain.mine_many(several); });
    if (!mined) return api::rpc_fail(mined.error());
    return {};
}

/// What evm_mine was asked for: a time, or an object that can also ask for several, as with
/// Ganache.
struct Wanted {
    uint64_t count = 1;
    std::optional<uint64_t> timestamp;
};

std::expected<Wanted, api::RpcError> read_wanted(const api::Params& params) {
    Wanted wanted;
    const json::value* given = params.at(0);
    if (given == nullptr) return wanted;
    if (!given->is_object()) {
        wanted.timestamp = TRY(params.quantity(0));
        return wanted;
    }
    const json::object& object = given->get_object();
    std::string problem = api::scalar::check_names(object, {"blocks", "timestamp"},
                                                   api::scalar::UnknownFields::refused);
    const auto read = api::scalar::field_reader(object, problem);
    read("blocks", &api::scalar::quantity, wanted.count);
    read("timestamp", &api::scalar::quantity, wanted.timestamp);
    if (!problem.empty()) return api::bad_param(0, problem);
    return wanted;
}

std::expected<void, api::RpcError> mine_wanted(const Request& request, const Wanted& wanted) {
    const Status ok = request.context.network.with_chain([&](Chain& chain) -> Status {
        const auto& timestamp = wanted.timestamp;
        // The newest block's own time means "as soon as possible", as with Hardhat.
        if (timestamp.value_or(0) == 0 || *timestamp == chain.head().header.timestamp) return {};
        return chain.set_next_timestamp(*timestamp);
    });
    if (!ok) return api::rpc_fail(ok.error());
    return mine_blocks(request, {.count = wanted.count});
}

}  // namespace

// -------------------------------------------------------------------------------------- blocks

// With anvil, the interval passes before each block, with Hardhat between them.
RpcResult mine(const Request& request) {
    Chain::BlockSeries several{.begins_later = request.is_anvil_call};
    several.count = TRY(request.params.quantity_or(0, 1));
    several.interval_s = TRY(request.params.quantity_or(1, 0));
    TRY(mine_blocks(request, several));
    return request.done();
}

RpcResult evm_mine(const Request& request) {
    const auto wanted = TRY(read_wanted(request.params));
    TRY(mine_wanted(request, wanted));
    return api::json_text("0x0");
}

RpcResult mine_detailed(const Request& request) {
    const auto wanted = TRY(read_wanted(request.params));
    if (wanted.count > blocks_shown_max)
        return api::bad_param(0, fmt::format("more than {} blocks", blocks_shown_max));
    TRY(mine_wanted(request, wanted));
    const ledger::LedgerView reader = request.context.network.reader();
    api::JsonOut out;
    out.array();
    for (Height height = Height(reader.head().value - wanted.count + 1); height <= reader.head();
         ++height) {
        const auto block = reader.block(height);
        if (block) out.raw(api::block_json(*block, api::Transactions::whole));
    }
    return out.end_array().take();
}

RpcResult get_automine(const Request& request) {
    return request.context.network.mines_at_once ? "true" : "false";
}

// Anvil has one way to make blocks at a time: each of its two setters ends the other way.
RpcResult set_automine(const Request& request) {
    const auto on = TRY(request.params.boolean(0, true));
    request.context.network.mines_at_once = on;
    if (request.is_anvil_call && on) request.context.network.mine_each(Duration{});
    return request.done();
}

// The unit is milliseconds with Hardhat and seconds with anvil, under the same method name.
RpcResult set_interval_mining(const Request& request) {
    constexpr uint64_t seconds_below = 100;  // no test needs a block each few milliseconds
    const auto interval = TRY(request.params.quantity(0));
    const bool is_seconds = request.is_anvil_call || interval < seconds_below;
    if (request.is_anvil_call) request.context.network.mines_at_once = false;
    request.context.network.mine_each(std::chrono::milliseconds(
        std::min<uint64_t>(interval, UINT32_MAX) * (is_seconds ? 1000 : 1)));
    return request.done();
}

/// In seconds; null: no block comes by the clock.
RpcResult get_interval_mining(const Request& request) {
    const Duration interval = request.context.network.interval();
    if (interval == Duration{}) return "null";
    return std::to_string(std::chrono::ceil<std::chrono::seconds>(interval).count());
}

RpcResult set_block_gas_limit(const Request& request) {
    return set<&api::Params::quantity>(
        request, [](Chain& chain, uint64_t gas) { chain.set_gas_limit(gas); });
}

RpcResult set_coinbase(const Request& request) {
    return set<&api::Params::address>(
        request, [](Chain& chain, const Address& address) { chain.set_coinbase(address); });
}

RpcResult set_next_base_fee(const Request& request) {
    return set<&api::Params::amount>(
        request, [](Chain& chain, const U256& fee) { chain.set_next_base_fee(fee); });
}

RpcResult set_prev_randao(const Request& request) {
    return set<&api::Params::hash>(
        request, [](Chain& chain, const Hash32& value) { chain.set_next_prev_randao(value); });
}

// ---------------------------------------------------------------------------------------- time

RpcResult increase_time(const Request& request) {
    const auto seconds = TRY(request.params.quantity(0));
    const auto ahead = request.context.network.with_chain(
        [&](Chain& chain) { return chain.increase_time(seconds); });
    if (!ahead) return api::rpc_fail(ahead.error());
    return request.is_anvil_call ? std::to_string(*ahead) : api::json_text(std::to_string(*ahead));
}

/// Returns by how many seconds time was moved ahead.
RpcResult set_time(const Request& request) {
    const auto timestamp = TRY(request.params.quantity(0));
    constexpr uint64_t milliseconds_above = 1'000'000'000'000;  // as anvil reads Ganache's unit
    const uint64_t seconds = timestamp > milliseconds_above ? timestamp / 1000 : timestamp;
    const auto moved =
        request.context.network.with_chain([&](Chain& chain) { return chain.set_time(seconds); });
    if (!moved) return api::rpc_fail(moved.error());
    return std::to_string(std::max<int64_t>(*moved, 0));
}

RpcResult set_next_timestamp(const Request& request) {
    const auto timestamp = TRY(request.params.quantity(0));
    const Status set = request.context.network.with_chain(
        [&](Chain& chain) { return chain.set_next_timestamp(timestamp); });
    if (!set || request.is_anvil_call) return request.to_result(set);
    return api::json_text(std::to_string(timestamp));
}

RpcResult set_timestamp_interval(const Request& request) {
    const auto seconds = TRY(request.params.quantity(0));
    return request.to_result(request.context.network.with_chain(
        [&](Chain& chain) { return chain.set_interval(seconds); }));
}

RpcResult remove_timestamp_interval(const Request& request) {
    return request.context.network.with_chain([](Chain& chain) {
        const bool had = chain.settings().interval_s.has_value();
        chain.remove_interval();
        return had ? "true" : "false";
    });
}

RpcResult genesis_time(const Request& request) {
    return std::to_string(request.context.network.genesis().timestamp);
}

}  // namespace holdfast::dev
