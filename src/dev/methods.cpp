// The table of methods, and those about accounts, the pool and the network. Answers and units are
// Hardhat's, or anvil's if its own name is used.
#include "dev/methods.h"

#include <boost/json.hpp>

#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "api/wire/params_scalar.h"
#include "dev/fork/earlier_blocks.h"

namespace holdfast::dev {
namespace {

namespace json = boost::json;
namespace rpc_code = api::rpc_code;

// ------------------------------------------------------------------------------------ accounts

RpcResult accounts(const Request& request) {
    api::JsonOut out;
    out.array();
    for (const Address& address : request.context.wallet.addresses()) out.data(address);
    return out.end_array().take();
}

RpcResult impersonate(const Request& request) {
    const auto address = TRY(request.params.address(0));
    request.context.wallet.impersonate(address);
    return request.done();
}

RpcResult stop_impersonating(const Request& request) {
    const auto address = TRY(request.params.address(0));
    const bool did = request.context.wallet.stop_impersonating(address);
    return did || request.is_anvil_call ? request.done() : "false";
}

RpcResult set_impersonate_all(const Request& request) {
    request.context.wallet.impersonates_all = TRY(request.params.boolean(0, true));
    return request.done();
}

// ---------------------------------------------------------------------------------------- pool

Error dropped() {
    return {Errc{"dev.dropped"}, "a client asked for it"};
}

RpcResult drop_transaction(const Request& request) {
    const auto hash = TRY(request.params.hash(0));
    if (request.context.network.reader().place_of(hash))
        return api::rpc_fail(rpc_code::invalid_params,
                             fmt::format("Transaction {} cannot be dropped because it's already "
                                         "mined",
                                         to_hex0x(hash.view())));
    const bool was_there = request.context.network.with_chain([&](Chain& chain) {
        const bool found = chain.pool().find(hash) != nullptr;
        if (found) chain.pool().drop(hash, dropped());
        return found;
    });
    if (!request.is_anvil_call) return was_there ? "true" : "false";
    return was_there ? api::json_data(hash.view()) : "null";
}

/// Drops what `wanted` returns from the pool.
RpcResult drop_all(const Request& request,
                   const std::function<std::vector<ledger::TransactionPtr>(Chain& chain)>& wanted) {
    request.context.network.with_chain([&](Chain& chain) {
        for (const ledger::TransactionPtr& transaction : wanted(chain))
            chain.pool().drop(transaction->hash, dropped());
    });
    return request.done();
}

RpcResult drop_all_transactions(const Request& request) {
    return drop_all(request, [](Chain& chain) { return chain.pool().all(); });
}

RpcResult remove_pool_transactions(const Request& request) {
    const auto address = TRY(request.params.address(0));
    return drop_all(request, [&](Chain& chain) { return chain.pool().of(address).transactions; });
}

// --------------------------------------------------------------------------------- the network

// Hardhat's helpers recognize its network by this prefix.
std::string client_version(const Request& request) {
    return "HardhatNetwork/" + request.service.client_version();
}

RpcResult version(const Request& request) {
    return api::json_text(client_version(request));
}

RpcResult coinbase(const Request& request) {
    return request.context.network.with_chain(
        [](Chain& chain) { return api::json_data(chain.settings().coinbase.view()); });
}

RpcResult metadata(const Request& request) {
    return request.context.network.with_chain([&](Chain& chain) {
        api::JsonOut out;
        out.object().key("clientVersion").text(client_version(request));
        out.key("chainId").number(chain.genesis().chain_id);
        out.key("instanceId").data(request.context.instance);
        out.key("latestBlockNumber").number(chain.head().header.number.value);
        out.key("latestBlockHash").data(chain.head().hash);
        write_forked_network(out, request.context);
        return out.end_object().take();
    });
}

RpcResult node_info(const Request& request) {
    return request.context.network.with_chain([&](Chain& chain) {
        const ledger::BlockOverride next = chain.next_block();
        api::JsonOut out;
        out.object().key("currentBlockNumber").quantity(chain.head().header.number);
        out.key("currentBlockTimestamp").number(chain.head().header.timestamp);
        out.key("currentBlockHash").data(chain.head().hash);
        out.key("hardFork").text("Osaka").key("transactionOrder").text("fees");
        out.key("environment").object().key("baseFee").quantity(next.base_fee.value_or(U256{}));
        out.key("chainId").number(chain.genesis().chain_id);
        out.key("gasLimit").quantity(next.gas_limit.value_or(0));
        out.key("gasPrice")
            .quantity(next.base_fee.value_or(U256{}) + api::suggested_tip(chain.genesis()))
            .end_object();
        write_fork_config(out, request.context);
        return out.end_object().take();
    });
}

RpcResult set_logging(const Request& request) {
    const auto on = TRY(request.params.boolean(0, true));
    request.context.network.report().is_on = on;
    return request.done();
}

/// Returns at once: what is kept of it is only used when something fails.
RpcResult add_compilation(const Request& request) {
    TRY(request.params.text(0));
    const json::value *const input = request.params.at(1), *const output = request.params.at(2);
    if (input == nullptr) return api::bad_param(1, "expected the compiler's input");
    if (output == nullptr) return api::bad_param(2, "expected the compiler's output");
    return request.to_result(request.context.network.report().compilations.add(*input, *output));
}

// --------------------------------------------------------------------------------------- table

struct Row {
    std::string_view name;
    size_t params_max;
    RpcResult (*run)(const Request& request);
    std::string_view anvil_name = {};  ///< anvil's name for the same method, if any
};

/// An expression of many parts is as deep in the compiler's output.
constexpr size_t json_depth_max = 1'024;

constexpr auto table = std::to_array<Row>({
    {"hardhat_addBalance", 2, &add_balance, "anvil_addBalance"},
    {"hardhat_addCompilationResult", 3, &add_compilation},
    {"hardhat_autoImpersonateAccount", 1, &set_impersonate_all, "anvil_autoImpersonateAccount"},
    {"hardhat_dropAllTransactions", 0, &drop_all_transactions, "anvil_dropAllTransactions"},
    {"hardhat_dropTransaction", 1, &drop_transaction, "anvil_dropTransaction"},
    {"hardhat_dumpState", 1, &dump_state, "anvil_dumpState"},
    {"hardhat_getAutomine", 0, &get_automine, "anvil_getAutomine"},
    {"hardhat_impersonateAccount", 1, &impersonate, "anvil_impersonateAccount"},
    {"hardhat_loadState", 1, &load_state, "anvil_loadState"},
    {"hardhat_metadata", 0, &metadata, "anvil_metadata"},
    {"hardhat_mine", 2, &mine, "anvil_mine"},
    {"hardhat_nodeInfo", 0, &node_info, "anvil_nodeInfo"},
    {"hardhat_removePoolTransactions", 1, &remove_pool_transactions,
     "anvil_removePoolTransactions"},
    {"hardhat_reset", 1, &reset, "anvil_reset"},
    {"hardhat_setBalance", 2, &set_balance, "anvil_setBalance"},
    {"hardhat_setCode", 2, &set_code, "anvil_setCode"},
    {"hardhat_setCoinbase", 1, &set_coinbase, "anvil_setCoinbase"},
    {"hardhat_setLoggingEnabled", 1, &set_logging, "anvil_setLoggingEnabled"},
    {"hardhat_setNextBlockBaseFeePerGas", 1, &set_next_base_fee, "anvil_setNextBlockBaseFeePerGas"},
    {"hardhat_setNonce", 2, &set_nonce, "anvil_setNonce"},
    {"hardhat_setPrevRandao", 1, &set_prev_randao, "anvil_setPrevRandao"},
    {"hardhat_setStorageAt", 3, &set_storage_at, "anvil_setStorageAt"},
    {"hardhat_stopImpersonatingAccount", 1, &stop_impersonating, "anvil_stopImpersonatingAccount"},

    {"evm_increaseTime", 1, &increase_time, "anvil_increaseTime"},
    {"evm_mine", 1, &evm_mine},
    {"evm_mine_detailed", 1, &mine_detailed, "anvil_mine_detailed"},
    {"evm_revert", 1, &restore_snapshot, "anvil_revert"},
    {"evm_setAutomine", 1, &set_automine, "anvil_setAutomine"},
    {"evm_setBlockGasLimit", 1, &set_block_gas_limit, "anvil_setBlockGasLimit"},
    {"evm_setIntervalMining", 1, &set_interval_mining, "anvil_setIntervalMining"},
    {"evm_setNextBlockTimestamp", 1, &set_next_timestamp, "anvil_setNextBlockTimestamp"},
    {"evm_setTime", 1, &set_time, "anvil_setTime"},
    {"evm_snapshot", 0, &take_snapshot, "anvil_snapshot"},
    {"anvil_dealERC20", 3, &set_token_balance},
    {"anvil_getGenesisTime", 0, &genesis_time},
    {"anvil_getIntervalMining", 0, &get_interval_mining},
    {"anvil_removeBlockTimestampInterval", 0, &remove_timestamp_interval},
    {"anvil_reorg", 2, &reorganize},
    {"anvil_rollback", 1, &roll_back},
    {"anvil_setBlockTimestampInterval", 1, &set_timestamp_interval},
    {"anvil_setERC20Allowance", 4, &set_token_allowance},

    {"holdfast_failingLines", 1, &failing_lines},

    {"tenderly_addBalance", 2, &add_balance},
    {"tenderly_setBalance", 2, &set_balance},

    // Ganache's names for some of the above.
    {"evm_setAccountBalance", 2, &set_balance},
    {"evm_setAccountCode", 2, &set_code},
    {"evm_setAccountNonce", 2, &set_nonce},
    {"evm_setAccountStorageAt", 3, &set_storage_at},

    {"eth_accounts", 0, &accounts},
    {"eth_coinbase", 0, &coinbase},
    {"eth_requestAccounts", 0, &accounts},
    {"eth_sendTransaction", 1, &send_transaction},
    {"eth_sendTransactionSync", 2, &send_transaction_sync},
    {"eth_sendUnsignedTransaction", 1, &send_unsigned_transaction},
    {"eth_sign", 2, &sign_message},
    {"eth_signTransaction", 1, &sign_transaction},
    {"eth_signTypedData_v4", 2, &sign_typed_data},
    {"personal_sign", 3, &personal_sign},
    {"web3_clientVersion", 0, &version},
});

/// Methods of other networks that this one refuses, each with its reason.
struct Refused {
    std::string_view name, why;
};

constexpr std::string_view no_minimum =
    "no gas price is too low, except below the base fee: use hardhat_setNextBlockBaseFeePerGas";
constexpr std::string_view no_fork = "to fork another network, use hardhat_reset";

constexpr auto refused = std::to_array<Refused>({
    {"anvil_impersonateSignature", "ecrecover cannot be changed: use anvil_impersonateAccount"},
    {"anvil_setChainId", "the ledger began with its chain id: use `holdfast dev --chain-id`"},
    {"anvil_setMinGasPrice", no_minimum},
    {"anvil_setRpcUrl", no_fork},
    {"hardhat_setMinGasPrice", no_minimum},
    {"hardhat_setRpcUrl", no_fork},
});

}  // namespace

api::OwnMethods methods_of(DevContext& context) {
    api::OwnMethods methods;
    methods.json_depth_max = json_depth_max;
    add_reads(methods, context);
    for (const Refused& method : refused)
        methods.by_name[method.name] = {
            .name = method.name,
            .params_max = 8,
            .run = [why = method.why](api::Service&, const api::Call&) -> RpcResult {
                return api::rpc_fail(rpc_code::server_error, std::string(why));
            }};
    const auto add = [&](std::string_view name, const Row& row, bool is_anvil_call) {
        methods.by_name[name] = {.name = name,
                                 .params_max = row.params_max,
                                 .run = [&context, is_anvil_call, run = row.run](
                                            api::Service& service, const api::Call& call) {
                                     return run({context, service, call.params(), is_anvil_call});
                                 }};
    };
    for (const Row& row : table) {
        add(row.name, row, row.name.starts_with("anvil_"));
        if (!row.anvil_name.empty()) add(row.anvil_name, row, true);
    }
    if (context.forking != nullptr) fork::add_earlier_blocks(methods, context.forking->store);
    report_all(methods, context);
    return methods;
}

}  // namespace holdfast::dev
