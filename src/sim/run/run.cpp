// The stage of a run: its machines, which of them count at what time, and the outcome.
#include "sim/run/run.h"

#include <deque>

#include "base/check.h"
#include "base/portion.h"
#include "base/sometimes.h"
#include "crypto/signature_cache.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/simulate/simulate.h"
#include "sim/check/checkers.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"
#include "sim/run/node_view.h"

namespace holdfast::sim {
namespace {

/// The run that coverage points and a failing CHECK belong to.
Run* running = nullptr;

void on_fatal(std::string_view message) {
    if (running != nullptr) running->check_failed(message);
}

void on_coverage_point(std::string_view point) {
    if (running != nullptr) running->on_coverage_point(point);
}

chain::Genesis whole_genesis(const Plan& plan, ExternalWorld* outside) {
    chain::Genesis genesis = make_genesis(plan);
    if (outside != nullptr) outside->complete(genesis);
    return genesis;
}

std::unique_ptr<FaultAtlas> make_atlas(const Plan& plan, const chain::Genesis& genesis,
                                       const Clients::Machines& machines, ExternalWorld* outside) {
    if (outside != nullptr)
        if (auto atlas = outside->make_atlas(machines)) return atlas;
    if (plan.is_pow()) return make_pow_atlas(plan, machines);
    if (plan.engine == "bft") return make_bft_atlas(plan, genesis, machines);
    if (plan.engine == "paxos") return make_paxos_atlas(plan, machines);
    return make_raft_atlas(plan, machines);
}

}  // namespace

Run::Run(const Plan& plan, const RunOptions& options)
    : plan_(plan),
      options_(options),
      genesis_(whole_genesis(plan, options.outside)),
      network_(plan_, schedule_),
      watch_(*this, options.recorder, make_checkers(*this)),
      context_{.plan = plan_,
               .genesis = genesis_,
               .genesis_hash = chain::genesis_hash(genesis_),
               .schedule = schedule_,
               .network = network_,
               .watch = watch_,
               .executed =
                   [this](NodeId node, const ledger::Executed& it) {
                       if (plan_.lies(node)) return;
                       judge_committee(it);
                       clients_.on_executed(node, it);
                   },
               .dying = [this](const Machine& machine) { on_dying(machine); },
               .outdated =
                   [this](Machine& machine) {
                       Random random = draw(plan_.seed, "upgrade", machine.id().value);
                       const Duration soon = from_us(random.between(10'000, 2'000'000));
                       schedule_.at(schedule_.now() + soon, random.next(),
                                    [this, &machine] { upgrade(machine); });
                   }},
      clients_(context_, machines_),
      atlas_(make_atlas(plan_, genesis_, machines_, options.outside)),
      course_(course()) {
    if (options.onlooker) watch_.add(options.onlooker(*this));
    if (options.outside != nullptr && options.outside->takes_messages())
        context_.elsewhere = [outside = options.outside](Machine& from, NodeId to,
                                                         const Buffer& message) {
            outside->take(from, to, message);
        };
    set_fatal_handler(on_fatal);
    crypto::enable_signature_cache();
    CoveragePoint::forget();
    CoveragePoint::watch(sim::on_coverage_point);
}

Run::~Run() {
    CoveragePoint::watch(nullptr);
    set_fatal_handler(nullptr);
    running = nullptr;
    portion_factor = 0;
}

std::vector<NodeId> Run::nodes() const {
    std::vector<NodeId> ids;
    for (const auto& [id, machine] : machines_)
        if (!plan_.lies(id) && !machine->has_parted()) ids.push_back(id);
    return ids;
}

NodeView Run::view(NodeId node) const {
    return view_of(*machines_.at(node));
}

void Run::set_the_stage() {
    for (uint64_t id = 1; id <= plan_.nodes + plan_.spares; ++id) {
        const NodeId node(id);
        const auto twin = plan_.lies(node) ? Machine::Twin::first : Machine::Twin::none;
        const auto& machine =
            machines_.emplace(node, std::make_unique<Machine>(context_, node, twin)).first->second;
        machine->install();
        Random random = draw(plan_.seed, "start", id);
        const Duration after = from_us(random.below(200'000));
        schedule_.at(after, random.next(), [&machine = *machine] { machine.start(); });
        if (plan_.lies(node)) add_twin(node);
    }
    if (plan_.byzantine != 0) {
        clients_.stay_with(nodes());
        keep_misbehaving();
    }
    if (is_third_dishonest(plan_)) split_honest_nodes();
    for (size_t i = 0; i < plan_.faults.size(); ++i)
        schedule_.at(plan_.faults[i].at, i, [this, i] {
            if (!is_healed_) begin(plan_.faults[i]);
        });
    for (const Fault& fault : plan_.faults)
        if (fault.kind == FaultKind::restore)
            schedule_.at(std::max(Duration{}, fault.at - std::chrono::milliseconds(fault.amount)),
                         0, [this] { back_up(); });
    for (size_t i = 0; i < plan_.operations.size(); ++i)
        schedule_.at(plan_.operations[i].at, i, [this, i] {
            if (!is_healed_) begin(plan_.operations[i]);
        });
}

void Run::begin(const Operation& operation) {
    if (!is_about_stakes(operation.kind)) return clients_.begin(operation);
    if (plan_.engine == "bft" && atlas_->forbids_stakes(operation).empty())
        clients_.begin_stakes(operation);
}

// If honest members leave or lose their seats, dishonest ones may have a third of what is left.
void Run::judge_committee(const ledger::Executed& executed) {
    if (!executed.members_changed) return;
    if (executed.members.epoch > newest_members_) {
        newest_members_ = executed.members.epoch;
        HF_SOMETIMES("sim.members_changed");
    }
    if (plan_.has_stakes() && executed.members.epoch > newest_committee_) {
        newest_committee_ = executed.members.epoch;
        clients_.members_are(executed.members);
    }
    uint64_t lying = 0, whole = 0;
    for (const chain::Member& member : executed.members.members) {
        whole += member.weight;
        if (plan_.lies(member.id)) lying += member.weight;
    }
    is_committee_broken_ =
        is_committee_broken_ || (lying * 3 >= whole && !is_third_dishonest(plan_));
}

void Run::add_twin(NodeId byzantine_node) {
    const auto& set = twins_
                          .emplace(byzantine_node, std::make_unique<TwinSet>(
                                                       context_, *machines_.at(byzantine_node)))
                          .first->second;
    set->machine.install();
    Random random = draw(plan_.seed, "start", byzantine_node.value + twin_offset);
    const Duration after = from_us(random.below(200'000));
    schedule_.at(after, random.next(), [&machine = set->machine] { machine.start(); });
}

// Honest nodes that talk to different twins are cut off from each other.
void Run::split_honest_nodes() {
    const Machine& second = twins_.begin()->second->machine;
    for (const NodeId from : nodes())
        for (const NodeId to : nodes())
            if (second.talks_to(from) != second.talks_to(to))
                network_.begin({.kind = FaultKind::cut, .node = from, .peer = to});
}

// A node that finds its key used elsewhere becomes silent, which a dishonest member would not do.
// So such nodes are restarted, and those that died, too.
void Run::keep_misbehaving() {
    constexpr Duration now_and_then = 500ms;
    killing_ = true;
    for (const auto& [id, set] : twins_)
        for (Machine* machine : {machines_.at(id).get(), &set->machine}) {
            if (machine->up() && machine->engine()->status().role == "abstaining")
                machine->die(CrashCause::killed);
            if (!machine->up() && schedule_.now() > now_and_then) machine->start();
        }
    killing_ = false;
    schedule_.at(schedule_.now() + now_and_then, 0, [this] { keep_misbehaving(); });
}

void Run::on_dying(const Machine& machine) {
    if (machine.twin() != Machine::Twin::none) return;  // `keep_misbehaving` restarts it
    atlas_->remember(machine);
    if (killing_) return;
    // It failed, or its disk did: its operator restarts it.
    Random random = draw(plan_.seed, "again", machine.id().value, machine.boots());
    restart_later(machine.id(), std::chrono::milliseconds(random.between(50, 2000)));
}

// Whether the ledger lists it as a candidate with enough stake, and has not excluded it.
bool Run::is_candidate(NodeId id, const Machine& machine) const {
    if (!plan_.has_stakes()) return false;
    const ledger::LedgerView reader(machine.store_disk().snapshot());
    const auto response = ledger::simulate(
        reader, genesis_, reader.head(),
        {.to = ledger::staking_address(), .data = ledger::encode_candidate_call(id)});
    if (!response || !response->success) return false;
    const auto word = [&](size_t index) {
        return *U256::from_big_endian(ByteView(response->output).subspan(32 * index, 32));
    };
    return word(2) >= genesis_.bft.stake_min && word(4) == U256(1) && word(7) == U256(0);
}

// A node that is not a member any more has no duties, and may never learn of its removal.
std::vector<NodeId> Run::core() const {
    std::vector<NodeId> members;
    const Machine* newest = unrecoverable_ ? nullptr : newest_machine();
    if (newest == nullptr) return members;
    for (const NodeId id : core_)
        if (newest->node()->members().find(id) != nullptr) members.push_back(id);
    return members;
}

const Machine* Run::newest_machine() const {
    const Machine* newest = nullptr;
    for (const auto& [id, machine] : machines_)
        if (const node::Node* it = machine->node(); it != nullptr && !plan_.lies(id))
            if (newest == nullptr || it->head() > newest->node()->head()) newest = machine.get();
    return newest;
}

// Once all are healed, candidates without a seat follow, if a node that they know is a member.
std::vector<NodeId> Run::followers() const {
    std::vector<NodeId> following;
    const Machine* newest = unrecoverable_ ? nullptr : newest_machine();
    if (newest == nullptr || core_ != nodes()) return following;
    const chain::MemberSet& members = newest->node()->members();
    const auto is_honest_member = [&](const chain::Member& it) {
        return members.find(it.id) != nullptr && !plan_.lies(it.id);
    };
    for (const NodeId id : core_) {
        const node::Node* node = machines_.at(id)->node();
        if (node == nullptr || members.find(id) != nullptr || !is_candidate(id, *newest)) continue;
        if (std::ranges::any_of(node->members().members, is_honest_member)) following.push_back(id);
    }
    return following;
}

void Run::check_failed(std::string_view message) {
    watch_.violation("CHECK", std::string(message));
    if (options_.last_outcome) options_.last_outcome(outcome());
}

Outcome Run::outcome() const {
    Outcome outcome;
    outcome.seed = plan_.seed;
    outcome.violations = watch_.violations();
    if (!outcome.violations.empty())
        outcome.verdict =
            outcome.violations.front().checker == "liveness" ? Verdict::liveness : Verdict::safety;
    outcome.trace = watch_.trace();
    outcome.simulated = schedule_.now();
    outcome.events = events_;
    outcome.engine_steps = watch_.engine_steps;
    for (const auto& [id, machine] : machines_)
        if (machine->up() && !plan_.lies(id))
            outcome.blocks = std::max(outcome.blocks, machine->node()->head().value);
    outcome.transfers_acknowledged = clients_.acknowledged;
    outcome.transfers_unknown = clients_.waiting();
    outcome.reads_completed = clients_.reads_completed;
    outcome.elections = watch_.views_led();
    outcome.unrecoverable = unrecoverable_;
    outcome.faults = watch_.faults;
    outcome.coverage = CoveragePoint::passed();
    return outcome;
}

void Run::visit(Duration now, const std::function<void()>& action) {
    Run* const visitor = std::exchange(running, this);
    const uint64_t portions = std::exchange(portion_factor, plan_.portions);
    schedule_.move_to(now);
    action();
    portion_factor = portions;
    running = visitor;
}

bool Run::step() {
    running = this;
    portion_factor = plan_.portions;
    if (schedule_.next()) handle_next();
    while (is_wait_over())
        if (!course_.resume()) return false;
    return true;
}

Outcome run_plan(const Plan& plan, const RunOptions& options) {
    return run_plans({&plan, 1}, options).front();
}

std::vector<Outcome> run_plans(std::span<const Plan> plans, const RunOptions& options) {
    std::deque<Run> runs;
    for (const Plan& plan : plans) runs.emplace_back(plan, options);
    std::vector<Run*> under_way(runs.size());
    std::ranges::transform(runs, under_way.begin(), [](Run& run) { return &run; });
    while (!under_way.empty()) {
        const auto first = std::ranges::min_element(under_way, {}, &Run::next_event);
        if (!(*first)->step()) under_way.erase(first);
    }
    std::vector<Outcome> outcomes(runs.size());
    std::ranges::transform(runs, outcomes.begin(), &Run::outcome);
    return outcomes;
}

}  // namespace holdfast::sim
