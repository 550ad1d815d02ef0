// Present and past prices of gas.
#include <algorithm>

#include "api/methods/methods.h"
#include "ledger/simulate/ethereum_rules.h"

namespace holdfast::api {

U256 suggested_tip(const chain::Genesis& genesis) {
    // Otherwise, wallets would require a balance for an unnecessary tip.
    const chain::FeeRules& fees = genesis.fees;
    return fees.base_fee_fixed || fees.begins_free() ? U256() : U256(1'000'000'000);
}

std::optional<U256> upcoming_base_fee(Service& service, const ledger::LedgerView& reader,
                                      Height height) {
    if (height < reader.head())
        if (const auto next = reader.header(height.next())) return next->base_fee_per_gas;
    if (height == reader.head())
        if (const auto known = service.backend().next_block().base_fee) return known;
    const auto header = reader.header(height);
    if (!header) return std::nullopt;
    return chain::next_base_fee(*header, service.backend().genesis().fees);
}

namespace method {

namespace {

constexpr uint64_t fee_history_blocks_max = 1024;

/// Effective tips at the percentiles of gas used. [geth eth/gasprice/feehistory.go's rule]
void write_rewards(JsonOut& out, const BlockPtr& block, const std::vector<double>& percentiles) {
    struct Paid {
        U256 tip;
        uint64_t gas;
    };
    std::vector<Paid> paid;
    if (block != nullptr) {
        const U256& base_fee = block->block.header.base_fee_per_gas;
        uint64_t before = 0;
        for (size_t i = 0; i < block->receipts.size(); ++i) {
            const uint64_t cumulative = block->receipts[i].cumulative_gas_used;
            const auto price =
                chain::effective_gas_price(block->block.transactions[i]->transaction, base_fee);
            paid.push_back({price.value_or(base_fee) - base_fee, cumulative - before});
            before = cumulative;
        }
        std::ranges::sort(paid, {}, &Paid::tip);
    }
    out.array();
    size_t at = 0;
    uint64_t sum = paid.empty() ? 0 : paid[0].gas;
    for (const double percentile : percentiles) {
        if (paid.empty()) {
            out.quantity(uint64_t{0});
            continue;
        }
        const double threshold =
            static_cast<double>(block->block.header.gas_used) * percentile / 100;
        while (static_cast<double>(sum) < threshold && at + 1 < paid.size()) sum += paid[++at].gas;
        out.quantity(paid[at].tip);
    }
    out.end_array();
}

/// Blobs are not supported, but an imported chain may have them.
void write_blob_fees(JsonOut& out, const ledger::LedgerView& reader, Height oldest, Height newest) {
    const auto forks = ledger::forks_in(reader.view());
    JsonOut fees, ratios;
    fees.array();
    ratios.array();
    for (Height height = oldest; height <= newest; ++height) {
        const chain::Header header = reader.header(height).value_or(chain::Header{});
        const ethereum::Fork fork = forks ? forks->at(header) : ethereum::Fork{};
        fees.quantity(ethereum::blob_base_fee(header.excess_blob_gas, fork.blobs));
        if (header.blob_gas_used == 0)
            ratios.number(uint64_t{0});
        else
            ratios.number(static_cast<double>(header.blob_gas_used) /
                          static_cast<double>(fork.blobs.max * ethereum::gas_per_blob));
        if (height != newest) continue;
        const uint64_t excess = ethereum::next_excess_blob_gas(header, fork);
        fees.quantity(ethereum::blob_base_fee(excess, fork.blobs));
    }
    out.key("baseFeePerBlobGas").raw(fees.end_array().take());
    out.key("blobGasUsedRatio").raw(ratios.end_array().take());
}

}  // namespace

RpcResult gas_price(Service& service, const Call&, const ledger::LedgerView& reader) {
    const auto fee = upcoming_base_fee(service, reader, reader.head());
    if (!fee) return rpc_fail(rpc_code::server_error, "header not found");
    return json_quantity(*fee + suggested_tip(service.backend().genesis()));
}

RpcResult max_priority_fee(Service& service, const Call&) {
    return json_quantity(suggested_tip(service.backend().genesis()));
}

RpcResult base_fee(Service& service, const Call&, const ledger::LedgerView& reader) {
    const auto fee = upcoming_base_fee(service, reader, reader.head());
    if (!fee) return rpc_fail(rpc_code::server_error, "header not found");
    return json_quantity(*fee);
}

// The fee without excess blob gas. [EIP-4844] Blobs are not supported.
RpcResult blob_base_fee(Service& service, const Call&) {
    return json_quantity(service.backend().next_block().blob_base_fee.value_or(1));
}

RpcResult fee_history(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto wanted = TRY(call.params().quantity(0));
    const auto newest = TRY(state_height(call, 1, reader));
    const auto percentiles = TRY(call.params().percentiles(2));

    const uint64_t count = std::min({wanted, fee_history_blocks_max, newest.value + 1});
    if (count == 0)
        return std::string(R"({"oldestBlock":"0x0","baseFeePerGas":[],"gasUsedRatio":[]})");
    const bool has_rewards = !percentiles.empty();
    const Height lowest = reader.lowest_block();
    Height oldest = newest - (count - 1);
    // Pruned blocks are left out, not invented: headers may remain, but the paid fees do not.
    if (oldest < lowest && (has_rewards || !reader.header(oldest))) oldest = lowest;
    if (oldest > newest) return history_pruned();

    JsonOut base_fees;
    JsonOut ratios;
    JsonOut rewards;
    base_fees.array();
    ratios.array();
    rewards.array();
    for (Height height = oldest; height <= newest; ++height) {
        const auto header = reader.header(height);
        if (!header) return rpc_fail(rpc_code::server_error, "header not found");
        base_fees.quantity(header->base_fee_per_gas);
        ratios.number(header->gas_limit == 0 ? 0.0
                                             : static_cast<double>(header->gas_used) /
                                                   static_cast<double>(header->gas_limit));
        if (has_rewards) write_rewards(rewards, service.blocks().load(reader, height), percentiles);
    }
    base_fees.quantity(upcoming_base_fee(service, reader, newest).value_or(U256())).end_array();

    JsonOut out;
    out.object().key("oldestBlock").quantity(oldest);
    out.key("baseFeePerGas").raw(base_fees.take());
    out.key("gasUsedRatio").raw(ratios.end_array().take());
    write_blob_fees(out, reader, oldest, newest);
    if (has_rewards) out.key("reward").raw(rewards.end_array().take());
    return out.end_object().take();
}

}  // namespace method

}  // namespace holdfast::api
