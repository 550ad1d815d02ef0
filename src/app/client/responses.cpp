// The names are those that api/methods and api/wire write.
#include "app/client/responses.h"

#include <boost/json/serialize.hpp>

namespace holdfast::app {

void GenesisResponse::read(Fields& json) {
    json("hash", hash)("genesis", file).if_present("continuations", recoveries);
}

void RulesResponse::read(Fields& json) {
    json("rules", in_force.number)("known", known.number)("members", members);
    whole = json.whole();
}

std::optional<U256> fork_number(std::string_view name) {
    const auto* const found = std::ranges::find(chain::revision_names, name);
    if (found == chain::revision_names.end()) return std::nullopt;
    return U256(static_cast<uint64_t>(found - chain::revision_names.begin()));
}

void ParametersResponse::Values::read(Fields& json) {
    for (const auto& [name, value] : json.whole()) {
        std::string text = value.is_string() ? std::string(value.get_string()) : serialize(value);
        auto number = value.is_bool() ? U256(value.get_bool() ? 1U : 0U) : U256::parse(text);
        if (!number) number = fork_number(text);
        all.push_back({.name = name, .text = std::move(text), .number = number});
    }
}

void ParametersResponse::read(Fields& json) {
    json("block", next_block)("decisions", decisions)("first", first)("now", now)("later", later);
    json.if_present("foundingBlock", founding_block);
    whole = json.whole();
}

void MembersResponse::read(Fields& json) {
    json("epoch", epoch)("hash", hash)("members", members);
    whole = json.whole();
}

void MembersResponse::Entry::read(Fields& json) {
    json("id", member.id)("votingKey", member.voting_key)("transportKey", member.transport_key);
    json("operatorAccount", member.operator_account)("endpoint", member.endpoint);
    json("weight", member.weight)("roomGigabytes", capacity_gb);
    json("replacedBy", replaced_by).if_present("name", name);
    json.if_present("zone", zone).if_present("awayUntil", away_until);
}

const MembersResponse::Entry* MembersResponse::find(NodeId id) const {
    const auto found = std::ranges::find(members, id, [](auto& one) { return one.member.id; });
    return found == members.end() ? nullptr : &*found;
}

void LogResponse::read(Fields& json) {
    json("address", log.address)("topics", log.topics)("data", log.data);
    json.quantity("blockNumber", block)("blockHash", block_hash)("transactionHash", transaction);
    json.quantity("transactionIndex", transaction_index);
}

void ReceiptResponse::read(Fields& json) {
    uint64_t status = 0;
    json("transactionHash", transaction)("blockHash", block_hash).quantity("blockNumber", block);
    json.quantity("gasUsed", gas_used).quantity("status", status);
    json("contractAddress", created_contract)("logs", logs);
    if (status > 1) json.refuse("status", "0x0 or 0x1");
    has_succeeded = status == 1;
    whole = json.whole();
}

void BlockResponse::read(Fields& json) {
    json.quantity("number", number)("hash", hash)("parentHash", parent_hash);
    json.quantity("timestamp", time_s)
        .quantity("gasUsed", gas_used)
        .quantity("gasLimit", gas_limit);
}

}  // namespace holdfast::app
