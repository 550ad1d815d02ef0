// All JSON-RPC methods, for the table of their names. Grouped by the file that has them.
#pragma once

#include "api/methods/rpc.h"
#include "api/wire/json.h"

namespace holdfast::api::method {

// state_methods.cpp
Answer get_balance(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_transaction_count(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_code(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_storage_at(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_storage_values(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_proof(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_account(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_account_info(Service& service, const Call& call, const ledger::Reader& reader);

// call_methods.cpp
Answer eth_call(Service& service, const Call& call, const ledger::Reader& reader);
Answer estimate_gas(Service& service, const Call& call, const ledger::Reader& reader);
std::expected<uint64_t, RpcError> estimated_gas(Service& service, const Call& call,
                                                const ledger::Reader& reader,
                                                const CallRequest& request);
Answer create_access_list(Service& service, const Call& call, const ledger::Reader& reader);

// simulate_methods.cpp
Answer simulate_blocks(Service& service, const Call& call, const ledger::Reader& reader);

// fill_method.cpp
void fill_transaction(Service& service, const Call& call);

// otterscan_methods.cpp
Answer otterscan_api_level(Service& service, const Call& call);
Answer header_by_number(Service& service, const Call& call, const ledger::Reader& reader);
Answer has_code(Service& service, const Call& call, const ledger::Reader& reader);
Answer internal_operations(Service& service, const Call& call, const ledger::Reader& reader);
Answer transaction_error(Service& service, const Call& call, const ledger::Reader& reader);
Answer trace_calls(Service& service, const Call& call, const ledger::Reader& reader);
Answer block_details(Service& service, const Call& call, const ledger::Reader& reader);
Answer block_page(Service& service, const Call& call, const ledger::Reader& reader);

// otterscan_search.cpp
Answer search_before(Service& service, const Call& call, const ledger::Reader& reader);
Answer search_after(Service& service, const Call& call, const ledger::Reader& reader);
Answer transaction_by_nonce(Service& service, const Call& call, const ledger::Reader& reader);
Answer whole_transaction_by_nonce(Service& service, const Call& call, const ledger::Reader& reader);
Answer contract_creator(Service& service, const Call& call, const ledger::Reader& reader);

// config_method.cpp
Answer config(Service& service, const Call& call, const ledger::Reader& reader);

// trace_methods.cpp
Answer trace_transaction(Service& service, const Call& call, const ledger::Reader& reader);
Answer trace_block(Service& service, const Call& call, const ledger::Reader& reader);
Answer trace_call(Service& service, const Call& call, const ledger::Reader& reader);

// block_methods.cpp
Answer block_number(Service& service, const Call& call);
Answer get_block(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_header(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_block_transaction_count(Service& service, const Call& call,
                                   const ledger::Reader& reader);
Answer get_uncle_count(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_uncle(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_block_receipts(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_transaction_in_block(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_raw_transaction_in_block(Service& service, const Call& call,
                                    const ledger::Reader& reader);
Answer capabilities(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_raw_header(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_raw_block(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_raw_receipts(Service& service, const Call& call, const ledger::Reader& reader);
Answer get_logs(Service& service, const Call& call, const ledger::Reader& reader);

// transaction_methods.cpp
void get_transaction_count(Service& service, const Call& call);
void get_transaction(Service& service, const Call& call);
void get_raw_transaction(Service& service, const Call& call);
void get_transaction_receipt(Service& service, const Call& call);
void send_raw_transaction(Service& service, const Call& call);
void send_raw_transaction_sync(Service& service, const Call& call);
void transaction_status(Service& service, const Call& call);

// txpool_methods.cpp
void pool_content(Service& service, const Call& call);
void pool_content_from(Service& service, const Call& call);
void pool_inspect(Service& service, const Call& call);
void pool_status(Service& service, const Call& call);

// fee_methods.cpp
Answer gas_price(Service& service, const Call& call, const ledger::Reader& reader);
Answer max_priority_fee(Service& service, const Call& call);
Answer base_fee(Service& service, const Call& call, const ledger::Reader& reader);
Answer blob_base_fee(Service& service, const Call& call);
Answer fee_history(Service& service, const Call& call, const ledger::Reader& reader);

// filter_methods.cpp
Answer subscribe(Service& service, const Call& call);
Answer unsubscribe(Service& service, const Call& call);
Answer new_filter(Service& service, const Call& call);
Answer new_block_filter(Service& service, const Call& call);
Answer new_pending_filter(Service& service, const Call& call);
Answer uninstall_filter(Service& service, const Call& call);
void get_filter_changes(Service& service, const Call& call);
void get_filter_logs(Service& service, const Call& call);

// node_methods.cpp
Answer client_version(Service& service, const Call& call);
Answer sha3(Service& service, const Call& call);
Answer net_version(Service& service, const Call& call);
Answer listening(Service& service, const Call& call);
Answer peer_count(Service& service, const Call& call);
Answer chain_id(Service& service, const Call& call);
Answer accounts(Service& service, const Call& call);
Answer request_accounts(Service& service, const Call& call);
Answer protocol_version(Service& service, const Call& call);
Answer bad_blocks(Service& service, const Call& call);
void mining(Service& service, const Call& call);
void hashrate(Service& service, const Call& call);
void syncing(Service& service, const Call& call);
void status(Service& service, const Call& call);
Answer peers(Service& service, const Call& call);
Answer certificate(Service& service, const Call& call, const ledger::Reader& reader);
Answer members(Service& service, const Call& call, const ledger::Reader& reader);
void rules(Service& service, const Call& call);
Answer faults(Service& service, const Call& call);
Answer genesis(Service& service, const Call& call);
Answer genesis_hash(Service& service, const Call& call);
Answer recoveries(Service& service, const Call& call);
void mine(Service& service, const Call& call);
void transfer_leadership(Service& service, const Call& call);

// backup_methods.cpp
void backup(Service& service, const Call& call);
void old_blocks(Service& service, const Call& call);

// link_methods.cpp
Answer bundle(Service& service, const Call& call, const ledger::Reader& reader);
Answer member_steps(Service& service, const Call& call, const ledger::Reader& reader);
Answer encoded_genesis(Service& service, const Call& call);
Answer open_bundles(Service& service, const Call& call, const ledger::Reader& reader);
Answer linked_ledgers(Service& service, const Call& call, const ledger::Reader& reader);
Answer work_on_top(Service& service, const Call& call, const ledger::Reader& reader);
Answer parameters(Service& service, const Call& call, const ledger::Reader& reader);
Answer parts(Service& service, const Call& call, const ledger::Reader& reader);
Answer home(Service& service, const Call& call, const ledger::Reader& reader);
Answer misplaced_accounts(Service& service, const Call& call, const ledger::Reader& reader);

// source_method.cpp
Answer keep_source(Service& service, const Call& call, const ledger::Reader& reader);

// proof_methods.cpp
Answer account_proof(Service& service, const Call& call, const ledger::Reader& reader);
Answer slot_proof(Service& service, const Call& call, const ledger::Reader& reader);
Answer receipt_proof(Service& service, const Call& call, const ledger::Reader& reader);
Answer member_history(Service& service, const Call& call, const ledger::Reader& reader);

}  // namespace holdfast::api::method

namespace holdfast::api {

/// The most gas of a simulated call, even if the block allows more. [geth --rpc.gascap]
inline constexpr uint64_t call_gas_max = 50'000'000;
/// A topic for subscriptions.
struct NamedTopic {
    std::string_view name;
    Topic topic;
};
std::span<const NamedTopic> topics();
/// The height of the block that parameter `index` names. Errors: -32602, "header not found".
std::expected<Height, RpcError> state_height(const Call& call, size_t index,
                                             const ledger::Reader& reader);
/// Sets the price that the code of a call sees: the base fee and the tip, at most what the client
/// would pay. [EIP-1559]
void set_price(CallRequest& request, const ledger::Reader& reader, Height height);
/// The error for a reverted call. If `reason` is empty, it is read from `output`.
RpcError reverted(ByteView output, std::string reason);
/// `tls`: as in ServerConfig.
std::string status_json(const node::NodeStatus& status, const ServerTls* tls, bool is_reader);
/// Whether to send clients to this node.
bool is_ready(const node::NodeStatus& status);
std::string health_json(const node::NodeStatus& status);
/// Switches mining, if `on` has a value, and returns its state. Errors: node.no_work.
void switch_mining(Service& service, std::optional<bool> on,
                   const std::function<void(Result<std::string>)>& done);
std::string peers_json(const std::vector<PeerStatus>& peers);
/// With the present statements of their operators.
void write_members(JsonOut& out, const chain::MemberSet& set, const ledger::Reader& reader);
std::string_view to_string(node::NodeState state);
/// Those that exist in a revision, each by its name. [EIP-7910]
void write_precompiles(JsonOut& out, chain::Revision revision);
/// The suggested tip for wallets: none if gas is free or has a fixed fee.
U256 suggested_tip(const chain::Genesis& genesis);
/// Of the block after `height`. Null: this block is unknown.
std::optional<U256> upcoming_base_fee(Service& service, const ledger::Reader& reader,
                                      Height height);

}  // namespace holdfast::api
