// For tests: the keys of members, and the genesis of their private ledger.
#pragma once

#include <string>
#include <vector>

#include "chain/genesis/genesis.h"
#include "private/group/testing/shared_ledger_test.h"
#include "private/sealing/sealing_key.h"

namespace holdfast::group {

inline crypto::NodeKey voting_key_of(uint64_t id) {
    return crypto::NodeKey(filled_with<crypto::NodeSeed>(id + 100));
}
inline sealing::SealingKey sealing_key_of(uint64_t id) {
    return sealing::SealingKey(filled_with<crypto::NodeSeed>(id + 200));
}
inline chain::Member member_of(uint64_t id) {
    return {.id = NodeId(id),
            .voting_key = voting_key_of(id).public_key(),
            .transport_key = sealing_key_of(id).listed(),
            .operator_account = filled_with<Address>(id),
            .endpoint = fmt::format("127.0.0.1:{}", 9000 + id)};
}
inline chain::Genesis private_genesis(std::initializer_list<uint64_t> members,
                                      const SharedLedger& shared) {
    chain::Genesis genesis;
    genesis.chain_id = 77;
    genesis.rules = chain::final_rules;
    genesis.engine = chain::EngineKind::hosted;
    genesis.hosted = {.ledger = shared.blocks().front().hash, .inbox = filled_with<Address>(99)};
    for (const uint64_t id : members) genesis.members.members.push_back(member_of(id));
    return genesis;
}

/// What a private block did: here, each transaction is a short text.
struct Executed {
    NodeId proposer;
    uint64_t time_ms = 0;
    std::vector<std::string> transactions;
    bool operator==(const Executed&) const = default;
};

/// Executes a label such as "add 4", "remove 3" or "rekey 3". Others change nothing.
inline void change_members(chain::MemberSet& set, const std::string& label) {
    if (label.starts_with("add ")) {
        set.members.push_back(member_of(std::stoull(label.substr(4))));
        set.members.back().weight = label.ends_with("auditor") ? 0 : 1;
    }
    for (chain::Member& member : set.members)
        if (label == fmt::format("rekey {}", member.id))
            member.transport_key = sealing_key_of(member.id.value + 30).listed();
    if (label.starts_with("remove "))
        std::erase_if(set.members, [&](const chain::Member& member) {
            return member.id.value == std::stoull(label.substr(7));
        });
}

}  // namespace holdfast::group
