// The arguments of a method for developers, and the methods by the file that has them.
#pragma once

#include "api/methods/rpc.h"
#include "api/wire/json.h"
#include "dev/fork/forking.h"
#include "dev/network.h"
#include "dev/wallet.h"

namespace holdfast::dev {

/// State that the methods share. Used on the loop's thread only.
struct DevContext {
    Network& network;
    Wallet wallet;
    Hash32 instance;                       ///< random; changes with each start and reset
    fork::ForkContext* forking = nullptr;  ///< null: it cannot continue from another network
};

struct Request {
    DevContext& context;
    api::Service& service;
    const api::Params& params;
    bool is_anvil_call;  ///< called by anvil's name: it answers "done" differently

    [[nodiscard]] api::RpcResult done() const { return is_anvil_call ? "null" : "true"; }
    [[nodiscard]] api::RpcResult to_result(const Status& status) const {
        return status ? done() : api::rpc_fail(status.error());
    }
};

using api::RpcResult;

// mining_methods.cpp: blocks and time
RpcResult mine(const Request& request);
RpcResult evm_mine(const Request& request);
RpcResult mine_detailed(const Request& request);
RpcResult get_automine(const Request& request);
RpcResult set_automine(const Request& request);
RpcResult get_interval_mining(const Request& request);
RpcResult set_interval_mining(const Request& request);
RpcResult set_block_gas_limit(const Request& request);
RpcResult set_coinbase(const Request& request);
RpcResult set_next_base_fee(const Request& request);
RpcResult set_prev_randao(const Request& request);
RpcResult increase_time(const Request& request);
RpcResult set_time(const Request& request);
RpcResult set_next_timestamp(const Request& request);
RpcResult set_timestamp_interval(const Request& request);
RpcResult remove_timestamp_interval(const Request& request);
RpcResult genesis_time(const Request& request);

// state_methods.cpp: accounts, snapshots and removed blocks
RpcResult set_balance(const Request& request);
RpcResult add_balance(const Request& request);
RpcResult set_nonce(const Request& request);
RpcResult set_code(const Request& request);
RpcResult set_storage_at(const Request& request);
RpcResult take_snapshot(const Request& request);
RpcResult restore_snapshot(const Request& request);
RpcResult dump_state(const Request& request);
RpcResult load_state(const Request& request);
RpcResult roll_back(const Request& request);
RpcResult reorganize(const Request& request);

// state_methods.cpp
RpcResult set_token_balance(const Request& request);
RpcResult set_token_allowance(const Request& request);

// sending.cpp
/// The transaction that the first of `params` describes, signed.
std::expected<ledger::TransactionPtr, api::RpcError> make_transaction(const Request& request,
                                                                      Wallet& wallet);
RpcResult send_transaction(const Request& request);
RpcResult send_transaction_sync(const Request& request);
RpcResult send_unsigned_transaction(const Request& request);
RpcResult sign_transaction(const Request& request);
RpcResult sign_message(const Request& request);  ///< eth_sign
RpcResult personal_sign(const Request& request);
RpcResult sign_typed_data(const Request& request);

// fork_methods.cpp
RpcResult reset(const Request& request);
/// The members of hardhat_metadata and anvil_nodeInfo about the other network.
void write_forked_network(api::JsonOut& out, const DevContext& context);
void write_fork_config(api::JsonOut& out, const DevContext& context);

// reading.cpp
/// Replaces methods of nodes, so that `pending` includes the pool, and calls show what they log.
void add_reads(api::OwnMethods& methods, DevContext& context);
/// Lets each method, also those of nodes, name itself in the terminal first.
void report_all(api::OwnMethods& methods, DevContext& context);
/// The lines of Solidity where a call would fail now, the innermost first. Empty if it would not.
RpcResult failing_lines(const Request& request);

}  // namespace holdfast::dev
