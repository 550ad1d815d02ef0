// Returns the same fields as geth for the same blocks.
#include "imported/explore/methods.h"

#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "crypto/hash.h"
#include "ethereum/block.h"
#include "ethereum/receipts.h"
#include "imported/explore/build_method.h"
#include "imported/explore/fork_config.h"
#include "imported/explore/withdrawals.h"
#include "ledger/simulate/ethereum_rules.h"

namespace holdfast::imported {
namespace {

using api::Call;
using api::JsonOut;
using api::RpcResult;
using api::Service;

constexpr std::string_view null_json = "null";

/// A block with the parts that ours lack.
struct ImportedBlock {
    api::BlockPtr executed;
    ethereum::BlockExtras rest;

    [[nodiscard]] const chain::Header& header() const { return executed->block.header; }
    [[nodiscard]] ethereum::Block block() const {
        ethereum::Block block{
            .header = header(), .hash = executed->block.hash, .transactions = {}, .rest = rest};
        for (const auto& transaction : executed->block.transactions)
            block.transactions.push_back(transaction->raw);
        return block;
    }
};

std::optional<ImportedBlock> load(Service& service, const ledger::LedgerView& reader,
                                  Height height) {
    auto executed = service.blocks().load(reader, height);
    const auto stored_rest = reader.checkpoint(height);
    auto rest = stored_rest ? ethereum::decode_rest(*stored_rest) : std::nullopt;
    if (executed == nullptr || !rest) return std::nullopt;
    return ImportedBlock{.executed = std::move(executed), .rest = std::move(*rest)};
}

/// Null: there is no such block, which is a valid answer.
std::expected<std::optional<ImportedBlock>, api::RpcError> named_block(
    Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto block = TRY(call.params().required_block(0));
    const auto height = block.resolve(reader);
    return height ? load(service, reader, *height) : std::nullopt;
}

std::unexpected<api::RpcError> not_found() {
    return api::rpc_fail(api::rpc_code::server_error, "block not found");
}

// -------------------------------------------------------------------------------------- blocks

RpcResult get_block(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto whole = TRY(call.params().boolean(1, false));
    const auto found = TRY(named_block(service, call, reader));
    if (!found) return std::string(null_json);
    const ImportedBlock& shown = *found;
    const chain::Block& block = shown.executed->block;
    JsonOut out;
    out.object();
    api::write_header_fields(out, block.header, block.hash, api::Logs::whole,
                             shown.rest.header_fields);
    out.key("size").quantity(ethereum::encode_block(shown.block()).size());
    out.key("uncles").array();
    for (const Bytes& ommer : shown.rest.ommers) out.data(crypto::keccak256(ommer));
    out.end_array();
    if (shown.rest.withdrawals) write_withdrawals(out, *shown.rest.withdrawals);
    out.key("transactions").array();
    for (size_t i = 0; i < block.transactions.size(); ++i) {
        if (whole)
            api::write_transaction(out, *block.transactions[i], &block, i);
        else
            out.data(block.transactions[i]->hash);
    }
    return out.end_array().end_object().take();
}

RpcResult get_uncle_count(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(named_block(service, call, reader));
    if (!found) return std::string(null_json);
    return api::json_quantity(found->rest.ommers.size());
}

RpcResult get_uncle(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(named_block(service, call, reader));
    const auto index = TRY(call.params().quantity(1));
    if (!found || index >= found->rest.ommers.size()) return std::string(null_json);
    const Bytes& bytes = found->rest.ommers[index];
    const auto ommer = ethereum::decode_header(bytes);
    if (!ommer) return std::string(null_json);
    const ethereum::Block alone{
        .header = ommer->header,
        .hash = {},
        .transactions = {},
        .rest = {.header_fields = ommer->fields, .withdrawals = std::nullopt}};
    JsonOut out;
    out.object();
    api::write_header_fields(out, ommer->header, crypto::keccak256(bytes), api::Logs::whole,
                             ommer->fields);
    out.key("size").quantity(ethereum::encode_block(alone).size());
    return out.key("uncles").array().end_array().end_object().take();
}

RpcResult get_raw_header(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(named_block(service, call, reader));
    if (!found) return not_found();
    return api::json_data(ethereum::encode_header(found->header(), found->rest.header_fields));
}

RpcResult get_raw_block(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(named_block(service, call, reader));
    if (!found) return not_found();
    return api::json_data(ethereum::encode_block(found->block()));
}

// ------------------------------------------------------------------------------------ receipts

api::ReceiptExtras rest_of(const ImportedBlock& shown, const ethereum::Forks& forks, size_t index) {
    api::ReceiptExtras rest;
    if (index < shown.rest.roots.size()) rest.root = shown.rest.roots[index];
    rest.blob_gas_price =
        ethereum::blob_base_fee(shown.header().excess_blob_gas, forks.at(shown.header()).blobs);
    return rest;
}

RpcResult get_raw_receipts(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(named_block(service, call, reader));
    if (!found) return not_found();
    const auto& receipts = found->executed->receipts;
    const auto& roots = found->rest.roots;
    JsonOut out;
    out.array();
    for (size_t i = 0; i < receipts.size(); ++i)
        out.data(ethereum::encode_receipt(receipts[i], i < roots.size() ? &roots[i] : nullptr));
    return out.end_array().take();
}

RpcResult get_block_receipts(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(named_block(service, call, reader));
    if (!found) return std::string(null_json);
    const ethereum::Forks forks = ledger::forks_in(reader.view()).value_or(ethereum::Forks{});
    const ledger::Executed& executed = *found->executed;
    JsonOut out;
    out.array();
    for (size_t i = 0, logs = 0; i < executed.receipts.size(); ++i) {
        api::write_receipt(out, executed, i, logs, api::Logs::whole, rest_of(*found, forks, i));
        logs += executed.receipts[i].logs.size();
    }
    return out.end_array().take();
}

RpcResult get_receipt(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto hash = TRY(call.params().hash(0));
    const auto place = reader.place_of(hash);
    const auto shown = place ? load(service, reader, place->height) : std::nullopt;
    if (!shown) return std::string(null_json);
    const ethereum::Forks forks = ledger::forks_in(reader.view()).value_or(ethereum::Forks{});
    JsonOut out;
    api::write_receipt(out, *shown->executed, place->index,
                       api::logs_before(*shown->executed, place->index), api::Logs::whole,
                       rest_of(*shown, forks, place->index));
    return out.take();
}

}  // namespace

api::OwnMethods explorer_methods() {
    api::OwnMethods own;
    for (const auto& [name, run] :
         std::initializer_list<std::pair<std::string_view, api::ReadMethod>>{
             {"debug_getRawBlock", &get_raw_block},
             {"debug_getRawHeader", &get_raw_header},
             {"debug_getRawReceipts", &get_raw_receipts},
             {"eth_config", &get_config},
             {"eth_getBlockByHash", &get_block},
             {"eth_getBlockByNumber", &get_block},
             {"eth_getBlockReceipts", &get_block_receipts},
             {"eth_getTransactionReceipt", &get_receipt},
             {"eth_getUncleByBlockHashAndIndex", &get_uncle},
             {"eth_getUncleByBlockNumberAndIndex", &get_uncle},
             {"eth_getUncleCountByBlockHash", &get_uncle_count},
             {"eth_getUncleCountByBlockNumber", &get_uncle_count}}) {
        api::Method method = *api::find_method(name);
        method.run = run;
        own.by_name.emplace(name, std::move(method));
    }
    constexpr std::string_view build = "testing_buildBlockV1";
    own.by_name.emplace(build,
                        api::Method{.name = build, .params_max = 4, .run = &build_next_block});
    return own;
}

}  // namespace holdfast::imported
