// The table of all JSON-RPC methods. None of them signs or holds keys.
#include <algorithm>
#include <unordered_map>

#include "api/methods/methods.h"
#include "api/methods/overview_methods.h"
#include "base/check.h"

namespace holdfast::api {

namespace {

using enum Effect;
constexpr Trust anyone = Trust::anyone;
constexpr Trust operators = Trust::operators;

/// Some methods take a number or a hash. Under a name with "ByHash", a number is a mistake of the
/// client, which would go unnoticed.
template <ReadMethod run>
RpcResult by_hash(Service& service, const Call& call, const ledger::LedgerView& reader) {
    TRY(call.params().hash(0));
    return run(service, call, reader);
}

// NOLINTBEGIN(readability-function-size): one table.
const std::vector<Method>& table() {
    static const std::vector<Method> methods = [] {
        std::vector<Method> all{
            {"debug_getBadBlocks", 0, &method::bad_blocks, other, anyone},
            {"debug_getRawBlock", 1, &method::get_raw_block},
            {"debug_getRawHeader", 1, BriefRead{&method::get_raw_header}},
            {"debug_getRawReceipts", 1, &method::get_raw_receipts},
            {"debug_getRawTransaction", 1, &method::get_raw_transaction},
            {"debug_traceBlockByHash", 2, LongRead{&by_hash<&method::trace_block>}},
            {"debug_traceBlockByNumber", 2, LongRead{&method::trace_block}},
            {"debug_traceCall", 3, LongRead{&method::trace_call}},
            {"debug_traceTransaction", 2, LongRead{&method::trace_transaction}},
            {"erigon_getHeaderByNumber", 1, &method::header_by_number},
            {"eth_accounts", 0, &method::accounts, other, anyone},
            {"eth_baseFee", 0, BriefRead{&method::base_fee}},
            {"eth_blobBaseFee", 0, &method::blob_base_fee, other},
            {"eth_blockNumber", 0, &method::block_number},
            {"eth_call", 4, &method::eth_call},
            {"eth_capabilities", 0, &method::capabilities},
            {"eth_chainId", 0, &method::chain_id, other, anyone},
            {"eth_config", 0, &method::config},
            {"eth_createAccessList", 4, LongRead{&method::create_access_list}},
            {"eth_estimateGas", 4, LongRead{&method::estimate_gas}},
            {"eth_feeHistory", 3, &method::fee_history},
            {"eth_fillTransaction", 1, &method::fill_transaction},
            {"eth_gasPrice", 0, BriefRead{&method::gas_price}},
            {"eth_getAccount", 2, LongRead{&method::get_account}},
            {"eth_getAccountInfo", 2, BriefRead{&method::get_account_info}},
            {"eth_getBalance", 2, BriefRead{&method::get_balance}},
            {"eth_getBlockByHash", 2, &by_hash<&method::get_block>},
            {"eth_getBlockByNumber", 2, &method::get_block},
            {"eth_getBlockReceipts", 1, &method::get_block_receipts},
            {"eth_getBlockTransactionCountByHash", 1,
             &by_hash<&method::get_block_transaction_count>},
            {"eth_getBlockTransactionCountByNumber", 1, &method::get_block_transaction_count},
            {"eth_getCode", 2, BriefRead{&method::get_code}},
            {"eth_getFilterChanges", 1, &method::get_filter_changes},
            {"eth_getFilterLogs", 1, &method::get_filter_logs},
            {"eth_getHeaderByHash", 1, BriefRead{&by_hash<&method::get_header>}},
            {"eth_getHeaderByNumber", 1, BriefRead{&method::get_header}},
            {"eth_getLogs", 1, LongRead{&method::get_logs}},
            {"eth_getProof", 3, LongRead{&method::get_proof}},
            {"eth_getRawTransactionByBlockHashAndIndex", 2,
             &by_hash<&method::get_raw_transaction_in_block>},
            {"eth_getRawTransactionByBlockNumberAndIndex", 2,
             &method::get_raw_transaction_in_block},
            {"eth_getRawTransactionByHash", 1, &method::get_raw_transaction},
            {"eth_getStorageAt", 3, BriefRead{&method::get_storage_at}},
            {"eth_getStorageValues", 2, &method::get_storage_values},
            {"eth_getTransactionByBlockHashAndIndex", 2,
             &by_hash<&method::get_transaction_in_block>},
            {"eth_getTransactionByBlockNumberAndIndex", 2, &method::get_transaction_in_block},
            {"eth_getTransactionByHash", 1, &method::get_transaction},
            {"eth_getTransactionBySenderAndNonce", 2,
             LongRead{&method::whole_transaction_by_nonce}},
            {"eth_getTransactionCount", 2,
             static_cast<AsyncMethod>(&method::get_transaction_count)},
            {"eth_getTransactionReceipt", 1, &method::get_transaction_receipt},
            {"eth_getUncleByBlockHashAndIndex", 2, &by_hash<&method::get_uncle>},
            {"eth_getUncleByBlockNumberAndIndex", 2, &method::get_uncle},
            {"eth_getUncleCountByBlockHash", 1, &by_hash<&method::get_uncle_count>},
            {"eth_getUncleCountByBlockNumber", 1, &method::get_uncle_count},
            {"eth_hashrate", 0, &method::hashrate, other, anyone},
            {"eth_maxPriorityFeePerGas", 0, &method::max_priority_fee, other},
            {"eth_mining", 0, &method::mining, other, anyone},
            {"eth_newBlockFilter", 0, &method::new_block_filter},
            {"eth_newFilter", 1, &method::new_filter},
            {"eth_newPendingTransactionFilter", 1, &method::new_pending_filter},
            {"eth_protocolVersion", 0, &method::protocol_version, other, anyone},
            {"eth_requestAccounts", 0, &method::request_accounts, other, anyone},
            {"eth_sendRawTransaction", 1, &method::send_raw_transaction, other, anyone},
            {"eth_sendRawTransactionSync", 2, &method::send_raw_transaction_sync, other, anyone},
            {"eth_simulateV1", 2, LongRead{&method::simulate_blocks}},
            {"eth_subscribe", 2, &method::subscribe},
            {"eth_syncing", 0, &method::syncing, other, anyone},
            {"eth_uninstallFilter", 1, &method::uninstall_filter, other},
            {"eth_unsubscribe", 1, &method::unsubscribe, other},
            {"holdfast_accountProof", 2, LongRead{&method::account_proof}},
            {"holdfast_astray", 1, &method::misplaced_accounts},  // former name of the next
            {"holdfast_misplacedAccounts", 1, &method::misplaced_accounts},
            {"holdfast_backup", 2, &method::backup, other, operators},
            {"holdfast_bundle", 2, &method::bundle},
            {"holdfast_certificate", 1, &method::certificate},
            {"holdfast_encodedGenesis", 0, &method::encoded_genesis, other},
            {"holdfast_events", 1, &method::events, other},
            {"holdfast_genesis", 0, &method::genesis, other},
            {"holdfast_genesisHash", 0, &method::genesis_hash, other, anyone},
            {"holdfast_history", 2, &method::history, other},
            {"holdfast_home", 1, &method::home},
            {"holdfast_keepSource", 2, &method::keep_source, other, operators},
            {"holdfast_linkedLedgers", 0, &method::linked_ledgers},
            {"holdfast_logsAfter", 3, &method::logs_after},
            {"holdfast_memberHistory", 1, &method::member_history},
            {"holdfast_memberSteps", 1, &method::member_steps},
            {"holdfast_members", 1, &method::members},
            {"holdfast_mine", 1, &method::mine, other, operators},
            {"holdfast_oldBlocks", 2, &method::old_blocks, other, operators},
            {"holdfast_openBundles", 2, &method::open_bundles},
            {"holdfast_overview", 0, &method::overview, other, anyone},
            {"holdfast_parameters", 0, &method::parameters},
            {"holdfast_parts", 0, &method::parts},
            {"holdfast_peers", 0, &method::peers, other},
            {"holdfast_proposal", 1, &method::proposal},
            {"holdfast_proposals", 1, &method::proposals},
            {"holdfast_provenBlocks", 3, LongRead{&method::proven_blocks}},
            {"holdfast_provenHead", 2, &method::proven_head},
            {"holdfast_receiptProof", 1, &method::receipt_proof},
            {"holdfast_recoveries", 0, &method::recoveries, other},
            {"holdfast_rules", 0, &method::rules, other},
            {"holdfast_faults", 0, &method::faults, other},
            {"holdfast_slotProof", 3, LongRead{&method::slot_proof}},
            {"holdfast_status", 0, &method::status, other, anyone},
            {"holdfast_transactionByName", 2, &method::transaction_by_name},
            {"holdfast_transactionFate", 1,
             &method::transaction_status},  // former name of the next
            {"holdfast_transactionStatus", 1, &method::transaction_status},
            {"holdfast_transferLeadership", 1, &method::transfer_leadership, other, operators},
            {"holdfast_tryChange", 1, LongRead{&method::try_change}},
            {"holdfast_workOnTop", 2, &method::confirming_work},
            {"net_listening", 0, &method::listening, other, anyone},
            {"net_peerCount", 0, &method::peer_count, other},
            {"net_version", 0, &method::net_version, other, anyone},
            {"ots_getApiLevel", 0, &method::otterscan_api_level, other, anyone},
            {"ots_getBlockDetails", 1, &method::block_details},
            {"ots_getBlockDetailsByHash", 1, &method::block_details},
            {"ots_getBlockTransactions", 3, &method::block_page},
            {"ots_getContractCreator", 1, LongRead{&method::contract_creator}},
            {"ots_getInternalOperations", 1, &method::internal_operations},
            {"ots_getTransactionBySenderAndNonce", 2, LongRead{&method::transaction_by_nonce}},
            {"ots_getTransactionError", 1, &method::transaction_error},
            {"ots_hasCode", 2, BriefRead{&method::has_code}},
            {"ots_searchTransactionsAfter", 3, LongRead{&method::search_after}},
            {"ots_searchTransactionsBefore", 3, LongRead{&method::search_before}},
            {"ots_traceTransaction", 1, &method::trace_calls},
            {"trace_block", 1, LongRead{&method::parity_block}},
            {"trace_call", 3, LongRead{&method::parity_call}},
            {"trace_callMany", 2, LongRead{&method::parity_call_many}},
            {"trace_filter", 1, LongRead{&method::parity_filter}},
            {"trace_get", 2, LongRead{&method::parity_trace_at}},
            {"trace_replayBlockTransactions", 2, LongRead{&method::parity_replay_block}},
            {"trace_replayTransaction", 2, LongRead{&method::parity_replay_transaction}},
            {"trace_transaction", 1, LongRead{&method::parity_transaction}},
            {"txpool_content", 0, &method::pool_content, other},
            {"txpool_contentFrom", 1, &method::pool_content_from, other},
            {"txpool_inspect", 0, &method::pool_inspect, other},
            {"txpool_status", 0, &method::pool_status, other},
            {"web3_clientVersion", 0, &method::client_version, other, anyone},
            {"web3_sha3", 1, &method::sha3, other, anyone},
        };
        CHECK(all.size() <= Metrics::methods_max, "each method has a counter");
        std::ranges::sort(all, {}, &Method::name);
        return all;
    }();
    return methods;
}
// NOLINTEND(readability-function-size)

}  // namespace

std::span<const Method> methods() {
    return table();
}

const Method* find_method(std::string_view name) {
    static const auto by_name = [] {
        std::unordered_map<std::string_view, const Method*> map;
        for (const Method& method : table()) map.emplace(method.name, &method);
        return map;
    }();
    const auto found = by_name.find(name);
    return found == by_name.end() ? nullptr : found->second;
}

}  // namespace holdfast::api
