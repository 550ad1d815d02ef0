// Each kind of proof has its own fields. All have the fields of the block and its signatures or
// work.
#include "app/commands/client/proven_json.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

json::object fields_of(const chain::ProvenAccount& proven) {
    json::object object{{"kind", "account"},
                        {"address", to_hex0x(proven.address.view())},
                        {"exists", proven.account.has_value()}};
    const chain::Account account = proven.account.value_or(chain::new_account());
    object["balance"] = account.balance.to_decimal();
    object["nonce"] = account.nonce;
    object["codeHash"] = to_hex0x(account.code_hash.view());
    object["storageRoot"] = to_hex0x(account.storage_root.view());
    return object;
}

json::object fields_of(const chain::ProvenSlot& proven) {
    return {{"kind", "slot"},
            {"address", to_hex0x(proven.address.view())},
            {"slot", to_hex0x(proven.slot.view())},
            {"value", to_hex0x(proven.value.to_big_endian())}};
}

json::object fields_of(const chain::ProvenReceipt& proven) {
    const chain::Transaction& transaction = proven.transaction.transaction;
    json::array logs;
    for (const chain::Log& log : proven.receipt.logs) {
        json::array topics;
        for (const Hash32& topic : log.topics) topics.emplace_back(to_hex0x(topic.view()));
        logs.push_back(json::object{{"address", to_hex0x(log.address.view())},
                                    {"topics", std::move(topics)},
                                    {"data", to_hex0x(log.data)}});
    }
    json::value to;
    if (transaction.to) to = to_hex0x(transaction.to->view());
    return {{"kind", "receipt"},
            {"transaction", to_hex0x(proven.transaction.hash.view())},
            {"succeeded", proven.receipt.success},
            {"index", proven.index},
            {"from", to_hex0x(proven.transaction.sender.view())},
            {"to", std::move(to)},
            {"value", transaction.value.to_decimal()},
            {"nonce", transaction.nonce},
            {"cumulativeGasUsed", proven.receipt.cumulative_gas_used},
            {"logs", std::move(logs)}};
}

}  // namespace

json::object values_of(const chain::Proven& proven) {
    json::object object = std::visit([](const auto& one) { return fields_of(one); }, proven.value);
    object["blockNumber"] = proven.height.value;
    object["blockHash"] = to_hex0x(proven.block_hash.view());
    object["timeMs"] = proven.time_ms;
    object["engine"] = chain::to_string(proven.engine);
    if (proven.work) {
        object["blocksOnTop"] = proven.work->blocks;
        object["hashes"] = proven.work->hashes.to_decimal();
        return object;
    }
    object["signers"] = proven.signers;
    object["members"] = proven.members.members.size();
    object["signedWeight"] = proven.signed_weight;
    object["weight"] = proven.members.total_weight();
    object["membersEpoch"] = proven.members.epoch;
    object["membersChanges"] = proven.changes;
    json::array& recoveries = object["recoveries"].emplace_array();
    for (const chain::Recovery& one : proven.recoveries) {
        json::array lost;
        for (const chain::Member& member : one.lost) lost.emplace_back(member.id.value);
        recoveries.push_back(json::object{{"height", one.height.value}, {"lost", lost}});
    }
    return object;
}

}  // namespace holdfast::app
