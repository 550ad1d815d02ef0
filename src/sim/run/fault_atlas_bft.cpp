// Byzantine agreement needs more than two thirds of the weight, in the member set after the highest
// known boundary, and in the one before, whose signatures the boundary itself may still need.
#include <set>

#include "chain/members/epochs.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/ledger_view.h"
#include "ledger/simulate/simulate.h"
#include "sim/run/fault_atlas.h"

namespace holdfast::sim {
namespace {

class BftAtlas final : public FaultAtlas {
  public:
    BftAtlas(const Plan& plan, const chain::Genesis& genesis, const Machines& machines)
        : plan_(plan), genesis_(genesis), machines_(machines) {
        sets_.emplace(plan.first_block / plan.epoch_blocks, genesis.members);
    }

    [[nodiscard]] std::string forbids_damage(NodeId node) override;
    [[nodiscard]] std::string forbids_change(FaultKind kind, NodeId node) override;
    [[nodiscard]] std::string forbids_stakes(const Operation& operation) override;
    void damaged(NodeId node) override;
    [[nodiscard]] std::vector<NodeId> draw_core(Random& random) override;
    [[nodiscard]] std::string hopeless(const std::vector<NodeId>& core) override;
    void remember(const Machine& machine) override { learn(machine); }

  private:
    struct Damage {
        uint64_t boot = 0;  ///< the boot in which it happened
        Height head;        ///< the highest then: the node must reach it again
    };
    void learn(const Machine& machine);
    void survey();
    [[nodiscard]] bool is_healed(const Machine& machine, const Damage& damage) const;
    [[nodiscard]] bool is_silent(NodeId id) const;
    [[nodiscard]] bool is_changing() const;
    [[nodiscard]] bool leaves_a_quorum(NodeId leaving) const;
    [[nodiscard]] bool is_set_back() const;
    /// Whether these are enough, also if `lost` had no journal any more.
    [[nodiscard]] bool enough(const std::set<NodeId>& nodes, NodeId lost = {}) const;
    [[nodiscard]] const chain::MemberSet& newest() const { return sets_.rbegin()->second; }
    [[nodiscard]] uint64_t newest_epoch() const { return sets_.rbegin()->first; }

    const Plan& plan_;
    const chain::Genesis& genesis_;
    const Machines& machines_;
    Height head_;                                ///< the highest that any store has had
    std::map<uint64_t, chain::MemberSet> sets_;  ///< by epoch: the newest, and the one before
    std::map<NodeId, Damage> damaged_;
    std::map<NodeId, Height> had_;  ///< the highest that its store has ever had
};

std::map<std::string_view, uint64_t> probe_of(const consensus::Engine& engine) {
    std::map<std::string_view, uint64_t> probe;
    for (const auto& [name, value] : engine.probe()) probe[name] = value;
    return probe;
}

bool is_more_than_two_thirds(const chain::MemberSet& set, const std::set<NodeId>& nodes) {
    uint64_t all = 0, there = 0;
    for (const chain::Member& member : set.members) {
        all += member.weight;
        if (nodes.contains(member.id)) there += member.weight;
    }
    return there * 3 > all * 2;
}

/// Two or three members that need each other for everything tell one of them what it has forgotten.
bool can_help_rejoin(const chain::MemberSet& set, const std::set<NodeId>& nodes,
                     const std::set<NodeId>& intact) {
    size_t forgetful = 0;
    for (const chain::Member& member : set.members) {
        if (!nodes.contains(member.id) || 3 * member.weight < set.total_weight()) return false;
        if (!intact.contains(member.id)) ++forgetful;
    }
    return set.members.size() > 1 && forgetful == 1;
}

void BftAtlas::learn(const Machine& machine) {
    if (plan_.lies(machine.id())) return;
    const ledger::LedgerView reader = ledger::reader_at_head(machine.store_disk());
    const Height head = reader.head();
    Height& had = had_[machine.id()];
    had = std::max(had, head);
    if (head <= head_) return;
    head_ = head;
    const uint64_t epoch = head.value / plan_.epoch_blocks;
    for (const uint64_t known : {epoch - std::min<uint64_t>(epoch, 1), epoch})
        if (auto set = reader.members(Height(known * plan_.epoch_blocks)))
            sets_.insert_or_assign(known, std::move(*set));
    while (sets_.size() > 2 || sets_.begin()->first + 1 < sets_.rbegin()->first)
        sets_.erase(sets_.begin());
}

// It may vote again, is past everything that it may have voted for, and has its blocks again.
bool BftAtlas::is_healed(const Machine& machine, const Damage& damage) const {
    if (!machine.up() || machine.harmed() || machine.boots() <= damage.boot) return false;
    if (machine.engine()->status().role != "validator" && newest().find(machine.id()) != nullptr)
        return false;
    auto probe = probe_of(*machine.engine());
    // With stakes, it may get its seat back, with so much weight that the others cannot know how
    // far it has voted. And among few members, no second one may lack its memory.
    const bool are_few = newest().members.size() < 4;
    if ((plan_.has_stakes() || are_few) && probe["forgetful"] != 0) return false;
    const std::pair now(probe["epoch"], probe["view"]);
    const std::pair floor(probe["floor_epoch"], probe["floor_view"]);
    const node::NodeStatus status = machine.node()->status();
    const bool is_written = std::ranges::all_of(status.queues, [](const auto& queue) {
        return queue.first != "journal" || queue.second == 0;
    });
    return now > floor && probe["missing"] == 0 && is_written && status.head >= damage.head;
}

void BftAtlas::survey() {
    for (const auto& [id, machine] : machines_) learn(*machine);
    std::erase_if(damaged_, [this](const auto& item) {
        return is_healed(*machines_.at(item.first), item.second);
    });
}

// A decided change waits for the end of the epoch. And a node that is behind uses an older set than
// the others.
bool BftAtlas::is_changing() const {
    for (const auto& [id, machine] : machines_) {
        const ledger::LedgerView reader = ledger::reader_at_head(machine->store_disk());
        if (reader.head() != head_ || plan_.lies(id)) continue;
        const auto next = ledger::simulate(reader, genesis_, head_,
                                           {.from = {},
                                            .to = ledger::validators_address(),
                                            .data = ledger::encode_next_members_call()});
        const auto now = ledger::simulate(reader, genesis_, head_,
                                          {.from = {},
                                           .to = ledger::validators_address(),
                                           .data = ledger::encode_members_call()});
        if (!next || !now || !next->success || next->output != now->output) return true;
        break;
    }
    for (const auto& [id, machine] : machines_) {
        if (!machine->up() || plan_.lies(id) || newest().find(id) == nullptr) continue;
        if (machine->node()->members().epoch != newest().epoch) return true;
        if (probe_of(*machine->engine())["epoch"] != newest_epoch()) return true;
    }
    return false;
}

// Whether the honest members are still a quorum without this one.
bool BftAtlas::leaves_a_quorum(NodeId leaving) const {
    chain::MemberSet rest = newest();
    std::erase_if(rest.members, [&](const chain::Member& it) { return it.id == leaving; });
    std::set<NodeId> honest;
    for (const chain::Member& it : rest.members)
        if (!plan_.lies(it.id)) honest.insert(it.id);
    return is_more_than_two_thirds(rest, honest);
}

bool BftAtlas::enough(const std::set<NodeId>& nodes, NodeId lost) const {
    std::set<NodeId> intact = nodes;
    intact.erase(lost);
    for (const auto& [id, damage] : damaged_) intact.erase(id);
    std::erase_if(intact, [this](NodeId id) { return plan_.lies(id); });
    return std::ranges::all_of(sets_, [&](const auto& item) {
        return is_more_than_two_thirds(item.second, intact) ||
               can_help_rejoin(item.second, nodes, intact);
    });
}

void BftAtlas::damaged(NodeId node) {
    damaged_[node] = {.boot = machines_.at(node)->boots(), .head = head_};
}

std::string BftAtlas::forbids_damage(NodeId node) {
    survey();
    if (damaged_.contains(node)) return "it is damaged already";
    if (is_changing()) return "the membership is changing";
    std::set<NodeId> all;
    for (const auto& [id, machine] : machines_) all.insert(id);
    return enough(all, node) ? "" : "it has one of the last good copies";
}

std::string BftAtlas::forbids_change(FaultKind kind, NodeId node) {
    survey();
    if (!damaged_.empty()) return "a journal is damaged";
    if (is_changing()) return "the membership is changing";
    if (plan_.lies(node)) return "it lies";  // its weight stays
    const bool member = newest().find(node) != nullptr;
    if (kind == FaultKind::add_member) return member ? "it is a member already" : "";
    if (!member) return "it is no member";
    const size_t least = std::max<size_t>(4, plan_.nodes - 1);
    if (newest().members.size() <= least) return "too few members would be left";
    return leaves_a_quorum(node) ? "" : "those who lie would weigh too much";
}

// Honest members must keep more than two thirds of the weight without the one whose stake shrinks.
// A candidate that joins or grows may take seats of others: then the run ends (run.cpp).
std::string BftAtlas::forbids_stakes(const Operation& operation) {
    using enum OperationKind;
    survey();
    const OperationKind kind = operation.kind;
    if (kind == slander || kind == withdraw) return "";
    for (const auto& [id, damage] : damaged_) {
        if (newest().find(id) != nullptr) return "a journal is damaged";
        if (id == operation.candidate || id == operation.other) return "its journal is damaged";
    }
    if (kind == unjail) return "";
    const NodeId grows = kind == move ? operation.other : operation.candidate;
    if (kind != unstake && plan_.lies(grows)) return "it lies";
    const bool shrinks = kind != stake && !plan_.lies(operation.candidate);
    return shrinks && plan_.byzantine != 0 && !leaves_a_quorum(operation.candidate)
               ? "those who lie would weigh too much"
               : "";
}

// All stores are from an old backup, older than the known sets. The voters of that time are needed
// again (docs/operate/recover.md), and may be any nodes.
bool BftAtlas::is_set_back() const {
    const Height known(sets_.begin()->first * plan_.epoch_blocks);
    return std::ranges::all_of(machines_, [&](const auto& entry) {
        return ledger::reader_at_head(entry.second->store_disk()).head() < known;
    });
}

std::vector<NodeId> BftAtlas::draw_core(Random& random) {
    survey();
    const std::vector<NodeId> order = shuffled(machines_, random);
    std::set<NodeId> core;
    for (const NodeId id : order) {
        const bool is_member = std::ranges::any_of(
            sets_, [&](const auto& item) { return item.second.find(id) != nullptr; });
        const bool useful = is_member && !damaged_.contains(id);
        if (plan_.lies(id)) continue;
        if (!enough(core) ? useful : random.chance(1, 4)) core.insert(id);
    }
    if (!enough(core) || is_set_back())
        for (const NodeId id : order)
            if (!plan_.lies(id)) core.insert(id);
    return {core.begin(), core.end()};
}

// It lost its journal, and is in a view in which it may have voted.
bool BftAtlas::is_silent(NodeId id) const {
    const Machine& machine = *machines_.at(id);
    if (!damaged_.contains(id)) return false;
    if (!machine.up()) return true;
    auto probe = probe_of(*machine.engine());
    return probe["forgetful"] != 0 || probe["silent"] != 0;
}

// Excuses only what src/consensus/bft/README.md does not promise: a view in which members with two
// thirds of the weight or less may vote need not end. The members before the newest are not needed
// once any node is in the new epoch.
std::string BftAtlas::hopeless(const std::vector<NodeId>& core) {
    survey();
    const std::set<NodeId> there(core.begin(), core.end());
    std::set<NodeId> voting = there;
    std::erase_if(voting, [this](NodeId id) { return plan_.lies(id) || is_silent(id); });
    const bool has_begun = std::ranges::any_of(core, [this](NodeId id) {
        const Machine& machine = *machines_.at(id);
        return machine.up() && probe_of(*machine.engine())["epoch"] >= newest_epoch();
    });
    for (const auto& [epoch, set] : sets_) {
        if (epoch < newest_epoch() && has_begun) continue;
        if (!is_more_than_two_thirds(set, voting) && !can_help_rejoin(set, there, voting))
            return "two thirds of the weight or less are there and may vote";
    }
    // New members may be far behind, and first need blocks from those that left.
    const Height boundary(newest_epoch() * plan_.epoch_blocks);
    if (std::ranges::none_of(core, [&](NodeId id) { return had_[id] >= boundary; }))
        return "who has taken over never had the blocks before";
    return "";
}

}  // namespace

std::unique_ptr<FaultAtlas> make_bft_atlas(const Plan& plan, const chain::Genesis& genesis,
                                           const FaultAtlas::Machines& machines) {
    return std::make_unique<BftAtlas>(plan, genesis, machines);
}

}  // namespace holdfast::sim
