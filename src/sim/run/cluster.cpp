// Disasters as docs/operate/recover.md describes them, and what operators do then.
#include "sim/run/cluster.h"

#include <algorithm>

#include "base/check.h"
#include "consensus/bft/bft.h"
#include "consensus/paxos/configuration.h"
#include "consensus/paxos/paxos.h"
#include "consensus/raft/configuration.h"
#include "consensus/raft/raft.h"
#include "journal/recovery.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/senders.h"
#include "ledger/state/store_layout.h"
#include "node/shared/engine_view.h"
#include "sim/plan/fixture.h"
#include "sim/run/node_view.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t gas = 3'000'000;
constexpr uint64_t first_single_key = 10'000, single_keys = 2'000;
/// A transaction that is not executed after so long counts as lost.
constexpr Duration lost_after = 2s;

/// All members become founders again, because the journals of the backup's seats are gone.
void give_seats_back(env::StateStore& store, const std::string& engine) {
    const ledger::LedgerView reader(store.snapshot());
    const Height head = reader.head();
    const auto checkpoint = reader.checkpoint(head);
    const auto members = reader.members(head);
    if (!checkpoint || checkpoint->empty() || engine == "bft") return;
    const consensus::Members founders = node::engine_members(*members);
    Bytes changed;
    if (engine == "raft") {
        raft::Checkpoint found = decoded<raft::Checkpoint>(*checkpoint).value();
        found.configuration = raft::Configuration::founding(founders);
        changed = encoded(found);
    } else {
        paxos::Checkpoint found = decoded<paxos::Checkpoint>(*checkpoint).value();
        found.terms = {{.from = found.terms.front().from,
                        .configuration = paxos::Configuration::founding(founders)}};
        changed = encoded(found);
    }
    store.write(
        {{env::Column::blocks, ledger::keys::block_part(ledger::keys::BlockPart::checkpoint, head),
          std::move(changed)}});
    store.flush();
}

}  // namespace

Cluster::Cluster(const Plan& plan, chain::Genesis genesis, Schedule& schedule)
    : plan_(plan),
      genesis_(std::move(genesis)),
      random_(draw(plan.seed, "cluster")),
      schedule_(schedule),
      network_(plan_, schedule_),
      watch_(*this, nullptr, {}),
      context_{.plan = plan_,
               .genesis = genesis_,
               .genesis_hash = chain::genesis_hash(genesis_),
               .schedule = schedule_,
               .network = network_,
               .watch = watch_,
               .executed = [](NodeId, const ledger::Executed&) {},
               .dying = [](const Machine&) {},
               .outdated = [](Machine&) {}} {
    for (uint64_t id = 1; id <= plan_.nodes + plan_.spares; ++id) {
        if (id <= plan_.nodes) members_.emplace_back(id);
        auto& machine = machines_[NodeId(id)];
        machine = std::make_unique<Machine>(context_, NodeId(id));
        machine->install();
    }
}

void Cluster::start() {
    for (const NodeId id : members_) machines_.at(id)->start();
}

NodeView Cluster::view(NodeId node) const {
    return view_of(*machines_.at(node));
}

Hash32 Cluster::instance() const {
    return ledger::newest_instance(machines_.at(members_.front())->store_disk(), id());
}

std::function<std::optional<ledger::LedgerView>()> Cluster::connect() {
    const Machine& machine = *machines_.at(members_[random_.below(members_.size())]);
    return [&machine]() -> std::optional<ledger::LedgerView> {
        if (!machine.up()) return std::nullopt;
        return ledger::LedgerView(machine.store_disk().snapshot());
    };
}

ledger::TransactionPtr Cluster::sign(uint64_t account, const std::optional<Address>& to,
                                     const U256& value, Bytes data) {
    const Address sender = sim::account(account);
    uint64_t executed = 0;
    for (const NodeId id : members_)
        executed = std::max(
            executed, ledger::next_nonce(ledger::reader_at_head(machines_.at(id)->store_disk()),
                                         sender, genesis_.parameters));
    Sent& sent = sent_[account];
    if (sent.next < executed || now() > sent.at + lost_after) sent.next = executed;
    sent.at = now();
    chain::Transaction made;
    made.chain_id = genesis_.chain_id;
    made.nonce = sent.next++;
    made.gas_limit = gas;
    made.to = to;
    made.value = value;
    made.data = std::move(data);
    return signed_by(account, std::move(made));
}

void Cluster::send(const ledger::TransactionPtr& transaction, const OnStatus& on_status) {
    Machine& machine = *machines_.at(members_[random_.below(members_.size())]);
    machine.handle([&machine, transaction, on_status] {
        const Status taken = machine.node()->submit(transaction);
        if (on_status) on_status(taken);
    });
}

void Cluster::call_links(uint64_t account, Bytes data) {
    send(sign(account, ledger::links_address(), {}, std::move(data)));
}

void Cluster::call_links(Bytes data) {
    call_links(first_single_key + keys_used_++ % single_keys, std::move(data));
}

void Cluster::start_later(NodeId node) {
    const Duration after = from_us(random_.between(1'000, 1'500'000));
    schedule_.at(now() + after, random_.next(), [&machine = *machines_.at(node)] {
        if (!machine.up()) machine.start();
    });
}

void Cluster::kill_one() {
    const NodeId node = members_[random_.below(members_.size())];
    machines_.at(node)->die(random_.chance(1, 2) ? CrashCause::killed : CrashCause::power_lost);
    start_later(node);
}

void Cluster::back_up() {
    backup_ = env::copy_of(machines_.at(members_[random_.below(members_.size())])->store_disk());
}

void Cluster::restart_from_backup() {
    CHECK(backup_ != nullptr, "sim: there is a backup to restart from");
    for (const NodeId id : members_) machines_.at(id)->die(CrashCause::killed);
    sent_.clear();
    for (const NodeId id : members_) {
        Machine& machine = *machines_.at(id);
        machine.lose_journal(true);
        machine.store_disk().restore(env::copy_of(*backup_));
        give_seats_back(machine.store_disk(), plan_.engine);
        machine.journal_disk().clear();
        const journal::Identity identity{
            .genesis = ledger::newest_instance(machine.store_disk(), this->id()), .node = id};
        const auto made = journal::Journal::create(machine.journal_disk(), identity,
                                                   journal::JoinMode::newborn, random_.next() | 1);
        CHECK(made.has_value(), "sim: an empty folder takes a journal");
        start_later(id);
    }
}

Height Cluster::head(NodeId node) const {
    return ledger::reader_at_head(machines_.at(node)->store_disk()).head();
}

size_t Cluster::quorum_of(size_t members) const {
    return plan_.engine == "bft" ? members * 2 / 3 + 1 : members / 2 + 1;
}

consensus::Salvage Cluster::salvage(const Hash32& instance) const {
    if (plan_.engine == "raft") return raft::salvage;
    if (plan_.engine == "paxos") return paxos::salvage;
    return bft::salvage_for(genesis_, instance);
}

Result<node::RecoveryPlan> Cluster::plan_recovery(const std::vector<NodeId>& left,
                                                  const std::vector<NodeId>& lost) const {
    const StoreDisk& store = machines_.at(left.front())->store_disk();
    const Hash32 name = ledger::newest_instance(store, id());
    std::vector<consensus::JournalRecords> journals;
    journals.reserve(left.size());
    for (const NodeId id : left)
        journals.push_back(
            journal::scan(machines_.at(id)->journal_disk(), {.genesis = name, .node = id}).records);
    const consensus::Salvage how = salvage(name);
    auto made = node::plan_recovery(store, genesis_, how, journals, lost);
    if (made || made.error().code != consensus::errc::salvage_gap) return made;
    return node::plan_recovery(store, genesis_, how, journals, lost, consensus::GapPolicy::accept);
}

// All members that are left can be asked, and recover at once.
void Cluster::lose_quorum() {
    std::vector<NodeId> left = members_;
    shuffle(left, random_);
    const auto kept = static_cast<ptrdiff_t>(random_.between(1, quorum_of(left.size()) - 1));
    const std::vector<NodeId> lost(left.begin() + kept, left.end());
    left.resize(static_cast<size_t>(kept));
    for (const NodeId id : members_)
        machines_.at(id)->die(random_.chance(1, 2) ? CrashCause::killed : CrashCause::power_lost);
    if (const Status done = recover(left, lost); !done)
        return watch_.violation("recovery", "no way to recover: " + describe(done.error()));
    for (const NodeId id : members_) start_later(id);
}

std::vector<crypto::RecoverableSignature> Cluster::approvals(std::string_view text) const {
    std::vector<crypto::RecoverableSignature> all;
    for (const auto& [id, machine] : machines_)
        all.push_back(
            crypto::sign(chain::digest_of_text(text), secret_key(operator_number(id))).value());
    return all;
}

Status Cluster::recover(std::vector<NodeId> left, const std::vector<NodeId>& lost) {
    std::ranges::stable_sort(left, std::greater(), [this](NodeId id) { return head(id); });
    auto recovery = TRY(plan_recovery(left, lost));
    recovery.newest().approvals = approvals(recovery.newest().text());
    std::ranges::sort(left);
    members_ = left;
    for (const NodeId id : left)
        if (auto done = machines_.at(id)->apply_recovery(recovery, journal::JoinMode::newborn);
            !done)
            watch_.violation("recovery",
                             fmt::format("node {} cannot recover: {}", id, describe(done.error())));
    return {};
}

void Cluster::step_clocks(std::chrono::milliseconds ahead) {
    for (const auto& [id, machine] : machines_) machine->clock().step_wall(ahead.count());
}

}  // namespace holdfast::sim
