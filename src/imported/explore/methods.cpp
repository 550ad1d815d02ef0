// Returns the same fields as geth for the same blocks.
#include "imported/explore/methods.h"

#include <boost/json/fwd.hpp>

#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "api/wire/json.h"
#include "api/wire/params_scalar.h"
#include "crypto/hash.h"
#include "ethereum/block.h"
#include "imported/explore/block_builder.h"
#include "ledger/simulate/ethereum_rules.h"

namespace holdfast::imported {
namespace {

// Withdrawals as JSON, in blocks and in requests to build one. [EIP-4895]

// The names are those of the execution APIs.

/// With its name, as a field of a block.
void write_withdrawals(api::JsonOut& out, const std::vector<ethereum::Withdrawal>& withdrawals) {
    out.key("withdrawals").array();
    for (const ethereum::Withdrawal& it : withdrawals) {
        out.object().key("index").quantity(it.index);
        out.key("validatorIndex").quantity(it.validator);
        out.key("address").data(it.address);
        out.key("amount").quantity(it.gwei).end_object();
    }
    out.end_array();
}

/// The problem, as text; empty if there is none.
std::string read_withdrawals(const boost::json::value& value,
                             std::vector<ethereum::Withdrawal>& into) {
    namespace scalar = api::scalar;
    if (!value.is_array()) return "withdrawals: expected an array";
    if (value.get_array().size() > ethereum::withdrawals_max)
        return fmt::format("withdrawals: more than {}", ethereum::withdrawals_max);
    for (const boost::json::value& item : value.get_array()) {
        if (!item.is_object()) return "withdrawals: expected objects";
        ethereum::Withdrawal& it = into.emplace_back();
        std::string problem;
        const auto read = [&](std::string_view name, auto reader, auto& target) {
            if (problem.empty() && scalar::field(item.get_object(), name) == nullptr)
                problem = fmt::format("{} is missing", name);
            if (problem.empty())
                problem = scalar::read_field(item.get_object(), name, reader, target);
        };
        read("index", &scalar::quantity, it.index);
        read("validatorIndex", &scalar::quantity, it.validator);
        read("address", &scalar::fixed<Address>, it.address);
        read("amount", &scalar::quantity, it.gwei);
        if (!problem.empty()) return "withdrawals: " + problem;
    }
    return {};
}

// The newest block shows which rules are in force.

using api::JsonOut;
using chain::Revision;

void write_fork(JsonOut& out, const ethereum::Forks& forks, const ledger::LedgerView& reader,
                const chain::Header& at) {
    const ethereum::Fork fork = forks.at(at);
    const uint64_t genesis_time = reader.header(Height{}).value_or(chain::Header{}).timestamp;
    out.object().key("activationTime").number(fork.revision > Revision::paris ? fork.since : 0);
    if (fork.revision >= Revision::cancun) {
        out.key("blobSchedule").object().key("target").number(fork.blobs.target);
        out.key("max").number(fork.blobs.max);
        out.key("baseFeeUpdateFraction").number(fork.blobs.fee_fraction).end_object();
    }
    out.key("chainId").quantity(forks.chain_id);
    out.key("forkId").data(forks.id(reader.genesis(), genesis_time, at));
    out.key("precompiles").object();
    api::write_precompiles(out, fork.revision);
    out.end_object().key("systemContracts").object();
    for (const ledger::SystemContract& contract : ledger::system_contracts())
        if (fork.revision >= contract.since) out.key(contract.name).data(contract.address);
    if (fork.revision >= Revision::prague)
        out.key("DEPOSIT_CONTRACT_ADDRESS").data(forks.deposit_contract);
    out.end_object().end_object();
}

/// The rules of an imported chain: those in force, the next ones, and the last known. [EIP-7910]
api::RpcResult get_config(api::Service& /*service*/, const api::Call& /*call*/,
                          const ledger::LedgerView& reader) {
    const ethereum::Forks forks = ledger::forks_in(reader.view()).value_or(ethereum::Forks{});
    const chain::Header head = reader.header(reader.head()).value_or(chain::Header{});
    std::vector<uint64_t> to_come;
    for (const ethereum::Fork& fork : forks.by_time)
        if (fork.since > head.timestamp) to_come.push_back(fork.since);
    JsonOut out;
    write_fork(out.object().key("current"), forks, reader, head);
    const auto write_later = [&](std::string_view name, uint64_t since) {
        chain::Header then = head;
        then.timestamp = since;
        write_fork(out.key(name), forks, reader, then);
    };
    if (to_come.empty()) return out.key("next").null().key("last").null().end_object().take();
    write_later("next", to_come.front());
    write_later("last", to_come.back());
    return out.end_object().take();
}

// Request and answer have the form that proposers use with a node. [execution-apis engine]

namespace json = boost::json;
namespace scalar = api::scalar;
using api::JsonOut;

constexpr size_t extra_bytes_max = 32;

std::string read_attributes(const json::object& object, PayloadAttributes& into) {
    std::string problem = scalar::check_names(object,
                                              {"timestamp", "prevRandao", "suggestedFeeRecipient",
                                               "withdrawals", "parentBeaconBlockRoot"},
                                              scalar::UnknownFields::refused);
    for (const std::string_view name : {"timestamp", "prevRandao", "suggestedFeeRecipient"})
        if (problem.empty() && scalar::field(object, name) == nullptr)
            problem = fmt::format("{} is missing", name);
    const auto read = scalar::field_reader(object, problem);
    read("timestamp", &scalar::quantity, into.timestamp);
    read("prevRandao", &scalar::fixed<Hash32>, into.prev_randao);
    read("suggestedFeeRecipient", &scalar::fixed<Address>, into.fee_recipient);
    read("parentBeaconBlockRoot", &scalar::fixed<Hash32>, into.parent_beacon_block_root);
    if (const json::value* list = scalar::field(object, "withdrawals");
        problem.empty() && list != nullptr)
        problem = read_withdrawals(*list, into.withdrawals.emplace());
    return problem;
}

/// Without any, pending transactions could be used, but there are none here.
std::string read_transactions(const json::value* value, std::vector<Bytes>& into) {
    if (value == nullptr) return {};
    if (!value->is_array()) return "expected an array of signed transactions";
    for (const json::value& item : value->get_array()) {
        auto raw = scalar::data(item);
        if (!raw) return raw.error();
        into.push_back(std::move(*raw));
    }
    return {};
}

std::expected<PayloadAttributes, api::RpcError> read_payload_attributes(const api::Params& params) {
    PayloadAttributes parsed;
    parsed.parent = TRY(params.hash(0));
    const json::value* attributes = params.at(1);
    if (attributes == nullptr || !attributes->is_object())
        return api::bad_param(1, "expected an object of payload attributes");
    if (const auto problem = read_attributes(attributes->get_object(), parsed); !problem.empty())
        return api::bad_param(1, problem);
    if (const auto problem = read_transactions(params.at(2), parsed.transactions); !problem.empty())
        return api::bad_param(2, problem);
    if (params.absent(3)) return parsed;
    parsed.extra_data = TRY(params.data(3, extra_bytes_max));
    return parsed;
}

void write_payload(JsonOut& out, const ethereum::Block& block) {
    const chain::Header& header = block.header;
    out.key("executionPayload").object();
    out.key("parentHash").data(header.parent_hash).key("feeRecipient").data(header.beneficiary);
    out.key("stateRoot").data(header.state_root).key("receiptsRoot").data(header.receipts_root);
    out.key("logsBloom").data(header.logs_bloom).key("prevRandao").data(header.prev_randao);
    out.key("blockNumber").quantity(header.number).key("gasLimit").quantity(header.gas_limit);
    out.key("gasUsed").quantity(header.gas_used).key("timestamp").quantity(header.timestamp);
    out.key("extraData").data(header.extra_data);
    out.key("baseFeePerGas").quantity(header.base_fee_per_gas).key("blockHash").data(block.hash);
    out.key("transactions").array();
    for (const Bytes& raw : block.transactions) out.data(raw);
    out.end_array();
    if (block.rest.withdrawals) write_withdrawals(out, *block.rest.withdrawals);
    if (block.rest.header_fields >= ethereum::header_fields(chain::Revision::cancun)) {
        out.key("blobGasUsed").quantity(header.blob_gas_used);
        out.key("excessBlobGas").quantity(header.excess_blob_gas);
    }
    out.end_object();
}

/// testing_buildBlockV1: builds the block with these transactions. [execution-apis]
api::RpcResult build_next_block(api::Service& /*service*/, const api::Call& call,
                                const ledger::LedgerView& reader) {
    auto parsed = TRY(read_payload_attributes(call.params()));
    const ethereum::Forks forks = ledger::forks_in(reader.view()).value_or(ethereum::Forks{});
    const auto built = build_block(reader, forks, std::move(parsed));
    if (!built) return api::rpc_fail(built.error());
    JsonOut out;
    out.object();
    write_payload(out, built->block);
    out.key("blockValue").quantity(built->value);
    // Transactions have the same form as in blocks, without their blobs.
    out.key("blobsBundle").object();
    for (const std::string_view name : {"commitments", "proofs", "blobs"})
        out.key(name).array().end_array();
    out.end_object().key("executionRequests").array();
    for (const Bytes& request : built->requests) out.data(request);
    out.end_array().key("shouldOverrideBuilder").boolean(false);
    return out.end_object().take();
}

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

RpcResult get_header(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(named_block(service, call, reader));
    if (!found) return std::string(null_json);
    JsonOut out;
    api::write_header_fields(out.object(), found->header(), found->executed->block.hash,
                             api::Logs::whole, found->rest.header_fields);
    return out.end_object().take();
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

/// The methods whose first parameter names a block.
constexpr auto block_methods = std::to_array<std::pair<std::string_view, api::ReadMethod>>(
    {{"debug_getRawBlock", &get_raw_block},
     {"debug_getRawHeader", &get_raw_header},
     {"debug_getRawReceipts", &get_raw_receipts},
     {"eth_getBlockByHash", &get_block},
     {"eth_getBlockByNumber", &get_block},
     {"eth_getBlockReceipts", &get_block_receipts},
     {"eth_getHeaderByHash", &get_header},
     {"eth_getHeaderByNumber", &get_header},
     {"eth_getUncleByBlockHashAndIndex", &get_uncle},
     {"eth_getUncleByBlockNumberAndIndex", &get_uncle},
     {"eth_getUncleCountByBlockHash", &get_uncle_count},
     {"eth_getUncleCountByBlockNumber", &get_uncle_count}});

/// This file's method for a block of the history, and the usual one for the ledger's own.
template <size_t index>
RpcResult by_age_of_block(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto& [name, for_history] = block_methods[index];
    const auto block = call.params().required_block(0);
    const auto height = block ? block->resolve(reader) : std::nullopt;
    if (const ledger::History* old = height ? reader.history_at(*height) : nullptr)
        return for_history(service, call, old->reader);
    return api::read_method(*api::find_method(name))(service, call, reader);
}

void replace_method(api::OwnMethods& own, std::string_view name, api::ReadMethod run) {
    api::Method method = *api::find_method(name);
    method.run = run;
    own.by_name.emplace(name, std::move(method));
}

}  // namespace

api::OwnMethods history_methods() {
    api::OwnMethods own;
    [&own]<size_t... index>(std::index_sequence<index...>) {
        (replace_method(own, block_methods[index].first, &by_age_of_block<index>), ...);
    }(std::make_index_sequence<block_methods.size()>());
    return own;
}

api::OwnMethods explorer_methods() {
    api::OwnMethods own;
    for (const auto& [name, run] : block_methods) replace_method(own, name, run);
    replace_method(own, "eth_config", &get_config);
    replace_method(own, "eth_getTransactionReceipt", &get_receipt);
    constexpr std::string_view build = "testing_buildBlockV1";
    own.by_name.emplace(build,
                        api::Method{.name = build, .params_max = 4, .run = &build_next_block});
    return own;
}

}  // namespace holdfast::imported
