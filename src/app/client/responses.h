// The responses of a node that several commands read. A field is optional if the public status, an
// observer or an older release leaves it out. Its absence then means "unknown", and not "no".
#pragma once

#include "chain/members/member.h"
#include "chain/receipt.h"
#include "rpc_client/decode.h"

namespace holdfast::app {

using rpc_client::decode;
using rpc_client::Fields;
using rpc_client::NumberForm;

/// holdfast_members.
struct MembersResponse {
    struct Entry {
        chain::Member member;
        std::string zone;
        uint64_t away_until = 0;  ///< in seconds; 0: the member has announced no absence
        std::optional<uint64_t> capacity_gb;
        void read(Fields& json);
    };
    uint64_t epoch = 0;
    Hash32 hash;
    std::vector<Entry> members;
    void read(Fields& json) { json("epoch", epoch)("hash", hash)("members", members); }
    /// Null if the id is not a member's.
    [[nodiscard]] const Entry* find(NodeId id) const;
};

/// One log of eth_getLogs or of a receipt.
struct LogResponse {
    chain::Log log;
    Height block;
    Hash32 block_hash, transaction;
    uint64_t transaction_index = 0;
    void read(Fields& json);
};

/// eth_getTransactionReceipt.
struct ReceiptResponse {
    Hash32 transaction, block_hash;
    Height block;
    uint64_t gas_used = 0;
    bool has_succeeded = false;
    std::optional<Address> created_contract;
    std::vector<LogResponse> logs;
    boost::json::object whole;  ///< only to be printed
    void read(Fields& json);
};

/// The header in eth_getBlockByNumber and eth_getBlockByHash.
struct BlockResponse {
    Height number;
    Hash32 hash, parent_hash;
    uint64_t time_s = 0, gas_used = 0, gas_limit = 0;
    void read(Fields& json);
};

}  // namespace holdfast::app
