// All JSON-RPC methods, for the table of their names. Grouped by the file that has them.
#pragma once

#include "api/methods/rpc.h"
#include "api/wire/json.h"

namespace holdfast::api::method {

using ledger::LedgerView;

// state_methods.cpp
RpcResult get_balance(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_transaction_count(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_code(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_storage_at(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_storage_values(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_proof(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_account(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_account_info(Service& service, const Call& call, const LedgerView& reader);

// call_methods.cpp
RpcResult eth_call(Service& service, const Call& call, const LedgerView& reader);
RpcResult estimate_gas(Service& service, const Call& call, const LedgerView& reader);
std::expected<uint64_t, RpcError> estimated_gas(Service& service, const Call& call,
                                                const LedgerView& reader,
                                                const CallRequest& request);
RpcResult create_access_list(Service& service, const Call& call, const LedgerView& reader);

// simulate_methods.cpp
RpcResult simulate_blocks(Service& service, const Call& call, const LedgerView& reader);

// fill.cpp
void fill_transaction(Service& service, const Call& call);

// otterscan_methods.cpp
RpcResult otterscan_api_level(Service& service, const Call& call);
RpcResult header_by_number(Service& service, const Call& call, const LedgerView& reader);
RpcResult has_code(Service& service, const Call& call, const LedgerView& reader);
RpcResult internal_operations(Service& service, const Call& call, const LedgerView& reader);
RpcResult transaction_error(Service& service, const Call& call, const LedgerView& reader);
RpcResult trace_calls(Service& service, const Call& call, const LedgerView& reader);
RpcResult block_details(Service& service, const Call& call, const LedgerView& reader);
RpcResult block_page(Service& service, const Call& call, const LedgerView& reader);
RpcResult search_before(Service& service, const Call& call, const LedgerView& reader);
RpcResult search_after(Service& service, const Call& call, const LedgerView& reader);
RpcResult transaction_by_nonce(Service& service, const Call& call, const LedgerView& reader);
RpcResult whole_transaction_by_nonce(Service& service, const Call& call, const LedgerView& reader);
RpcResult contract_creator(Service& service, const Call& call, const LedgerView& reader);

// rules_methods.cpp
void rules(Service& service, const Call& call);
RpcResult parameters(Service& service, const Call& call, const LedgerView& reader);
RpcResult config(Service& service, const Call& call, const LedgerView& reader);

// trace_methods.cpp
RpcResult trace_transaction(Service& service, const Call& call, const LedgerView& reader);
RpcResult trace_block(Service& service, const Call& call, const LedgerView& reader);
RpcResult trace_call(Service& service, const Call& call, const LedgerView& reader);

// parity_methods.cpp
RpcResult parity_transaction(Service& service, const Call& call, const LedgerView& reader);
RpcResult parity_trace_at(Service& service, const Call& call, const LedgerView& reader);
RpcResult parity_block(Service& service, const Call& call, const LedgerView& reader);
RpcResult parity_replay_transaction(Service& service, const Call& call, const LedgerView& reader);
RpcResult parity_replay_block(Service& service, const Call& call, const LedgerView& reader);
RpcResult parity_call(Service& service, const Call& call, const LedgerView& reader);
RpcResult parity_call_many(Service& service, const Call& call, const LedgerView& reader);
RpcResult parity_filter(Service& service, const Call& call, const LedgerView& reader);

// block_methods.cpp
RpcResult block_number(Service& service, const Call& call);
RpcResult get_block(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_header(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_block_transaction_count(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_uncle_count(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_uncle(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_block_receipts(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_transaction_in_block(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_raw_transaction_in_block(Service& service, const Call& call,
                                       const LedgerView& reader);
RpcResult capabilities(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_raw_header(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_raw_block(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_raw_receipts(Service& service, const Call& call, const LedgerView& reader);
RpcResult get_logs(Service& service, const Call& call, const LedgerView& reader);

// transaction_methods.cpp
void get_transaction_count(Service& service, const Call& call);
void get_transaction(Service& service, const Call& call);
void get_raw_transaction(Service& service, const Call& call);
void get_transaction_receipt(Service& service, const Call& call);
void send_raw_transaction(Service& service, const Call& call);
void send_raw_transaction_sync(Service& service, const Call& call);
void transaction_status(Service& service, const Call& call);
void pool_content(Service& service, const Call& call);
void pool_content_from(Service& service, const Call& call);
void pool_inspect(Service& service, const Call& call);
void pool_status(Service& service, const Call& call);

// name_methods.cpp
void transaction_by_name(Service& service, const Call& call);

// fee_methods.cpp
RpcResult gas_price(Service& service, const Call& call, const LedgerView& reader);
RpcResult max_priority_fee(Service& service, const Call& call);
RpcResult base_fee(Service& service, const Call& call, const LedgerView& reader);
RpcResult blob_base_fee(Service& service, const Call& call);
RpcResult fee_history(Service& service, const Call& call, const LedgerView& reader);

// filter_methods.cpp
RpcResult subscribe(Service& service, const Call& call);
RpcResult unsubscribe(Service& service, const Call& call);
RpcResult new_filter(Service& service, const Call& call);
RpcResult new_block_filter(Service& service, const Call& call);
RpcResult new_pending_filter(Service& service, const Call& call);
RpcResult uninstall_filter(Service& service, const Call& call);
void get_filter_changes(Service& service, const Call& call);
void get_filter_logs(Service& service, const Call& call);

// logs_after.cpp
void logs_after(Service& service, const Call& call);

// node_methods.cpp and status_methods.cpp
RpcResult client_version(Service& service, const Call& call);
RpcResult sha3(Service& service, const Call& call);
RpcResult net_version(Service& service, const Call& call);
RpcResult listening(Service& service, const Call& call);
RpcResult peer_count(Service& service, const Call& call);
RpcResult chain_id(Service& service, const Call& call);
RpcResult accounts(Service& service, const Call& call);
RpcResult request_accounts(Service& service, const Call& call);
RpcResult protocol_version(Service& service, const Call& call);
RpcResult bad_blocks(Service& service, const Call& call);
void mining(Service& service, const Call& call);
void hashrate(Service& service, const Call& call);
void syncing(Service& service, const Call& call);
void status(Service& service, const Call& call);
RpcResult peers(Service& service, const Call& call);
RpcResult certificate(Service& service, const Call& call, const LedgerView& reader);
RpcResult members(Service& service, const Call& call, const LedgerView& reader);
RpcResult faults(Service& service, const Call& call);
RpcResult genesis(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult genesis_hash(Service& service, const Call& call);
RpcResult recoveries(Service& service, const Call& call);
void mine(Service& service, const Call& call);
void transfer_leadership(Service& service, const Call& call);

// operator_methods.cpp
void backup(Service& service, const Call& call);
void old_blocks(Service& service, const Call& call);
RpcResult keep_source(Service& service, const Call& call, const LedgerView& reader);

// proposal_methods.cpp. They only read: responses to a proposal arrive as transactions.
void proposals(Service& service, const Call& call);
void proposal(Service& service, const Call& call);
RpcResult try_change(Service& service, const Call& call, const LedgerView& reader);

// link_methods.cpp
RpcResult bundle(Service& service, const Call& call, const LedgerView& reader);
RpcResult member_steps(Service& service, const Call& call, const LedgerView& reader);
RpcResult encoded_genesis(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult open_bundles(Service& service, const Call& call, const LedgerView& reader);
RpcResult linked_ledgers(Service& service, const Call& call, const LedgerView& reader);
RpcResult confirming_work(Service& service, const Call& call, const LedgerView& reader);
RpcResult parts(Service& service, const Call& call, const LedgerView& reader);
RpcResult home(Service& service, const Call& call, const LedgerView& reader);
RpcResult misplaced_accounts(Service& service, const Call& call, const LedgerView& reader);

// proof_methods.cpp
RpcResult account_proof(Service& service, const Call& call, const LedgerView& reader);
RpcResult slot_proof(Service& service, const Call& call, const LedgerView& reader);
RpcResult receipt_proof(Service& service, const Call& call, const LedgerView& reader);
RpcResult member_history(Service& service, const Call& call, const LedgerView& reader);
RpcResult proven_head(Service& service, const Call& call, const LedgerView& reader);
RpcResult proven_blocks(Service& service, const Call& call, const LedgerView& reader);

}  // namespace holdfast::api::method

namespace holdfast::api {

/// The most gas of a simulation, even if the block allows more: see limit_gas. [geth --rpc.gascap]
inline constexpr uint64_t call_gas_max = 50'000'000;
/// How often a waiting call of holdfast_logsAfter reads again. No block announces finality by work,
/// a snapshot, a lost quorum or a client that has left.
inline constexpr Duration logs_recheck_interval = 250ms;
/// A topic for subscriptions.
struct NamedTopic {
    std::string_view name;
    Topic topic;
};
std::span<const NamedTopic> topics();
/// The height of the block that parameter `index` names. Errors: -32602, "header not found".
std::expected<Height, RpcError> state_height(const Call& call, size_t index,
                                             const ledger::LedgerView& reader);
/// Sets the price that the code of a call sees: the base fee and the tip, at most what the client
/// would pay. [EIP-1559]
void set_price(CallRequest& request, const ledger::LedgerView& reader, Height height);
/// Lowers the gas of a call, its own or its block's, to call_gas_max, or to the limit of a
/// transaction if that is higher. Returns the gas that the call runs with.
uint64_t limit_gas(const Service& service, ledger::Call& call, const ledger::LedgerView& reader,
                   Height height);
/// The error for a reverted call. If `reason` is empty, it is read from `output`.
RpcError reverted(ByteView output, std::string reason);
/// Switches mining, if `on` has a value, and returns its state. Errors: node.no_work.
void switch_mining(Service& service, std::optional<bool> on,
                   const std::function<void(Result<std::string>)>& done);
std::string peers_json(const std::vector<PeerStatus>& peers);
/// With the present statements of their operators.
void write_members(JsonOut& out, const chain::MemberSet& set, const ledger::LedgerView& reader);
std::string_view to_string(node::NodeState state);
/// Those that exist in a revision, each by its name. [EIP-7910]
void write_precompiles(JsonOut& out, chain::Revision revision);
/// The suggested tip for wallets: none if gas is free or has a fixed fee.
U256 suggested_tip(const chain::Genesis& genesis);
/// Of the block after `height`. Null: this block is unknown.
std::optional<U256> upcoming_base_fee(Service& service, const ledger::LedgerView& reader,
                                      Height height);

/// The block that a call names, for methods that return null if there is none. Errors: those of
/// `Call::check_current`, if this node cannot know.
/// After a null, viem repeats its request for twelve seconds, and asks for no receipt meanwhile.
inline std::expected<std::optional<Height>, RpcError> find_block(const Call& call,
                                                                 const BlockRef& block,
                                                                 const ledger::LedgerView& reader) {
    const auto height = block.resolve(reader);
    // Without the history, an unknown hash may be that of one of its blocks.
    const bool may_be_old = height ? *height < reader.first()
                                   : block.kind == BlockRef::Kind::hash && reader.first().value > 0;
    if (may_be_old && reader.history() == nullptr)
        return rpc_fail({errc::pruned,
                         fmt::format("this node lacks the blocks before {}, which are those of the "
                                     "previous network. Ask a node that has store.history",
                                     reader.first())});
    if (height) return height;
    if (const Status current = call.check_current(); !current) return rpc_fail(current.error());
    return std::nullopt;
}

}  // namespace holdfast::api
