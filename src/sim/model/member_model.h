// A second implementation of docs/concepts/stakes.md, for the members of Byzantine agreement. It
// uses only the transactions of the chain, and shares no rule with ledger/.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "chain/genesis/genesis.h"
#include "chain/members/statement.h"

namespace holdfast::sim {

/// A payment that the staking contract makes by itself. Without `to`, the money is burnt.
struct StakePayout {
    std::optional<Address> to;
    U256 amount;
    bool operator==(const StakePayout&) const = default;
};

class MemberModel {
  public:
    /// A transaction's call of a native contract, with enough gas.
    struct Call {
        Height height;  ///< of the block that it is in
        uint64_t time_s = 0;
        uint64_t rules = 1;  ///< by which that block is executed
        Address from;
        Address to;
        U256 value;
        ByteView data;
    };
    struct Effect {
        bool success = false;
        std::vector<StakePayout> paid;
        bool operator==(const Effect&) const = default;
    };
    using Weights = std::map<NodeId, uint64_t>;

    explicit MemberModel(const chain::Genesis& genesis);
    virtual ~MemberModel() = default;
    MemberModel(const MemberModel&) = delete;
    MemberModel& operator=(const MemberModel&) = delete;

    Effect call(const Call& call);
    struct BlockEnd {
        Height height;
        uint64_t time_s = 0;
        uint64_t rules = 1;
        chain::Origin origin, parent;
    };
    /// Ends the block. Returns what it issued to the stake of its proposer.
    virtual U256 close(const BlockEnd& block) = 0;
    /// The balance that the staking contract must have.
    [[nodiscard]] virtual U256 held() const { return {}; }
    /// In force for the next block.
    [[nodiscard]] const Weights& weights() const { return weights_; }
    /// The number of proven offences of each member.
    [[nodiscard]] const std::map<NodeId, uint64_t>& offences() const { return offences_; }
    /// A member that lost its seat because it was silent.
    struct Absence {
        NodeId id;
        Height since;   ///< the first block that counted against it
        Height judged;  ///< the end of an epoch
    };
    [[nodiscard]] const std::vector<Absence>& absences() const { return absences_; }
    /// Members whose nodes have signed a recent block, in the order in which the ledger got it.
    [[nodiscard]] const std::vector<NodeId>& arrivals() const { return arrivals_; }
    [[nodiscard]] bool was_proven(const chain::Evidence& evidence) const;
    [[nodiscard]] bool is_too_old(const chain::Evidence& evidence, Height height) const;

  protected:
    [[nodiscard]] uint64_t epoch_of(Height height) const;
    /// The members stay as they were in this epoch, and so do their keys.
    void keep_keys(uint64_t epoch);
    void set_weights(Weights weights);
    [[nodiscard]] const chain::Genesis& genesis() const { return genesis_; }
    void add_absence(const Absence& absence) { absences_.push_back(absence); }
    void add_arrival(NodeId id) { arrivals_.push_back(id); }

  private:
    virtual Effect call_members(const Call& call) = 0;
    /// Whether this account alone decides about the member, and there is room for its decision.
    [[nodiscard]] virtual bool may_change(NodeId id, const Address& who) const = 0;
    /// The member has new keys from the next epoch on.
    virtual void on_new_keys(NodeId /*id*/, const Call& /*call*/) {}
    /// Whether this account may report things about the member that need no approval.
    [[nodiscard]] virtual bool may_act_for(NodeId id, const Address& who) const {
        return may_change(id, who);
    }
    virtual Effect punish(NodeId offender, uint64_t offence_epoch, const Call& call) = 0;
    Effect accuse(const Call& call);
    /// Whether the signatures that start after so many words of the call are those of a quorum,
    /// without `but`.
    [[nodiscard]] bool is_quorum(ByteView signed_bytes, const Call& call, size_t words,
                                 NodeId but = {}) const;
    /// A quorum's report that a member is silent, or back.
    Effect apply_report(const Call& call);
    /// A quorum's statement that blocks were cut into pieces.
    Effect seal(const Call& call);
    /// Lists the members that keep pieces; false if that changes nothing.
    bool place(const Call& call);
    Effect set_capacity(const Call& call);
    Effect change_keys(const Call& call);
    [[nodiscard]] crypto::NodePublicKey key_in(NodeId id, uint64_t epoch) const;
    [[nodiscard]] bool proves(const chain::Evidence& evidence) const;

    const chain::Genesis& genesis_;
    Hash32 genesis_hash_;
    Weights weights_;
    std::set<NodeId> ever_members_;
    std::set<std::tuple<NodeId, uint64_t, uint64_t>> proven_;  ///< in an epoch, in a view
    std::map<NodeId, uint64_t> offences_;
    std::vector<Absence> absences_;
    std::vector<NodeId> arrivals_;
    struct FaultHistory {
        uint64_t reports = 0;
        bool is_silent = false;
        uint64_t since_s = 0;
    };
    std::map<NodeId, FaultHistory> fault_histories_;
    uint64_t ranges_ = 0, sealed_upto_ = 0;
    std::map<NodeId, uint64_t> capacities_, keepers_;  ///< by their weights as keepers
    /// All keys after the first one, by the epoch from which each counts.
    std::map<NodeId, std::map<uint64_t, crypto::NodePublicKey>> keys_;
};

/// For the policy of genesis.
std::unique_ptr<MemberModel> make_member_model(const chain::Genesis& genesis);
std::unique_ptr<MemberModel> make_vote_model(const chain::Genesis& genesis);
std::unique_ptr<MemberModel> make_stake_model(const chain::Genesis& genesis);

/// Calldata: whether it calls this function, and a word behind the selector, zero beyond the end.
bool is_call_of(ByteView data, std::string_view signature);
U256 word_at(ByteView data, size_t index);

}  // namespace holdfast::sim
