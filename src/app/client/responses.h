// The responses of a node that several commands read. A field is optional if the public status, an
// observer or an older release leaves it out. Its absence then means "unknown", and not "no".
#pragma once

#include <boost/json/parse.hpp>

#include "chain/members/member.h"
#include "chain/receipt.h"
#include "chain/rule_set.h"
#include "rpc_client/decode.h"

namespace holdfast::app {

using rpc_client::decode;
using rpc_client::Fields;
using rpc_client::NumberForm;

/// The same as `decode`, for the text of a file.
template <class T>
Result<T> decode_text(std::string_view text, std::string_view subject, Errc code) {
    boost::system::error_code error;
    const boost::json::value tree = boost::json::parse(text, error);
    if (error) return fail(code, std::string(subject) + " is not JSON, or is cut off");
    return decode<T>(tree, subject, code);
}

/// holdfast_genesis.
struct GenesisResponse {
    Hash32 hash;
    boost::json::value file;  ///< for chain::parse_genesis
    Bytes recoveries;         ///< encoded; empty if the ledger has had none
    void read(Fields& json);
};

/// holdfast_rules. The first release does not have this method.
struct RulesResponse {
    struct Node {
        NodeId id;
        std::optional<uint64_t> known;  ///< null: that node has not reported its newest rules
        void read(Fields& json) { json("id", id)("known", known); }
    };
    chain::RuleSet in_force;
    chain::RuleSet known;  ///< the newest that the responding node knows
    std::vector<Node> members;
    boost::json::object whole;  ///< only to be printed
    void read(Fields& json);
};

/// The value of the parameter `evm` for a fork's name. Null: there is no such fork.
std::optional<U256> fork_number(std::string_view name);

/// holdfast_parameters.
struct ParametersResponse {
    /// In the node's order. A newer node may have parameters that this program does not know.
    struct Values {
        struct Value {
            std::string name, text;
            std::optional<U256> number;  ///< a flag is 0 or 1; null: the text is no number
        };
        std::vector<Value> all;
        void read(Fields& json);
    };
    struct Later {
        Height from;
        Values changes;
        void read(Fields& json) { json("fromBlock", from)("parameters", changes); }
    };
    Height next_block;  ///< `now` applies to it
    uint64_t decisions = 0;
    uint64_t founding_block = 0;
    Values first, now;
    std::vector<Later> later;
    boost::json::object whole;  ///< only to be printed
    void read(Fields& json);
};

/// holdfast_members.
struct MembersResponse {
    struct Entry {
        chain::Member member;
        std::string name, zone;
        std::optional<Address> replaced_by;  ///< its present operator, if the set names another
        uint64_t away_until = 0;             ///< in seconds; 0: the member has announced no absence
        std::optional<uint64_t> capacity_gb;
        void read(Fields& json);
    };
    uint64_t epoch = 0;
    Hash32 hash;
    std::vector<Entry> members;
    boost::json::object whole;  ///< only to be printed
    void read(Fields& json);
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
