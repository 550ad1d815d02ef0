// For tests: a call of each method and route, and the data that it shows to a reader. The
// $placeholders are those of PopulatedLedger.
#pragma once

#include <array>
#include <string_view>

namespace holdfast::api::testing {

struct GuardedCall {
    std::string_view name;           ///< a method, or a route as in "GET /v1/chain"
    std::string_view params;         ///< its parameters; for a route: target, blank, body
    std::string_view reader_marker;  ///< only in the response to a reader
};

inline constexpr auto guarded_calls = std::to_array<GuardedCall>({
    {"debug_getRawBlock", R"(["$block"])", "$data"},
    {"debug_getRawHeader", R"(["$block"])", "$fee"},
    {"debug_getRawReceipts", R"(["$block"])", "$kept"},
    {"debug_getRawTransaction", R"(["$tx"])", "$data"},
    {"debug_traceBlockByHash", R"(["$block_hash"])", "$kept"},
    {"debug_traceBlockByNumber", R"(["$block"])", "$kept"},
    {"debug_traceCall", R"([{"to":"$teller"},"latest"])", "$kept"},
    {"debug_traceTransaction", R"(["$tx"])", "$kept"},
    {"erigon_getHeaderByNumber", R"(["$block"])", "$fee"},
    {"eth_baseFee", "[]", "$fee"},
    {"eth_blockNumber", "[]", R"("result":"$head")"},
    {"eth_call", R"([{"to":"$teller"}])", "$kept"},
    {"eth_capabilities", "[]", R"("number":"$head")"},
    {"eth_createAccessList", R"([{"to":"$teller"}])", "$kept"},
    {"eth_estimateGas", R"([{"to":"$refuser"}])", "$kept"},
    {"eth_feeHistory", R"(["0x1","latest",[]])", "$fee"},
    {"eth_fillTransaction", R"([{"to":"$refuser"}])", "$kept"},
    {"eth_gasPrice", "[]", "$fee"},
    {"eth_getAccount", R"(["$rich"])", "$balance"},
    {"eth_getAccountInfo", R"(["$rich"])", "$balance"},
    {"eth_getBalance", R"(["$rich"])", "$balance"},
    {"eth_getBlockByHash", R"(["$block_hash",true])", "$data"},
    {"eth_getBlockByNumber", R"(["$block",true])", "$data"},
    {"eth_getBlockReceipts", R"(["$block"])", "$kept"},
    {"eth_getBlockTransactionCountByHash", R"(["$block_hash"])", R"("result":"0x1")"},
    {"eth_getBlockTransactionCountByNumber", R"(["$block"])", R"("result":"0x1")"},
    {"eth_getCode", R"(["$teller"])", "$payee"},
    {"eth_getFilterChanges", R"(["$news"])", "$kept"},
    {"eth_getFilterLogs", R"(["$news"])", "$kept"},
    {"eth_getHeaderByHash", R"(["$block_hash"])", "$fee"},
    {"eth_getHeaderByNumber", R"(["$block"])", "$fee"},
    {"eth_getLogs", R"([{"fromBlock":"$block","toBlock":"$block"}])", "$kept"},
    {"eth_getProof", R"(["$teller",["0x0"],"latest"])", "$kept"},
    {"eth_getRawTransactionByBlockHashAndIndex", R"(["$block_hash","0x0"])", "$data"},
    {"eth_getRawTransactionByBlockNumberAndIndex", R"(["$block","0x0"])", "$data"},
    {"eth_getRawTransactionByHash", R"(["$tx"])", "$data"},
    {"eth_getStorageAt", R"(["$teller","0x0"])", "$kept"},
    {"eth_getStorageValues", R"([{"$teller":["0x0"]}])", "$kept"},
    {"eth_getTransactionByBlockHashAndIndex", R"(["$block_hash","0x0"])", "$data"},
    {"eth_getTransactionByBlockNumberAndIndex", R"(["$block","0x0"])", "$data"},
    {"eth_getTransactionByHash", R"(["$tx"])", "$data"},
    {"eth_getTransactionBySenderAndNonce", R"(["$payer","0x0"])", "$tx"},
    {"eth_getTransactionCount", R"(["$rich"])", "$nonce"},
    {"eth_getTransactionReceipt", R"(["$tx"])", "$kept"},
    {"eth_sendRawTransactionSync", R"(["$signed"])", "$kept"},
    {"eth_simulateV1", R"([{"blockStateCalls":[{"calls":[{"to":"$teller"}]}]}])", "$kept"},
    {"holdfast_accountProof", R"(["$rich"])", "$balance"},
    {"holdfast_astray", "[]", "$balance"},
    {"holdfast_misplacedAccounts", "[]", "$balance"},
    {"holdfast_bundle", R"(["$bundle"])", R"("fate":"preparing")"},
    {"holdfast_certificate", R"(["$block"])", "$block_hash"},
    {"holdfast_encodedGenesis", "[]", "$balance"},
    {"holdfast_events", "[]", R"("events":)"},
    {"holdfast_faults", "[]", R"("condition":"silent")"},
    {"holdfast_genesis", "[]", "$balance"},
    {"holdfast_history", "[]", R"("samples":)"},
    {"holdfast_recoveries", "[]", R"("result":[])"},
    {"holdfast_home", R"(["$rich"])", "$balance"},
    {"holdfast_linkedLedgers", "[]", "$other"},
    {"holdfast_logsAfter", "[{}]", "$kept"},
    {"holdfast_memberHistory", "[]", "$newcomer"},
    {"holdfast_memberSteps", R"(["0x0"])", "$newcomer"},
    {"holdfast_members", "[]", "$newcomer"},
    {"holdfast_openBundles", "[]", "$kept"},
    {"holdfast_parameters", "[]", R"("gasLimit":)"},
    {"holdfast_parts", "[]", "$other"},
    {"holdfast_peers", "[]", "node2.example"},
    {"holdfast_proposal", R"(["$tx"])", R"("result":null)"},
    {"holdfast_proposals", R"(["0x0"])", "$newcomer"},
    {"holdfast_provenBlocks", R"(["$block","$block"])", "$fee"},
    {"holdfast_provenHead", R"(["0x0"])", "0000000fee"},  // the fee recipient
    {"holdfast_receiptProof", R"(["$tx"])", "$kept"},
    {"holdfast_rules", "[]", R"("known":)"},
    {"holdfast_slotProof", R"(["$teller","0x0","$block"])", "$kept"},
    {"holdfast_transactionByName", R"(["$teller","$tx"])", R"("result":null)"},
    {"holdfast_transactionFate", R"(["$tx"])", R"("status":"executed")"},
    {"holdfast_transactionStatus", R"(["$tx"])", R"("status":"executed")"},
    {"holdfast_tryChange", R"(["0x010300000000000000"])", R"("mayFail":)"},
    {"net_peerCount", "[]", R"("result":"0x1")"},
    {"ots_getBlockDetails", R"(["$block"])", "$fee"},
    {"ots_getBlockDetailsByHash", R"(["$block_hash"])", "$fee"},
    {"ots_getBlockTransactions", R"(["$block",0,9])", "$data"},
    {"ots_getContractCreator", R"(["$made"])", "$making"},
    {"ots_getInternalOperations", R"(["$tx"])", "$kept"},
    {"ots_getTransactionBySenderAndNonce", R"(["$payer",0])", "$tx"},
    {"ots_getTransactionError", R"(["$reverted"])", "$kept"},
    {"ots_hasCode", R"(["$teller"])", R"("result":true)"},
    {"ots_searchTransactionsAfter", R"(["$teller",0,9])", "$data"},
    {"ots_searchTransactionsBefore", R"(["$payer",0,99])", "$data"},
    {"ots_traceTransaction", R"(["$tx"])", "$kept"},
    {"trace_block", R"(["$block"])", "$kept"},
    {"trace_call", R"([{"to":"$teller"},["trace"]])", "$kept"},
    {"trace_callMany", R"([[[{"to":"$teller"},["trace"]]]])", "$kept"},
    {"trace_filter", R"([{"fromBlock":"$block","toBlock":"$block"}])", "$kept"},
    {"trace_get", R"(["$tx",["0x0"]])", "$kept"},
    {"trace_replayBlockTransactions", R"(["$block",["trace"]])", "$kept"},
    {"trace_replayTransaction", R"(["$tx",["stateDiff"]])", "$kept"},
    {"trace_transaction", R"(["$tx"])", "$kept"},
    {"txpool_content", "[]", "$payee"},
    {"txpool_contentFrom", R"(["$waiting"])", "$payee"},
    {"txpool_inspect", "[]", "$payee"},
    {"txpool_status", "[]", R"("pending":"0x1")"},

    {"GET /console/blocks", "/console/blocks", "/console/block/"},
    {"GET /console/blocks/{before}", "/console/blocks/1", "/console/block/1"},
    {"GET /console/block/{block}", "/console/block/$block_hash", "$block_hash"},
    {"GET /console/transaction/{hash}", "/console/transaction/$tx", "$teller"},
    {"GET /console/account/{address}", "/console/account/$rich", "Balance"},
    {"GET /console/contract/{address}", "/console/contract/$teller", "keep verified sources"},
    {"GET /console/ledgers", "/console/ledgers", "Other ledgers know this one"},
    {"GET /console/proposals", "/console/proposals", "Add member 9"},
    {"GET /console/proposal/{id}", "/console/proposal/$tx", "knows no proposal"},
    {"GET /console/find", "/console/find", "Nothing found"},
    {"GET /v1/chain", "/v1/chain", "$newcomer"},
    {"GET /v1/blocks/{block}", "/v1/blocks/$block_hash", "$fee"},
    {"GET /v1/accounts/{address}", "/v1/accounts/$rich", "$decimal"},
    {"GET /v1/contracts/{address}", "/v1/contracts/$teller", "no verified source"},
    {"GET /v1/transactions/{hash}", "/v1/transactions/$tx", "$kept"},
    {"POST /v1/transactions", R"(/v1/transactions {"raw":"$signed","wait":true})", "$kept"},
});

/// Only with proof of work.
inline constexpr auto mined_calls = std::to_array<GuardedCall>({
    {"holdfast_workOnTop", R"(["0x1"])", R"("mark":"0x)"},
});

/// By name; `params` has the topic and its options.
inline constexpr auto subscriptions = std::to_array<GuardedCall>({
    {"newHeads", R"(["newHeads"])", "$fee"},
    {"logs", R"(["logs",{"address":"$teller"}])", "$kept"},
    {"newPendingTransactions", R"(["newPendingTransactions"])", "$sent"},
    {"syncing", R"(["syncing"])", R"("result":false)"},
    {"transactionReceipts", R"(["transactionReceipts"])", "$kept"},
});

/// A method that never shows the ledger's data.
struct OpenCall {
    std::string_view name, params;
    std::string_view why;
};

inline constexpr auto open_calls = std::to_array<OpenCall>({
    {"debug_getBadBlocks", "[]", "there are none"},
    {"eth_accounts", "[]", "no node holds keys of its clients"},
    {"eth_blobBaseFee", "[]", "blobs are not supported"},
    {"eth_chainId", "[]", "who signs has to know it"},
    {"eth_config", "[]", "by which of Ethereum's rules contracts run"},
    {"eth_getUncleByBlockHashAndIndex", R"(["$block_hash","0x0"])", "there are no uncles"},
    {"eth_getUncleByBlockNumberAndIndex", R"(["$block","0x0"])", "there are no uncles"},
    {"eth_getUncleCountByBlockHash", R"(["$block_hash"])", "there are no uncles"},
    {"eth_getUncleCountByBlockNumber", R"(["$block"])", "there are no uncles"},
    {"eth_hashrate", "[]", "how the node is"},
    {"eth_maxPriorityFeePerGas", "[]", "a constant of the ledger"},
    {"eth_mining", "[]", "how the node is"},
    {"eth_newBlockFilter", "[]", "an id, by which eth_getFilterChanges tells more"},
    {"eth_newFilter", "[{}]", "an id, as above"},
    {"eth_newPendingTransactionFilter", "[]", "an id, as above"},
    {"eth_protocolVersion", "[]", "of the program"},
    {"eth_requestAccounts", "[]", "no node holds keys of its clients"},
    {"eth_sendRawTransaction", R"(["$signed"])", "the hash of what was sent"},
    {"eth_subscribe", R"(["newHeads"])", "an id; notices tell more: see `subscriptions`"},
    {"eth_syncing", "[]", "how the node is"},
    {"eth_uninstallFilter", R"(["0x1"])", "whether there was one"},
    {"eth_unsubscribe", R"(["$subscription"])", "whether there was one"},
    {"holdfast_genesisHash", "[]", "who signs a pass has to know it"},
    {"holdfast_overview", "[]", "how the node is"},
    {"holdfast_status", "[]", "how the node is"},
    {"net_listening", "[]", "how the node is"},
    {"net_version", "[]", "who signs has to know it"},
    {"ots_getApiLevel", "[]", "of the program"},
    {"web3_clientVersion", "[]", "of the program"},
    {"web3_sha3", R"(["0x12"])", "what follows from the question"},

    {"GET /", "/", "of the program, and the chain's id"},
    {"GET /health", "/health", "how the node is"},
    {"GET /live", "/live", "how the node is"},
    {"GET /metrics", "/metrics", "how the node is"},
    {"GET /console", "/console", "how the node is"},
    {"GET /console/{file}", "/console/style.css", "of the program"},
    {"GET /openapi.json", "/openapi.json", "of the program"},
});

}  // namespace holdfast::api::testing
