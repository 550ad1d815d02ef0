// Restarts and recoveries take the steps of docs/operate/recover.md.
#include "sim/combined/site.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/hash.h"
#include "ledger/contracts/links/links.h"
#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "node/members/recovery_restart.h"

namespace holdfast::sim {
namespace {

constexpr NodeId pruner(2);

bool can_vote(const Machine& machine) {
    if (machine.engine() == nullptr) return false;  // it has yet to reach a recovery
    const std::string role = machine.engine()->status().role;
    const auto probe = machine.engine()->probe();
    return role != "abstaining" && role != "learner" && role != "candidate" &&
           std::ranges::none_of(probe, [](const auto& one) {
               return (one.first == "forgetful" || one.first == "missing") && one.second != 0;
           });
}

/// New members that have arrived, and wait for the end of the epoch. With stakes, standbys too.
std::vector<NodeId> about_to_get_seats(const ledger::LedgerView& reader,
                                       const chain::Genesis& genesis) {
    std::vector<NodeId> ids;
    for (const chain::Member& one : ledger::followers(reader, genesis))
        if (!ledger::expected_member(reader, genesis, one.id)) ids.push_back(one.id);
    return ids;
}

}  // namespace

LedgerSite::LedgerSite(LedgerSpec founded, Script& script)
    : name_(std::move(founded.name)),
      features_(founded.features),
      script_(script),
      cluster_(founded.plan, std::move(founded.genesis), script.schedule()) {
    script_.add_watch(name_, cluster_.watch());
    cluster_.context().executed = [this](NodeId node, const ledger::Executed& executed) {
        if (keeping_disks.contains(node) && instance_of(node) != instance()) return;
        for (const auto& listener : on_block) listener(node, executed);
    };
    // Members that prune seal nothing, so an archive needs a quorum of the others.
    if (uses(Aspect::archive))
        for (const auto& [id, it] : cluster_.machines())
            if (id != pruner) it->let_delete(Machine::Deletes::only_archived_blocks);
    if (has_keeper()) machine(keeper).let_delete(Machine::Deletes::nothing);
    auto deliveries = std::make_unique<Deliveries>();
    deliveries_ = deliveries.get();
    cluster_.add(std::move(deliveries));
    for (const chain::Member& member : genesis().members.members) running_[member.id] = {};
}

void LedgerSite::start() {
    start_members();
    script_.every(100ms, [this] { start_members(); });
}

void LedgerSite::start_members() {
    for (const NodeId id : members()) invite(id);
    for (const auto& [id, from] : running_)
        if (!machine(id).up() && from <= script_.now() && may_start(id)) machine(id).start();
}

// The founders that a new node knows may all be gone.
void LedgerSite::invite(NodeId id) {
    const ledger::LedgerView reader = newest();
    if (!running_.try_emplace(id).second || plan().is_private_ledger()) return;
    machine(id).set_bootstrap(reader.members(reader.head()).value_or(chain::MemberSet{}));
}

Hash32 LedgerSite::money() const {
    const auto contract = genesis().alloc.find(ledger::links_address());
    return contract == genesis().alloc.end() ? id()
                                             : contract->second.storage.at(ledger::family_slot());
}

NodeId LedgerSite::newest_node() const {
    const auto place_of = [this](const auto& one) {
        const StoreDisk& store = machine(one.first).store_disk();
        return std::tuple(may_start(one.first), ledger::recoveries_reached(store),
                          ledger::reader_at_head(store).head());
    };
    return std::ranges::max_element(running_, {}, place_of)->first;
}

ledger::LedgerView LedgerSite::newest() const {
    return ledger::reader_at_head(machine(newest_node()).store_disk());
}

std::vector<NodeId> LedgerSite::members() const {
    const ledger::LedgerView reader = newest();
    const chain::MemberSet set = reader.members(reader.head()).value_or(chain::MemberSet{});
    std::vector<NodeId> ids;
    for (const chain::Member& member : set.members) ids.push_back(member.id);
    return ids;
}

chain::RuleSet LedgerSite::rules() const {
    const ledger::LedgerView reader = newest();
    return ledger::rules_after(reader.head(), reader, genesis());
}

bool LedgerSite::has_gone_back() const {
    return ledger::recoveries_reached(newest().view()) != 0;
}

Hash32 LedgerSite::instance_of(NodeId node) const {
    return ledger::newest_instance(machine(node).store_disk(), id());
}

bool LedgerSite::is_well() const {
    constexpr uint64_t blocks_behind_max = 3;
    const ledger::LedgerView reader = newest();
    const auto set = reader.members(reader.head());
    return set && std::ranges::all_of(set->members, [&](const chain::Member& member) {
               const Machine& it = machine(member.id);
               if (!it.up() || !serves(member.id) || !can_vote(it)) return false;
               const node::NodeStatus status = it.node()->status();
               return status.is_ready && status.members.epoch == set->epoch &&
                      status.certified + blocks_behind_max >= reader.head();
           });
}

std::string LedgerSite::picture() const {
    std::string text = name_ + ":";
    for (const auto& [id, it] : cluster_.machines()) {
        if (!runs(id) && !it->up()) continue;
        text += fmt::format(" node {} ", id);
        if (!machine(id).up()) {
            text += "is down,";
            continue;
        }
        const node::NodeStatus status = machine(id).node()->status();
        text +=
            fmt::format("is {} at block {}, certified {}, epoch {} ({}),", status.agreement.role,
                        status.head, status.certified, status.members.epoch, status.problem);
    }
    text.back() = ';';
    return text;
}

// --------------------------------------------------------------------------------------- clients

Machine* LedgerSite::any_server() {
    std::vector<NodeId> ids = members();
    std::erase_if(ids, [this](NodeId id) { return !machine(id).up() || !serves(id); });
    return ids.empty() ? nullptr : &machine(script_.any_of(ids));
}

// A transaction that waits for long may offer too little, so the next one replaces it.
uint64_t LedgerSite::nonce_at(const Machine& node, uint64_t account) {
    constexpr Duration timeout = 4s;
    const Address sender = sim::account(account);
    const uint64_t executed =
        ledger::next_nonce(ledger::reader_at_head(node.store_disk()), sender, genesis().parameters);
    const uint64_t pooled = std::max(executed, node.node()->pool().next_nonce(sender));
    Waiting& waiting = waiting_[account];
    const bool is_stuck = waiting.nonce == executed && script_.now() > waiting.since + timeout;
    if (is_stuck || waiting.nonce != executed || pooled == executed)
        waiting = {.nonce = executed, .since = script_.now()};
    return is_stuck ? executed : pooled;
}

ledger::TransactionPtr LedgerSite::sign(uint64_t account, uint64_t nonce, const ContractCall& call,
                                        const ledger::LedgerView& reader) const {
    constexpr uint64_t usual_gas = 3'000'000;
    const U256 fee = reader.header(reader.head()).value_or(chain::Header{}).base_fee_per_gas;
    chain::Transaction made;
    made.chain_id = genesis().chain_id;
    made.nonce = nonce;
    made.gas_limit = call.gas == 0 ? usual_gas : call.gas;
    made.max_fee_per_gas = fee + fee;
    made.max_priority_fee_per_gas = fee;
    made.to = call.to;
    made.value = call.value;
    made.data = call.data;
    return signed_by(account, std::move(made));
}

void LedgerSite::submit(const ledger::TransactionPtr& transaction, Machine* via) {
    Machine* node = via != nullptr ? via : any_server();
    if (node != nullptr) node->handle([&] { std::ignore = node->node()->submit(transaction); });
}

void LedgerSite::send(uint64_t account, const ContractCall& call, Machine* via) {
    Machine* node = via != nullptr ? via : any_server();
    if (node == nullptr || !node->up()) return;
    submit(
        sign(account, nonce_at(*node, account), call, ledger::reader_at_head(node->store_disk())),
        node);
}

void LedgerSite::call_links(uint64_t account, Bytes data) {
    send(account, {.to = ledger::links_address(), .data = std::move(data)});
}

void LedgerSite::relay(const ContractCall& call, Machine* via) {
    send(first_relayer_account + calls_++ % relayer_account_count, call, via);
}

void LedgerSite::call_links(Bytes data, Machine* via) {
    relay({.to = ledger::links_address(), .data = std::move(data)}, via);
}

// ---------------------------------------------------------------------------------------- events

void LedgerSite::stop(NodeId id, CrashCause why, Duration down) {
    machine(id).die(why);
    if (running_.contains(id)) running_[id] = script_.now() + down;
}

void LedgerSite::lose_disk(NodeId id) {
    stop(id, CrashCause::killed, {});
    running_.erase(id);
    machine(id).lose_journal(true);
    invite(id);
}

bool LedgerSite::has_keeper() const {
    return uses(Aspect::private_ledger) || uses(Aspect::archive) || uses(Aspect::pruning);
}

bool LedgerSite::can_spare(NodeId id) const {
    const ledger::LedgerView reader = newest();
    const auto set = reader.members(reader.head());
    if (!set || set->find(id) == nullptr || (has_keeper() && id == keeper)) return false;
    if (plan().is_private_ledger()) return true;
    const uint64_t all = set->total_weight();
    return chain::is_quorum(all - set->find(id)->weight, all, genesis().quorum_rule());
}

LedgerSite::Backup LedgerSite::back_up() {
    const Machine* node = has_keeper() ? &machine(keeper) : any_server();
    if (node == nullptr || !node->up() || !node->node()->status().is_ready) return nullptr;
    return env::copy_of(node->store_disk());
}

void LedgerSite::continue_with(const std::vector<NodeId>& ids, Height last) {
    running_.clear();
    waiting_.clear();
    for (const auto& [id, it] : cluster_.machines()) {
        it->set_bootstrap({});
        if (std::ranges::contains(ids, id))
            running_[id] = script_.now() + script_.a_while({}, 1s);
        else if (it->boots() > 0 && !keeping_disks.contains(id))
            it->lose_journal(true);
    }
    for (const auto& listener : on_going_back) listener(last);
}

void LedgerSite::restart_from(const Backup& backup) {
    auto restart = node::plan_restart(
        *backup, genesis(), {}, crypto::sha256(U256(script_.random().next()).to_big_endian()));
    if (!restart) return script_.violate("restart", describe(restart.error()));
    restart->newest().approvals = cluster_.approvals(restart->newest().text());
    for (const auto& [id, it] : cluster_.machines()) it->die(CrashCause::power_lost);
    const auto restore = [&](NodeId id) {
        Machine& it = machine(id);
        it.pieces_disk().clear();
        it.store_disk().restore(env::copy_of(*backup));
        if (const Status done = it.apply_recovery(*restart, journal::JoinMode::newborn); !done)
            script_.violate("restart", describe(done.error()));
    };
    std::vector<NodeId> ids;
    for (const chain::Member& member : restart->newest().members.members)
        restore(ids.emplace_back(member.id));
    must_stay_ = {};
    continue_with(ids, restart->newest().height);
    // Without a journal, they could not vote when their seats come.
    for (const NodeId id : about_to_get_seats(ledger::reader_at_head(*backup), genesis()))
        if (!keeping_disks.contains(id)) restore(id);
}

Height LedgerSite::newest_on_disks(const std::vector<NodeId>& ids) const {
    Height newest;
    for (const NodeId id : ids)
        newest = std::max(newest, ledger::reader_at_head(machine(id).store_disk()).head());
    const auto has_next = [&](NodeId id) {
        return deliveries_->is_in(machine(id).journal_disk(), newest.next());
    };
    while (std::ranges::any_of(ids, has_next)) ++newest;
    return newest;
}

// The journals can have a change of members, so that `lost` is wrong.
bool LedgerSite::recover_with(const std::vector<NodeId>& left) {
    for (const auto& [id, it] : cluster_.machines())
        it->die(script_.random().chance(1, 2) ? CrashCause::killed : CrashCause::power_lost);
    const ledger::LedgerView reader = ledger::reader_at_head(machine(left.front()).store_disk());
    const chain::MemberSet known = reader.members(reader.head()).value_or(chain::MemberSet{});
    std::vector<NodeId> lost;
    for (const chain::Member& member : known.members)
        if (!std::ranges::contains(left, member.id)) lost.push_back(member.id);
    must_stay_ = newest_on_disks(left);
    const Status done = cluster_.recover(left, lost);
    if (!done && done.error().code != node::errc::recovery_impossible)
        script_.violate("recovery", describe(done.error()));
    if (done) continue_with(left, ledger::recoveries(reader.view()).back().height);
    return done.has_value();
}

}  // namespace holdfast::sim
