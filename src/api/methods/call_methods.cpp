// Simulations: eth_call, eth_estimateGas, eth_createAccessList.
#include <algorithm>

#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "api/wire/json.h"
#include "api/wire/rpc_error.h"
#include "evm/frame.h"
#include "ledger/named_transactions.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::api {

namespace {

constexpr uint64_t transfer_gas = 21'000;
/// An estimate may be too high by a fiftieth, and by the gas that a call adds when it sends money.
/// An exact one would take many executions.
constexpr uint64_t estimate_parts = 50, stipend = 2'300;

}  // namespace

RpcError reverted(ByteView output, std::string reason) {
    if (reason.empty()) reason = revert_reason(output);
    if (const auto used = ledger::decode_name_used(output))
        reason = fmt::format("the name was used in block {}, for {} content", used->block,
                             used->same_content ? "the same" : "other");
    std::string message = "execution reverted";
    if (!reason.empty()) message.append(": ").append(reason);
    return {rpc_code::execution_reverted, std::move(message), json_data(output)};
}

void set_price(CallRequest& request, const ledger::LedgerView& reader, Height height) {
    ledger::Call& call = request.call;
    if (!request.tip) return;
    const U256 base_fee = call.block.base_fee.value_or(
        reader.header(height).value_or(chain::Header{}).base_fee_per_gas);
    if (call.gas_price > base_fee)
        call.gas_price = base_fee + std::min(*request.tip, call.gas_price - base_fee);
}

uint64_t limit_gas(const Service& service, ledger::Call& call, const ledger::LedgerView& reader,
                   Height height) {
    const uint64_t block_gas = reader.header(height).value_or(chain::Header{}).gas_limit;
    const uint64_t most =
        std::max(call_gas_max, std::min(block_gas, service.tx_rules().gas_limit_max));
    const uint64_t wanted =
        call.gas_limit != 0 ? call.gas_limit : call.block.gas_limit.value_or(block_gas);
    if (wanted > most) call.gas_limit = most;
    return std::min(wanted, most);
}

namespace method {

namespace {

struct Simulation {
    ledger::Call call;
    Height height;
};

/// Adds the parameters after the first. `otherwise`: the default block.
std::expected<Simulation, RpcError> simulation_of(Service& service, const Call& call,
                                                  const ledger::LedgerView& reader,
                                                  CallRequest request, BlockRef::Kind otherwise) {
    request.call.overrides = TRY(call.params().overrides(2));
    request.call.block = TRY(call.params().block_override(3));
    const auto height = TRY(state_height(call, 1, reader));
    const auto kind = call.params().absent(1) ? otherwise : call.params().block(1)->kind;
    if (kind == BlockRef::Kind::pending && call.params().absent(3)) {
        request.call.block = service.backend().next_block();
        // The client did not ask for this fee, so it is hidden from calls without a price.
        if (request.call.gas_price.is_zero()) request.call.block.base_fee.reset();
    }
    set_price(request, reader, height);
    limit_gas(service, request.call, reader, height);
    return Simulation{std::move(request.call), height};
}

std::expected<Simulation, RpcError> read_simulation(Service& service, const Call& call,
                                                    const ledger::LedgerView& reader) {
    auto request = TRY(read_call_request(service, call.params(), reader));
    return simulation_of(service, call, reader, std::move(request), BlockRef::Kind::latest);
}

std::expected<ledger::CallResult, RpcError> run(Service& service, const ledger::LedgerView& reader,
                                                const Simulation& simulation) {
    auto result =
        ledger::simulate(reader, service.backend().genesis(), simulation.height, simulation.call);
    if (result) return std::move(*result);
    if (result.error().code == ledger::errc::call_reverted)
        return std::unexpected(reverted({}, result.error().detail));
    return rpc_fail(result.error());
}

/// The error for a failed call.
RpcError failed(const ledger::CallResult& result) {
    if (!result.halted.empty())
        return {rpc_code::server_error, std::string(result.halted), {}, {}, true};
    return reverted(result.output, {});
}

/// When the next block can be made. Contracts can do more in it than at the time of the newest one:
/// a pool of Uniswap writes its price down once in each second.
uint64_t next_time(Service& service, const chain::Header& newest) {
    const uint64_t age_s = service.head_age_ms() / 1000;
    return service.backend().next_block().timestamp.value_or(newest.timestamp +
                                                             std::max<uint64_t>(age_s, 1));
}

bool is_plain_transfer(const ledger::LedgerView& reader, const Simulation& simulation) {
    const ledger::Call& call = simulation.call;
    // An override may have put code there, and each list has its own price.
    if (!call.to || !call.data.empty() || !call.overrides.empty() || !call.access_list.empty() ||
        !call.authorizations.empty())
        return false;
    const auto code = reader.code(*call.to, simulation.height);
    const auto low_byte = [](const Address& address) {
        return std::all_of(address.bytes.begin(), address.bytes.end() - 2,
                           [](uint8_t byte) { return byte == 0; });
    };
    // Precompiles have low addresses and no code, and cost more than a transfer.
    return code && code->empty() && !low_byte(*call.to);
}

}  // namespace

RpcResult eth_call(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto simulation = TRY(read_simulation(service, call, reader));
    const auto result = TRY(run(service, reader, simulation));
    if (!result.success) return std::unexpected(failed(result));
    return json_data(result.output);
}

namespace {

std::expected<uint64_t, RpcError> search_gas(Service& service, const Call& call,
                                             const ledger::LedgerView& reader,
                                             const CallRequest& request) {
    auto simulation = TRY(simulation_of(service, call, reader, request, BlockRef::Kind::pending));
    simulation.call.is_estimate = true;
    const auto header = reader.header(simulation.height);
    if (!header) return rpc_fail(rpc_code::server_error, "header not found");
    if (simulation.height == reader.head() && !simulation.call.block.timestamp)
        simulation.call.block.timestamp = next_time(service, *header);
    // A transaction pays at least the base fee. Contracts that return it, such as Safe, need more
    // gas than if the price was zero.
    if (simulation.call.gas_price.is_zero())
        simulation.call.gas_price =
            simulation.call.block.base_fee.value_or(header->base_fee_per_gas);
    // Wallets call this before they sign, and show the user only the reason of a revert. A client
    // that names no sender only wants a number.
    const Address& from = simulation.call.from;
    if (from != Address{})
        if (auto may =
                ledger::may_send(reader, service.backend().genesis(), from, simulation.call.to);
            !may) {
            RpcError refusal = reverted(ledger::abi::encode_revert(message_of(may.error())), {});
            // A contract can revert with the same words, but cannot give them a name.
            refusal.named_json = to_rpc_error(may.error()).named_json;
            return std::unexpected(std::move(refusal));
        }

    uint64_t high = std::min(header->gas_limit, service.tx_rules().gas_limit_max);
    if (!call.params().absent(3))
        high = std::min(high, simulation.call.block.gas_limit.value_or(high));
    if (simulation.call.gas_limit != 0) high = std::min(high, simulation.call.gas_limit);
    simulation.call.gas_limit = high;
    auto result = TRY(run(service, reader, simulation));
    if (!result.success) {
        if (result.halted == evm::error_text(evm::Exit::out_of_gas))
            return rpc_fail(rpc_code::server_error,
                            fmt::format("gas required exceeds allowance ({})", high));
        return std::unexpected(failed(result));
    }
    if (is_plain_transfer(reader, simulation)) return transfer_gas;

    const auto fits = [&](uint64_t gas) {
        simulation.call.gas_limit = gas;
        const auto attempt = run(service, reader, simulation);
        return attempt && attempt->success;
    };
    // Refunds come at the end, so they do not lower the limit.
    if (result.gas_most >= high || fits(result.gas_most)) return result.gas_most;
    // A call passes on at most 63/64 of its gas. [EIP-150]
    uint64_t low = result.gas_most;
    uint64_t guess = (result.gas_most + stipend) / 63 * 64 + 64;
    while (high - low > high / estimate_parts + stipend && !call.is_over()) {
        guess = std::min(guess, low + (high - low) / 2);
        (fits(guess) ? high : low) = guess;
        guess = 2 * low;  // nearly always much less than the limit
    }
    return high;
}

}  // namespace

std::expected<uint64_t, RpcError> estimated_gas(Service& service, const Call& call,
                                                const ledger::LedgerView& reader,
                                                const CallRequest& request) {
    // With overrides, or for an old block, the client asks about something else than sending.
    const bool is_for_sending = call.params().absent(2) && call.params().absent(3) &&
                                state_height(call, 1, reader).value_or(Height{}) == reader.head() &&
                                !ledger::forks_in(reader.view());
    // Under older rules a tag is data, and the receiver's complaint about it would hide the cause.
    if (is_for_sending && chain::named_call(request.call.to, request.call.data)) {
        const auto rules = ledger::rules_after(reader.head(), reader, service.backend().genesis());
        if (Status may = ledger::check_names_supported(rules); !may) return rpc_fail(may.error());
    }
    const auto gas = search_gas(service, call, reader, request);
    if (!gas || !is_for_sending) return gas;
    if (Status may = check_sendable(service, reader, request, *gas); !may)
        return rpc_fail(may.error());
    return gas;
}

RpcResult estimate_gas(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto request = TRY(read_call_request(service, call.params(), reader));
    return json_quantity(TRY(estimated_gas(service, call, reader, request)));
}

// Addresses that are warm anyway would only add costs. [EIP-2930]
RpcResult create_access_list(Service& service, const Call& call, const ledger::LedgerView& reader) {
    auto simulation = TRY(read_simulation(service, call, reader));
    simulation.call.is_estimate = true;
    auto result = TRY(run(service, reader, simulation));
    const ledger::Call& requested = simulation.call;
    std::erase_if(result.accessed, [&](const chain::AccessListEntry& entry) {
        return entry.storage_keys.empty() &&
               (entry.address == requested.from || entry.address == requested.to ||
                entry.address == requested.block.beneficiary);
    });
    // The cost with the list.
    simulation.call.access_list = std::move(result.accessed);
    result = TRY(run(service, reader, simulation));
    JsonOut out;
    out.object();
    write_access_list(out, simulation.call.access_list);
    if (!result.success) out.key("error").text(failed(result).message);
    out.key("gasUsed").quantity(result.gas_used);
    return out.end_object().take();
}

}  // namespace method

}  // namespace holdfast::api
