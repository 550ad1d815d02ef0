// When a fault strikes, and where: at its time, at a coverage point, or in its turn in an ambush.
#include "base/sometimes.h"
#include "sim/plan/draw.h"
#include "sim/plan/fault_table.h"
#include "sim/run/run.h"

namespace holdfast::sim {
namespace {

/// An operator acts for the member that the ambush names, whichever node passes the coverage point.
bool keeps_its_target(const Fault& fault) {
    return fault.ambush != 0 && fault.kind >= FaultKind::transfer_leadership &&
           fault.kind <= FaultKind::change_parameters;
}

}  // namespace

void Run::begin(const Fault& planned) {
    if (planned.ambush == 0) return lie_in_wait(planned);
    std::deque<Fault>& left = ambushes_[planned.ambush].left;
    left.push_back(planned);
    if (left.size() == 1) lie_in_wait(planned);
}

void Run::lie_in_wait(const Fault& fault) {
    if (!fault.point.empty()) return faults_at_points_.push_back(fault);
    if (fault.ambush == 0 && fault.wait == Duration{}) return carry_out(fault);
    later(fault.wait, [this, fault] { carry_out(fault); });
}

bool Run::waits_for(const Fault& fault, const Machine& machine) const {
    if (fault.node == NodeId{} || keeps_its_target(fault)) return true;
    if (fault.node == current_leader)
        return machine.engine() != nullptr && machine.engine()->leader() == machine.id();
    if (!is_role(fault.node)) return fault.node == machine.id();
    const auto ambush = ambushes_.find(fault.ambush);
    const bool is_victim = ambush != ambushes_.end() && ambush->second.victim == machine.id();
    return is_victim == (fault.node == same_node);
}

// This runs in the middle of a node's step, so a fault that counts effects does so from the
// coverage point on. All other faults start when the event is over.
void Run::on_coverage_point(std::string_view point) {
    Machine* machine = context_.acting;
    if (machine == nullptr || machine->twin() != Machine::Twin::none) return;
    // Dishonest members with a third of the weight can make a node distrust its journal.
    if (point == "node.older_copy_found" && is_third_dishonest(plan_)) machine->note_harm();
    const auto at = std::ranges::find_if(faults_at_points_, [&](const Fault& it) {
        return it.point == point && waits_for(it, *machine);
    });
    if (is_healed_ || at == faults_at_points_.end()) return;
    Fault fault = std::move(*at);
    faults_at_points_.erase(at);
    if (!keeps_its_target(fault)) fault.node = machine->id();
    const bool is_done = ends_within(fault.kind) && fault.wait == Duration{};
    if (is_done)
        machine->die_within(fault.amount,
                            loses_power(fault) ? CrashCause::power_lost : CrashCause::killed);
    const Duration wait = fault.wait;
    later(wait, [this, is_done, fault = std::move(fault)]() mutable {
        if (is_done) {
            watch_.fault(fault, {});
            return continue_ambush(fault);
        }
        fault.point.clear();
        carry_out(fault);
    });
}

void Run::carry_out(Fault fault) {
    const uint64_t machines = machines_.size();
    const NodeId victim = ambushes_[fault.ambush].victim;
    for (NodeId* target : {&fault.node, &fault.peer}) {
        if (*target == current_leader) *target = leader();
        if (*target == same_node) *target = victim;
        if (*target != other_node) continue;
        Random random = draw(plan_.seed, "other node", fault.ambush, victim.value);
        const uint64_t further = random.below(std::max<uint64_t>(1, machines - 1));
        *target = NodeId(1 + (victim.value + further) % machines);
    }
    if (fault.peer == fault.node) fault.peer = NodeId{};
    std::string why_not = strike(fault);
    watch_.note(mix(static_cast<uint64_t>(fault.kind), why_not.size()));
    watch_.fault(fault, std::move(why_not));
    watch_.event_is_over();
    continue_ambush(fault);
}

void Run::continue_ambush(const Fault& struck) {
    if (struck.ambush == 0) return;
    TriggeredFaults& ambush = ambushes_.at(struck.ambush);
    if (struck.node != NodeId{}) ambush.victim = struck.node;
    if (++ambush.struck == 3) HF_SOMETIMES("sim.third_fault_of_an_ambush");
    ambush.left.pop_front();
    if (ambush.left.empty()) return;
    const Fault& next = ambush.left.front();
    if (!next.point.empty()) return faults_at_points_.push_back(next);
    later(next.wait, [this, next] { carry_out(next); });
}

}  // namespace holdfast::sim
