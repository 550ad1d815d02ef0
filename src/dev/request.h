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
    Hash32 instance;                   ///< random; changes with each start and reset
    fork::Forking* forking = nullptr;  ///< null: it cannot continue from another network
};

struct Request {
    DevContext& context;
    api::Service& service;
    const api::Params& params;
    bool is_anvil_call;  ///< called by anvil's name: it answers "done" differently

    [[nodiscard]] api::Answer done() const { return is_anvil_call ? "null" : "true"; }
    [[nodiscard]] api::Answer answer(const Status& status) const {
        return status ? done() : api::rpc_fail(status.error());
    }
};

using api::Answer;

// mining_methods.cpp: blocks and time
Answer mine(const Request& request);
Answer evm_mine(const Request& request);
Answer mine_detailed(const Request& request);
Answer get_automine(const Request& request);
Answer set_automine(const Request& request);
Answer get_interval_mining(const Request& request);
Answer set_interval_mining(const Request& request);
Answer set_block_gas_limit(const Request& request);
Answer set_coinbase(const Request& request);
Answer set_next_base_fee(const Request& request);
Answer set_prev_randao(const Request& request);
Answer increase_time(const Request& request);
Answer set_time(const Request& request);
Answer set_next_timestamp(const Request& request);
Answer set_timestamp_interval(const Request& request);
Answer remove_timestamp_interval(const Request& request);
Answer genesis_time(const Request& request);

// state_methods.cpp: accounts, snapshots and removed blocks
Answer set_balance(const Request& request);
Answer add_balance(const Request& request);
Answer set_nonce(const Request& request);
Answer set_code(const Request& request);
Answer set_storage_at(const Request& request);
Answer take_snapshot(const Request& request);
Answer restore_snapshot(const Request& request);
Answer dump_state(const Request& request);
Answer load_state(const Request& request);
Answer roll_back(const Request& request);
Answer reorganize(const Request& request);

// token_methods.cpp
Answer set_token_balance(const Request& request);
Answer set_token_allowance(const Request& request);

// sending.cpp
/// The transaction that the first of `params` describes, signed.
std::expected<ledger::TransactionPtr, api::RpcError> make_transaction(const Request& request,
                                                                      Wallet& wallet);
Answer send_transaction(const Request& request);
Answer send_transaction_sync(const Request& request);
Answer send_unsigned_transaction(const Request& request);
Answer sign_transaction(const Request& request);
Answer sign_message(const Request& request);  ///< eth_sign
Answer personal_sign(const Request& request);
Answer sign_typed_data(const Request& request);

// fork_methods.cpp
Answer reset(const Request& request);
/// The members of hardhat_metadata and anvil_nodeInfo about the other network.
void write_forked_network(api::JsonOut& out, const DevContext& context);
void write_fork_config(api::JsonOut& out, const DevContext& context);

// reading.cpp
/// Replaces methods of nodes, so that `pending` includes the pool, and calls show what they log.
void add_reads(api::OwnMethods& methods, DevContext& context);
/// Lets each method, also those of nodes, name itself in the terminal first.
void report_all(api::OwnMethods& methods, DevContext& context);
/// The lines of Solidity where a call would fail now, the innermost first. Empty if it would not.
Answer failing_lines(const Request& request);

}  // namespace holdfast::dev
