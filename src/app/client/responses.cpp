// The names are those that api/methods and api/wire write.
#include "app/client/responses.h"

namespace holdfast::app {

void MembersResponse::Entry::read(Fields& json) {
    json("id", member.id)("votingKey", member.voting_key)("transportKey", member.transport_key);
    json("operatorAccount", member.operator_account)("endpoint", member.endpoint);
    json("weight", member.weight)("roomGigabytes", capacity_gb);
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
