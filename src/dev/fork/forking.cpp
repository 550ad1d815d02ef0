// The block comes with one request, the accounts with another.
#include "dev/fork/forking.h"

#include <fmt/format.h>

#include "dev/fork/failure.h"
#include "dev/fork/remote_node.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger.h"

namespace holdfast::dev::fork {
namespace {

/// The block from which the fork continues.
struct ForkedBlock : ledger::ForkPoint {
    void read(rpc_client::Fields& json) {
        json("hash", hash)("parentHash", header.parent_hash)("miner", header.beneficiary);
        json.quantity("number", header.number).quantity("timestamp", header.timestamp);
        json.quantity("gasLimit", header.gas_limit).quantity("gasUsed", header.gas_used);
        // Networks before the London and Merge forks lack these, and some have a shorter mixHash.
        Bytes mix;
        json.if_present("baseFeePerGas", header.base_fee_per_gas).if_present("mixHash", mix);
        header.prev_randao = Hash32::from(mix).value_or(Hash32{});
    }
};

}  // namespace

Result<RemotePtr> connect(const Options& options, const chain::Genesis& genesis) {
    const auto node =
        std::make_shared<RemoteNode>(options.http.url, options.retry, http_post(options.http),
                                     real_wait(options.http.is_stopping));
    const std::string tag = options.block ? hex_number(*options.block) : "latest";
    const auto found =
        TRY(node->query({{"eth_chainId", {}}, {"eth_getBlockByNumber", {tag, false}}}));
    const RemoteResult& block = found.back();
    if (block && block->is_null())
        return fail(errc::no_block, fmt::format("{} has no block {}", node->name(), tag));
    const U256 chain_id = TRY(number_in(found.front()));
    ledger::ForkPoint point = TRY(decode_remote<ForkedBlock>(block));
    point.chain_id = chain_id.low64();
    auto remote = std::make_shared<RemoteState>(node, point);
    if (!options.cache.empty())
        remote->keep_in(options.cache / std::to_string(point.chain_id) /
                            std::to_string(point.header.number.value) / to_hex(point.hash.view()),
                        options.report);
    std::vector<Address> changed;
    for (const auto& [address, account] : genesis.alloc) changed.push_back(address);
    remote->prepare_accounts(changed);
    if (auto failure = take_failure()) return std::unexpected(*failure);
    return remote;
}

void adapt(chain::Genesis& genesis, const ledger::ForkPoint& point) {
    genesis.timestamp = point.header.timestamp;
    // Where gas is free, it stays free.
    if (point.header.base_fee_per_gas.is_zero())
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = U256{};
}

Status create(ForkedStore& store, const chain::Genesis& genesis, const RemotePtr& remote) {
    for (size_t column = 0; column < env::column_count; ++column)
        ledger::erase_column(store, static_cast<env::Column>(column));
    store.stand_on(remote);
    if (remote == nullptr) return ledger::Ledger::create(store, genesis);
    ledger::create_forked(store, genesis, remote->point());
    return {};
}

Status resume(ForkedStore& store, const chain::Genesis& genesis, Options options) {
    const auto from = ledger::forked_from(store);
    if (!from && options.http.url.empty()) return {};
    if (!from)
        return fail(errc::other_fork,
                    "the stored ledger is no fork: leave out --fork-url, or use another folder");
    if (options.http.url.empty())
        return fail(
            errc::other_fork,
            fmt::format("the stored ledger continues from block {} of chain {}: name a node "
                        "of that network with --fork-url",
                        from->height, from->chain_id));
    if (options.block.value_or(from->height.value) != from->height.value)
        return fail(errc::other_fork,
                    fmt::format("the stored ledger continues from block {}: leave "
                                "out --fork-block, or use another folder",
                                from->height));
    options.block = from->height.value;
    auto remote = TRY(connect(options, genesis));
    if (remote->point().hash != from->hash)
        return fail(errc::other_fork,
                    fmt::format("block {} of {} has another hash than the one that the stored "
                                "ledger continues from",
                                from->height, remote->node_name()));
    store.stand_on(std::move(remote));
    return {};
}

}  // namespace holdfast::dev::fork
