// Request and answer have the form that proposers use with a node. [execution-apis engine]
#include "imported/explore/build_method.h"

#include "api/wire/json.h"
#include "api/wire/params_scalar.h"
#include "imported/explore/block_builder.h"
#include "imported/explore/withdrawals.h"
#include "ledger/simulate/ethereum_rules.h"

namespace holdfast::imported {
namespace {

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

}  // namespace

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

}  // namespace holdfast::imported
