// Blocks, their transactions, receipts and logs.
#include "api/methods/methods.h"
#include "api/service/log_query.h"
#include "api/wire/eth_values.h"
#include "chain/receipt.h"
#include "ledger/state/past.h"

namespace holdfast::api::method {

namespace {

/// Null: no such block, which is not an error.
std::expected<BlockPtr, RpcError> named_block(Service& service, const Call& call,
                                              const ledger::LedgerView& reader) {
    const auto block = TRY(call.params().required_block(0));
    const auto height = TRY(find_block(call, block, reader));
    if (!height) return nullptr;
    return service.blocks().load(reader, *height);
}

constexpr std::string_view null_json = "null";

}  // namespace

RpcResult block_number(Service& service, const Call& call) {
    // viem asks for a receipt again only after this number has changed.
    if (const Status current = call.check_current(); !current) return rpc_fail(current.error());
    // A block's notification may come shortly after the store has it, never before.
    return json_quantity(service.backend().reader().head().value);
}

RpcResult get_block(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto whole = TRY(call.params().boolean(1, false));
    const auto block = TRY(named_block(service, call, reader));
    if (block == nullptr) return std::string(null_json);
    return block_json(block->block, whole ? Transactions::whole : Transactions::hashes);
}

RpcResult get_header(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto block = TRY(call.params().required_block(0));
    const auto height = TRY(find_block(call, block, reader));
    const auto header = height ? reader.header(*height) : std::nullopt;
    if (!header) return std::string(null_json);
    JsonOut out;
    write_header_fields(out.object(), *header, reader.block_hash(*height).value_or(Hash32{}));
    return out.end_object().take();
}

RpcResult get_block_transaction_count(Service& service, const Call& call,
                                      const ledger::LedgerView& reader) {
    const auto block = TRY(named_block(service, call, reader));
    if (block == nullptr) return std::string(null_json);
    return json_quantity(block->block.transactions.size());
}

RpcResult get_uncle_count(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto block = TRY(named_block(service, call, reader));
    if (block == nullptr) return std::string(null_json);
    return json_quantity(uint64_t{0});
}

RpcResult get_uncle(Service& service, const Call& call, const ledger::LedgerView& reader) {
    TRY(named_block(service, call, reader));
    TRY(call.params().quantity(1));
    return std::string(null_json);
}

RpcResult get_block_receipts(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto block = TRY(named_block(service, call, reader));
    if (block == nullptr) return std::string(null_json);
    return receipts_json(*block);
}

namespace {

/// The transaction at a place in a block, as parameters 0 and 1 name it. Null block: there is none.
std::expected<IncludedTransaction, RpcError> transaction_at(Service& service, const Call& call,
                                                            const ledger::LedgerView& reader) {
    const auto index = TRY(call.params().quantity(1));
    const auto block = TRY(named_block(service, call, reader));
    if (block == nullptr || index >= block->block.transactions.size()) return IncludedTransaction{};
    return IncludedTransaction{.block = block, .index = index};
}

}  // namespace

RpcResult get_transaction_in_block(Service& service, const Call& call,
                                   const ledger::LedgerView& reader) {
    const auto placed = TRY(transaction_at(service, call, reader));
    return placed.block == nullptr ? std::string(null_json) : transaction_json(placed);
}

RpcResult get_raw_transaction_in_block(Service& service, const Call& call,
                                       const ledger::LedgerView& reader) {
    const auto placed = TRY(transaction_at(service, call, reader));
    if (placed.block == nullptr) return std::string(null_json);
    return json_data(placed.block->block.transactions[placed.index]->raw);
}

// For routers between clients and nodes: which blocks and states this node has.
RpcResult capabilities(Service&, const Call&, const ledger::LedgerView& reader) {
    const Height head = reader.head();
    JsonOut out;
    out.object().key("head").object().key("number").quantity(head);
    out.key("hash").data(reader.block_hash(head).value_or(Hash32{})).end_object();
    const Height states = reader.oldest_state(), proofs = reader.oldest_proof();
    for (const auto& [name, oldest] : {std::pair{"state", states}, {"stateproofs", proofs}}) {
        out.key(name).object().key("disabled").boolean(false);
        out.key("oldestBlock").quantity(oldest);
        if (oldest == reader.oldest_recent_state() || !ledger::past_from(reader.view())) {
            // On a busy ledger, `oldestBlock` is further back, but only this many are certain.
            out.key("deleteStrategy").object().key("type").text("window");
            out.key("retentionBlocks").quantity(ledger::history_blocks).end_object();
        }
        out.end_object();
    }
    for (const auto name : {"blocks", "tx", "receipts", "logs"}) {
        out.key(name).object().key("disabled").boolean(false);
        out.key("oldestBlock").quantity(reader.lowest_block()).end_object();
    }
    return out.end_object().take();
}

RpcResult get_raw_header(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto height = TRY(state_height(call, 0, reader));
    const auto header = reader.header(height);
    if (!header) return rpc_fail(rpc_code::server_error, "header not found");
    return json_data(chain::ethereum_header(*header));
}

RpcResult get_raw_block(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto block = TRY(named_block(service, call, reader));
    if (block == nullptr) return rpc_fail(rpc_code::server_error, "block not found");
    return json_data(encode_block(block->block));
}

RpcResult get_raw_receipts(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto block = TRY(named_block(service, call, reader));
    if (block == nullptr) return rpc_fail(rpc_code::server_error, "block not found");
    JsonOut out;
    out.array();
    for (const chain::Receipt& receipt : block->receipts) out.data(chain::encode_receipt(receipt));
    return out.end_array().take();
}

RpcResult get_logs(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto filter = TRY(call.params().log_filter(0));
    return find_logs(service, reader, filter);
}

}  // namespace holdfast::api::method
