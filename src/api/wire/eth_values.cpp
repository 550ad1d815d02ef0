// Blocks, transactions, receipts and logs in Ethereum's JSON.
#include "api/wire/eth_values.h"

#include "chain/transactions/contract_address.h"
#include "ethereum/block.h"
#include "ledger/named_transactions.h"
#include "ledger/simulate/ethereum_rules.h"

namespace holdfast::api {

namespace {

/// Since then, blocks have withdrawals.
constexpr size_t fields_of_shanghai = 17;

/// The size of an RLP string or list with this content, with its prefix. Not for a single byte
/// below 0x80.
size_t rlp_bytes(size_t content_bytes) {
    if (content_bytes < 56) return 1 + content_bytes;
    size_t length_bytes = 0;
    for (size_t rest = content_bytes; rest > 0; rest >>= 8) ++length_bytes;
    return 1 + length_bytes + content_bytes;
}

U256 number_of(const Hash32& big_endian) {
    return U256::from_big_endian(big_endian.view()).value_or(U256());
}

void write_signature(JsonOut& out, const chain::Transaction& transaction) {
    const auto& signature = transaction.signature;
    uint64_t v = signature.y_parity;
    // [EIP-155]. It cannot overflow, since genesis allows no such large chain ids.
    if (transaction.type == chain::TxType::legacy)
        v += transaction.chain_id ? 35 + 2 * *transaction.chain_id : 27;
    out.key("v").quantity(v);
    out.key("r").quantity(number_of(signature.r));
    out.key("s").quantity(number_of(signature.s));
    if (transaction.type != chain::TxType::legacy) out.key("yParity").quantity(signature.y_parity);
}

void write_fees(JsonOut& out, const chain::Transaction& transaction, const chain::Block* block) {
    if (transaction.type < chain::TxType::dynamic_fee) {
        out.key("gasPrice").quantity(transaction.max_fee_per_gas);
        return;
    }
    U256 price = transaction.max_fee_per_gas;
    if (block != nullptr)
        price =
            chain::effective_gas_price(transaction, block->header.base_fee_per_gas).value_or(price);
    out.key("gasPrice").quantity(price);
    out.key("maxFeePerGas").quantity(transaction.max_fee_per_gas);
    out.key("maxPriorityFeePerGas").quantity(transaction.max_priority_fee_per_gas);
}

void write_blobs(JsonOut& out, const chain::Transaction& transaction) {
    out.key("maxFeePerBlobGas").quantity(transaction.max_fee_per_blob_gas);
    out.key("blobVersionedHashes").array();
    for (const Hash32& hash : transaction.blob_hashes) out.data(hash);
    out.end_array();
}

void write_authorizations(JsonOut& out, const std::vector<chain::Authorization>& list) {
    out.key("authorizationList").array();
    for (const chain::Authorization& it : list) {
        out.object().key("chainId").quantity(it.chain_id).key("address").data(it.code_address);
        out.key("nonce").quantity(it.nonce).key("yParity").quantity(it.signature.y_parity);
        out.key("r").quantity(number_of(it.signature.r));
        out.key("s").quantity(number_of(it.signature.s)).end_object();
    }
    out.end_array();
}

}  // namespace

void write_access_list(JsonOut& out, const std::vector<chain::AccessListEntry>& list) {
    out.key("accessList").array();
    for (const auto& entry : list) {
        out.object().key("address").data(entry.address).key("storageKeys").array();
        for (const Hash32& key : entry.storage_keys) out.data(key);
        out.end_array().end_object();
    }
    out.end_array();
}

size_t block_size_bytes(const chain::Block& block, size_t header_fields) {
    size_t transactions = 0;
    for (const auto& transaction : block.transactions) {
        const bool legacy = transaction->transaction.type == chain::TxType::legacy;
        transactions += legacy ? transaction->raw.size() : rlp_bytes(transaction->raw.size());
    }
    const size_t empty_lists = header_fields >= fields_of_shanghai ? 2 : 1;  // ommers, withdrawals
    const size_t header = ethereum::encode_header(block.header, header_fields).size();
    return rlp_bytes(header + rlp_bytes(transactions) + empty_lists);
}

Bytes encode_block(const chain::Block& block) {
    ethereum::Block whole;
    whole.header = block.header;
    whole.rest.header_fields = header_fields_all;
    whole.rest.withdrawals.emplace();
    for (const auto& one : block.transactions) whole.transactions.push_back(one->raw);
    return ethereum::encode_block(whole);
}

void write_header_fields(JsonOut& out, const chain::Header& header, const Hash32& hash, Logs logs,
                         size_t fields) {
    const auto has = [fields](size_t place) { return place < fields; };
    out.key("number").quantity(header.number);
    out.key("hash").data(hash);
    out.key("parentHash").data(header.parent_hash);
    out.key("sha3Uncles").data(header.ommers_hash);
    out.key("miner").data(header.beneficiary);
    out.key("stateRoot").data(header.state_root);
    out.key("transactionsRoot").data(header.transactions_root);
    out.key("receiptsRoot").data(header.receipts_root);
    out.key("logsBloom");
    logs == Logs::whole ? out.data(header.logs_bloom) : out.null();
    out.key("difficulty").quantity(header.difficulty);
    out.key("gasLimit").quantity(header.gas_limit);
    out.key("gasUsed").quantity(header.gas_used);
    out.key("timestamp").quantity(header.timestamp);
    out.key("extraData").data(header.extra_data);
    if (!header.extra_preimage.empty()) out.key("extraPreimage").data(header.extra_preimage);
    out.key("mixHash").data(header.prev_randao);
    out.key("nonce").data(header.nonce);
    if (has(15)) out.key("baseFeePerGas").quantity(header.base_fee_per_gas);
    if (has(16)) out.key("withdrawalsRoot").data(header.withdrawals_root);
    if (has(17)) out.key("blobGasUsed").quantity(header.blob_gas_used);
    if (has(18)) out.key("excessBlobGas").quantity(header.excess_blob_gas);
    if (has(19)) out.key("parentBeaconBlockRoot").data(header.parent_beacon_block_root);
    if (has(20)) out.key("requestsHash").data(header.requests_hash);
}

void write_block(JsonOut& out, const chain::Block& block, Transactions transactions) {
    write_block_fields(out.object(), block, transactions);
    out.end_object();
}

void write_block_fields(JsonOut& out, const chain::Block& block, Transactions transactions,
                        Logs logs, size_t header_fields) {
    write_header_fields(out, block.header, block.hash, logs, header_fields);
    out.key("size").quantity(block_size_bytes(block, header_fields));
    out.key("uncles").array().end_array();
    if (header_fields >= fields_of_shanghai) out.key("withdrawals").array().end_array();
    if (transactions == Transactions::none) return;
    out.key("transactions").array();
    for (size_t i = 0; i < block.transactions.size(); ++i) {
        if (transactions == Transactions::whole) {
            write_transaction(out, *block.transactions[i], &block, i);
        } else {
            out.data(block.transactions[i]->hash);
        }
    }
    out.end_array();
}

void write_transaction(JsonOut& out, const chain::RecoveredTransaction& recovered,
                       const chain::Block* block, size_t index) {
    const chain::Transaction& transaction = recovered.transaction;
    out.object();
    if (block != nullptr) {
        out.key("blockHash").data(block->hash);
        out.key("blockNumber").quantity(block->header.number);
        out.key("blockTimestamp").quantity(block->header.timestamp);
        out.key("transactionIndex").quantity(index);
    } else {
        for (const auto name : {"blockHash", "blockNumber", "blockTimestamp", "transactionIndex"})
            out.key(name).null();
    }
    out.key("from").data(recovered.sender);
    out.key("gas").quantity(transaction.gas_limit);
    write_fees(out, transaction, block);
    out.key("hash").data(recovered.hash);
    out.key("input").data(transaction.data);
    out.key("nonce").quantity(transaction.nonce);
    out.key("to");
    transaction.to ? out.data(*transaction.to) : out.null();
    out.key("value").quantity(transaction.value);
    out.key("type").quantity(static_cast<uint64_t>(transaction.type));
    if (transaction.type != chain::TxType::legacy) write_access_list(out, transaction.access_list);
    if (transaction.type == chain::TxType::blob) write_blobs(out, transaction);
    if (transaction.type == chain::TxType::set_code)
        write_authorizations(out, transaction.authorizations);
    if (transaction.chain_id) out.key("chainId").quantity(*transaction.chain_id);
    write_signature(out, transaction);
    out.end_object();
}

void write_log(JsonOut& out, const chain::Log& log, const chain::Block& block,
               size_t transaction_index, size_t log_index, bool removed) {
    out.object().key("address").data(log.address).key("topics").array();
    for (const Hash32& topic : log.topics) out.data(topic);
    out.end_array().key("data").data(log.data);
    out.key("blockNumber").quantity(block.header.number);
    out.key("transactionHash").data(block.transactions[transaction_index]->hash);
    out.key("transactionIndex").quantity(transaction_index);
    out.key("blockHash").data(block.hash);
    out.key("blockTimestamp").quantity(block.header.timestamp);
    out.key("logIndex").quantity(log_index);
    out.key("removed").boolean(removed).end_object();
}

void write_receipt_fields(JsonOut& out, const ledger::Executed& executed, size_t index,
                          size_t log_index, Logs logs, const ReceiptExtras& rest) {
    const chain::Block& block = executed.block;
    const chain::Receipt& receipt = executed.receipts[index];
    const chain::RecoveredTransaction& recovered = *block.transactions[index];
    const chain::Transaction& transaction = recovered.transaction;
    const uint64_t gas_before = index == 0 ? 0 : executed.receipts[index - 1].cumulative_gas_used;
    const U256 price = chain::effective_gas_price(transaction, block.header.base_fee_per_gas)
                           .value_or(transaction.max_fee_per_gas);
    out.key("blockHash").data(block.hash);
    out.key("blockNumber").quantity(block.header.number);
    out.key("contractAddress");
    transaction.to ? out.null()
                   : out.data(chain::contract_address(recovered.sender, transaction.nonce));
    out.key("cumulativeGasUsed").quantity(receipt.cumulative_gas_used);
    out.key("effectiveGasPrice").quantity(price);
    out.key("from").data(recovered.sender);
    out.key("gasUsed").quantity(receipt.cumulative_gas_used - gas_before);
    if (logs == Logs::left_out) {
        out.key("logs").null().key("logsBloom").null();
    } else {
        out.key("logs").array();
        for (const chain::Log& log : receipt.logs) write_log(out, log, block, index, log_index++);
        out.end_array().key("logsBloom").data(receipt.logs_bloom);
    }
    if (const auto named = ledger::named_call(transaction, executed.rules))
        out.key("name").data(named->name);
    // As Besu writes it, for FireFly and Paladin.
    if (const auto data = executed.revert_data.find(recovered.hash);
        !receipt.success && data != executed.revert_data.end())
        out.key("revertReason").data(data->second);
    if (rest.root)
        out.key("root").data(*rest.root);
    else
        out.key("status").quantity(receipt.success ? 1 : 0);
    if (!transaction.blob_hashes.empty()) {
        out.key("blobGasUsed").quantity(ethereum::gas_per_blob * transaction.blob_hashes.size());
        out.key("blobGasPrice").quantity(rest.blob_gas_price);
    }
    out.key("to");
    transaction.to ? out.data(*transaction.to) : out.null();
    out.key("transactionHash").data(recovered.hash);
    out.key("transactionIndex").quantity(index);
    out.key("type").quantity(static_cast<uint64_t>(receipt.type));
}

void write_receipt(JsonOut& out, const ledger::Executed& executed, size_t index, size_t log_index,
                   Logs logs, const ReceiptExtras& rest) {
    write_receipt_fields(out.object(), executed, index, log_index, logs, rest);
    out.end_object();
}

size_t logs_before(const ledger::Executed& executed, size_t index) {
    size_t count = 0;
    for (size_t i = 0; i < index; ++i) count += executed.receipts[i].logs.size();
    return count;
}

std::string block_json(const chain::Block& block, Transactions transactions) {
    constexpr size_t header_bytes = 2048;
    const size_t each = transactions == Transactions::whole ? 1024 : 72;
    JsonOut out(header_bytes + each * block.transactions.size());
    write_block(out, block, transactions);
    return out.take();
}

std::string transaction_json(const IncludedTransaction& placed) {
    JsonOut out(1024);
    const chain::Block& block = placed.block->block;
    write_transaction(out, *block.transactions[placed.index], &block, placed.index);
    return out.take();
}

std::string receipt_json(const IncludedTransaction& placed) {
    JsonOut out(1536);
    write_receipt(out, *placed.block, placed.index, logs_before(*placed.block, placed.index));
    return out.take();
}

std::string receipts_json(const ledger::Executed& executed) {
    JsonOut out(1536 * executed.receipts.size() + 2);
    out.array();
    size_t log_index = 0;
    for (size_t i = 0; i < executed.receipts.size(); ++i) {
        write_receipt(out, executed, i, log_index);
        log_index += executed.receipts[i].logs.size();
    }
    return out.end_array().take();
}

}  // namespace holdfast::api
