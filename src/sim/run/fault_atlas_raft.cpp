// Raft needs majorities of voters with undamaged journals.
#include "consensus/raft/core.h"
#include "sim/plan/draw.h"
#include "sim/run/fault_atlas_majority.h"

namespace holdfast::sim {
namespace {

class RaftAtlas final : public MajorityFaultAtlas {
  public:
    using MajorityFaultAtlas::MajorityFaultAtlas;

    [[nodiscard]] std::vector<NodeId> draw_core(Random& random) override;
    [[nodiscard]] std::string hopeless(const std::vector<NodeId>& core) override;
    void remember(const Machine& machine) override;

  private:
    /// The newest configuration that any node knows to be committed.
    struct Committed {
        raft::Index at;
        raft::Configuration configuration;
    };
    [[nodiscard]] std::optional<Committed> committed_at(const Machine& machine) const;
    [[nodiscard]] Committed newest() const;
    [[nodiscard]] bool settled() const override;
    [[nodiscard]] Seats voters() const override { return newest().configuration.voters; }
    [[nodiscard]] bool votes(const Machine& machine) const override;
    [[nodiscard]] bool could_lead(NodeId node, const std::set<NodeId>& others) const;

    Committed remembered_;
};

const raft::Core* core_of(const Machine& machine) {
    return dynamic_cast<const raft::Core*>(machine.engine());
}

// It must know that its configuration is committed.
bool RaftAtlas::votes(const Machine& machine) const {
    const raft::Core* core = core_of(machine);
    if (core == nullptr) return false;
    const auto role = core->status().role;
    return (role == "leader" || role == "follower") && !core->log().configuration().joint() &&
           core->log().configuration_index() <= core->commit();
}

std::optional<RaftAtlas::Committed> RaftAtlas::committed_at(const Machine& machine) const {
    const raft::Core* core = core_of(machine);
    if (core == nullptr || core->commit() < core->log().start().index) return std::nullopt;
    return Committed{core->commit(), core->log().checkpoint_at(core->commit()).configuration};
}

void RaftAtlas::remember(const Machine& machine) {
    const auto known = committed_at(machine);
    if (known && known->at >= remembered_.at) remembered_ = *known;
}

RaftAtlas::Committed RaftAtlas::newest() const {
    Committed best = remembered_;
    for (const auto& [id, machine] : machines()) {
        const auto known = committed_at(*machine);
        if (known && known->at >= best.at) best = *known;
    }
    return best;
}

bool RaftAtlas::settled() const {
    const Committed now = newest();
    if (now.configuration.voters.empty() || now.configuration.joint()) return false;
    for (const auto& [id, machine] : machines()) {
        const raft::Core* core = core_of(*machine);
        if (core == nullptr || now.configuration.find(id) == nullptr) continue;
        if (core->log().configuration() != now.configuration) return false;
        if (machine->node()->members().epoch != now.configuration.epoch) return false;
    }
    return true;
}

std::vector<NodeId> RaftAtlas::draw_core(Random& random) {
    forget_healed();
    const std::vector<NodeId> order = shuffled(machines(), random);
    const raft::Configuration now = newest().configuration;
    const auto is_enough = [&](const std::set<NodeId>& nodes) {
        return enough(now.voters, nodes) && (!now.joint() || enough(now.outgoing, nodes));
    };
    std::set<NodeId> core;
    for (const NodeId id : order) {
        const raft::Seat* seat = now.find(id);
        const raft::Seat* old_seat = now.find_outgoing(id);
        const bool useful =
            (seat != nullptr && intact(*seat)) || (old_seat != nullptr && intact(*old_seat));
        if (!is_enough(core) ? useful : random.chance(1, 4)) core.insert(id);
    }
    if (!is_enough(core)) core.insert(order.begin(), order.end());
    return {core.begin(), core.end()};
}

// A candidate needs majorities by the newest configuration in its own log, committed or not, of
// nodes whose logs are not newer. [Raft §5.4.1, §6] So a change that only one log has can block the
// members that remain: that is a limit of Raft, not a mistake.
bool RaftAtlas::could_lead(NodeId node, const std::set<NodeId>& others) const {
    const raft::Core* core = core_of(*machines().at(node));
    if (core == nullptr) return true;  // nothing is known of it
    std::set<NodeId> willing;
    for (const NodeId id : others) {
        const raft::Core* other = core_of(*machines().at(id));
        if (other == nullptr || other->log().last() <= core->log().last()) willing.insert(id);
    }
    const raft::Configuration& own = core->log().configuration();
    return own.voters.empty() ||
           (enough(own.voters, willing) && (!own.joint() || enough(own.outgoing, willing)));
}

std::string RaftAtlas::hopeless(const std::vector<NodeId>& core) {
    forget_healed();
    const std::set<NodeId> nodes(core.begin(), core.end());
    const raft::Configuration now = newest().configuration;
    if (now.voters.empty()) return {};
    if (!enough(now.voters, nodes)) return "no quorum of the voters has its journals";
    if (now.joint() && !enough(now.outgoing, nodes))
        return "no quorum of the outgoing voters has its journals";
    if (std::ranges::none_of(core, [&](NodeId id) { return could_lead(id, nodes); }))
        return "a change of members in their logs needs others";
    return lost_certificate(nodes);
}

}  // namespace

std::unique_ptr<FaultAtlas> make_raft_atlas(const Plan& plan,
                                            const FaultAtlas::Machines& machines) {
    return std::make_unique<RaftAtlas>(plan, machines);
}

std::vector<NodeId> shuffled(const FaultAtlas::Machines& machines, Random& random) {
    std::vector<NodeId> order;
    for (const auto& [id, machine] : machines) order.push_back(id);
    shuffle(order, random);
    return order;
}

}  // namespace holdfast::sim
