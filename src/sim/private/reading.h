// A second, simple reading of the inbox: which posts of one private ledger count, and what they
// say. It knows all sealing keys, and shares no rule with src/private/group and
// src/private/sealing, only their ciphers.
#pragma once

#include "chain/genesis/genesis.h"
#include "private/sealing/group_key.h"
#include "sim/private/inbox.h"

namespace holdfast::sim {

/// The sealing key whose public half a member list has; null: no machine has it.
const sealing::SealingKey* sealing_key_of(const crypto::NodePublicKey& listed);
/// All that this node can ever have.
const std::vector<sealing::SealingKey>& sealing_keys_of(NodeId node);

class InboxReading {
  public:
    struct Payload {
        NodeId proposer;
        Bytes bytes;  ///< with the time of the shared ledger
        group::TxPosition place;
    };

    /// `genesis`: of the private ledger. Both outlive it.
    InboxReading(const chain::Genesis& genesis, InboxHistory& history);

    /// The members after a private block. A new key depends on them.
    void executed(Height height, const chain::MemberSet& members);
    /// Reads on, as far as members are known.
    void advance();

    [[nodiscard]] const std::vector<Payload>& payloads() const { return payloads_; }
    /// The number of payloads up to the end of this shared block; null: not known yet.
    [[nodiscard]] std::optional<Height> height_at(uint64_t shared_block) const;
    /// Null: not known yet.
    [[nodiscard]] const chain::MemberSet* members_after(Height height) const;
    /// Whether this node is a member now, and has received the key in force.
    [[nodiscard]] bool has_key(NodeId node) const;
    /// And it is no auditor.
    [[nodiscard]] bool may_post(NodeId node) const {
        return has_key(node) && key_->members.find(node)->weight > 0;
    }
    /// The block that made it a member; 0: genesis.
    [[nodiscard]] Height joined(NodeId node) const;
    [[nodiscard]] bool has_begun() const { return key_.has_value(); }

  private:
    struct Key {
        Hash32 post;
        sealing::GroupKey key;
        Height height;
        uint64_t time_s = 0;
        chain::MemberSet members;
    };
    void take_payload(const group::Post& post);
    void take_key(const group::Post& post);

    Hash32 genesis_;
    Address inbox_;
    InboxHistory& history_;
    std::map<Height, chain::MemberSet> changes_;  ///< after which block which members are in force
    Height executed_;
    size_t next_ = 0;  ///< in the history
    std::optional<Key> key_;
    std::vector<Payload> payloads_;
};

}  // namespace holdfast::sim
