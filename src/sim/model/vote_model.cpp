// The model of members by authority: approvals, decisions, and the end of an epoch.
#include <algorithm>

#include "ledger/contracts/contract.h"
#include "sim/model/member_model.h"

namespace holdfast::sim {
namespace {

constexpr size_t open_approvals_max = 8, pending_max = 64;
/// From these rules on, a new member must arrive before it counts, with a recent block.
constexpr uint64_t arrival_rules = 4, arrival_age_max = 256;

class VoteModel final : public MemberModel {
  public:
    explicit VoteModel(const chain::Genesis& genesis) : MemberModel(genesis) {
        for (const chain::Member& member : genesis.members.members) {
            now_[member.id] = {member.operator_account, member.weight};
            used_.insert(member.id);
        }
    }
    U256 close(const BlockEnd& block) override;

  private:
    struct Member {
        Address operator_account;
        uint64_t weight = 0;
        bool operator==(const Member&) const = default;
    };
    using Members = std::map<NodeId, Member>;
    struct Change {
        bool joins = false;
        NodeId id;
        Member member;
    };
    struct Proposal {
        Change change;
        std::map<Address, Height> approvals;
    };

    Effect call_members(const Call& call) override;
    Effect punish(NodeId offender, uint64_t offence_epoch, const Call& call) override;
    [[nodiscard]] bool may_act_for(NodeId id, const Address& who) const override {
        const auto at = now_.find(id);
        return at != now_.end() && at->second.operator_account == who;
    }
    [[nodiscard]] bool may_change(NodeId id, const Address& who) const override {
        return may_act_for(id, who) && decided_.size() < pending_max;
    }
    /// An expected member arrives.
    Effect arrive(const Call& call);
    /// The members after all decisions so far. `left` gets removals that wait for another member.
    [[nodiscard]] Members with_decisions(std::vector<Change>* left = nullptr) const;
    [[nodiscard]] std::set<Address> operators() const;
    void forget_stale(Height height);

    Members now_;
    std::set<NodeId> used_;
    std::map<Bytes, Proposal> proposals_;  ///< by their calldata
    std::vector<Change> decided_;
    std::map<NodeId, Member> expected_;  ///< approved, but not arrived yet
};

std::set<Address> VoteModel::operators() const {
    std::set<Address> all;
    for (const auto& [id, member] : now_) all.insert(member.operator_account);
    return all;
}

VoteModel::Members VoteModel::with_decisions(std::vector<Change>* left) const {
    Members next = now_;
    for (const Change& change : decided_) {
        if (change.joins)
            next.try_emplace(change.id, change.member);
        else if (next.size() > 1)
            next.erase(change.id);
        else if (next.contains(change.id) && left != nullptr)
            left->push_back(change);
    }
    return next;
}

void VoteModel::forget_stale(Height height) {
    const uint64_t age_max = genesis().parameters.approval_blocks_max;
    const std::set<Address> who = operators();
    for (auto& [data, proposal] : proposals_)
        std::erase_if(proposal.approvals, [&](const auto& approval) {
            return height.value - approval.second.value > age_max || !who.contains(approval.first);
        });
    std::erase_if(proposals_, [](const auto& it) { return it.second.approvals.empty(); });
}

VoteModel::Effect VoteModel::arrive(const Call& call) {
    const NodeId id(word_at(call.data, 0).low64());
    const uint64_t height = word_at(call.data, 1).low64();
    const auto comes = expected_.find(id);
    if (comes == expected_.end() || height >= call.height.value ||
        call.height.value - height > arrival_age_max || decided_.size() >= pending_max)
        return {};
    decided_.push_back({.joins = true, .id = id, .member = comes->second});
    expected_.erase(comes);
    add_arrival(id);
    return {.success = true, .paid = {}};
}

VoteModel::Effect VoteModel::call_members(const Call& call) {
    if (is_call_of(call.data, "arrive(uint64,uint64,bytes)")) return arrive(call);
    const bool joins =
        is_call_of(call.data, "addMember(uint64,bytes32,bytes32,address,string,uint64)");
    if (!joins && !is_call_of(call.data, "removeMember(uint64)")) return {};
    const Change change{.joins = joins, .id = NodeId(word_at(call.data, 0).low64()), .member = {}};
    const Members next = with_decisions();
    const bool possible =
        joins ? !used_.contains(change.id)
              : expected_.contains(change.id) || (next.contains(change.id) && next.size() > 1);
    if (!operators().contains(call.from) || decided_.size() >= pending_max || !possible) return {};

    forget_stale(call.height);
    const Bytes name = to_bytes(call.data);
    const auto has_approved = [&](const auto& it) {
        return it.second.approvals.contains(call.from);
    };
    const auto known = proposals_.find(name);
    if (known != proposals_.end() && has_approved(*known)) return {};
    if (std::ranges::count_if(proposals_, has_approved) >=
        static_cast<ptrdiff_t>(open_approvals_max))
        return {};
    Proposal& proposal = proposals_[name];
    proposal.change = change;
    if (joins) {
        const auto account = word_at(call.data, 3).to_big_endian();
        const auto operated = Address::from(ByteView(account).last(20));
        if (operated) proposal.change.member = {*operated, word_at(call.data, 5).low64()};
    }
    proposal.approvals[call.from] = call.height;
    if (proposal.approvals.size() > operators().size() / 2) {
        if (joins) used_.insert(change.id);
        if (joins && call.rules >= arrival_rules)
            expected_.emplace(change.id, proposal.change.member);
        else if (expected_.erase(change.id) == 0)
            decided_.push_back(proposal.change);
        proposals_.erase(name);
    }
    return {.success = true, .paid = {}};
}

VoteModel::Effect VoteModel::punish(NodeId offender, uint64_t /*offence_epoch*/,
                                    const Call& /*call*/) {
    const bool leaves_already = std::ranges::any_of(
        decided_, [&](const Change& it) { return !it.joins && it.id == offender; });
    if (now_.contains(offender) && !leaves_already)
        decided_.push_back({.joins = false, .id = offender, .member = {}});
    return {.success = true, .paid = {}};
}

U256 VoteModel::close(const BlockEnd& block) {
    const Height height = block.height;
    if (height.value % genesis().bft.epoch_blocks != 0) return {};
    std::vector<Change> left;
    Members next = with_decisions(&left);
    decided_ = std::move(left);
    if (next == now_) return {};
    now_ = std::move(next);
    forget_stale(height);
    Weights weights;
    for (const auto& [id, member] : now_) weights.emplace(id, member.weight);
    set_weights(std::move(weights));
    return {};
}

}  // namespace

std::unique_ptr<MemberModel> make_vote_model(const chain::Genesis& genesis) {
    return std::make_unique<VoteModel>(genesis);
}

}  // namespace holdfast::sim
