// A block's hash covers all blocks before it, so a store is kept whole if its last block is.
#include "sim/recover/recovery_rules.h"

#include <algorithm>

#include <fmt/format.h>

#include "journal/recovery.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/verify/verify.h"

namespace holdfast::sim {

void RecoveryRules::on_start(NodeId node, const NodeStart& start) {
    const Boot& boot = boots_[node] = {site_.instance_of(node), start.incarnation};
    const std::map<NodeId, uint64_t>& voters = instances_[boot.instance].voters;
    const auto before = voters.find(node);
    if (before != voters.end() && before->second != start.incarnation &&
        start.health == consensus::JournalHealth::intact)
        script_.violate("second-vote",
                        fmt::format("node {} starts as a new voter where it has voted", node));
}

void RecoveryRules::on_effects(NodeId node, const consensus::Engine& /*engine*/,
                               std::span<const consensus::Effect> effects) {
    const Boot& boot = boots_.at(node);
    Instance& instance = instances_[boot.instance];
    for (const consensus::Effect& effect : effects) {
        if (std::holds_alternative<consensus::Persist>(effect))
            instance.voters[node] = boot.incarnation;
        if (const auto* it = std::get_if<consensus::Deliver>(&effect))
            instance.payloads[it->position] = it->payload;
    }
}

// A node that does not know of the plan may still execute what was decided before it.
void RecoveryRules::on_block(NodeId node, const ledger::Executed& executed) {
    const chain::Block& block = executed.block;
    const Height height = block.header.number;
    const chain::Recoveries known = ledger::recoveries(site_.machine(node).store_disk());
    const Hash32 name = chain::instance_at(known, height, site_.id());
    Instance& instance = instances_[name];
    if (instance.plan && name == site_.instance_of(node)) {
        if (block.header.timestamp * 1000 > instance.approved_at)
            script_.violate("fork", fmt::format("node {} executes a new block {} of an instance "
                                                "that an approved plan has ended",
                                                node, height));
        return;
    }
    const auto [first, is_new] = instance.blocks.try_emplace(height, block.hash);
    if (is_new) transactions_ += block.transactions.size();
    if (first->second != block.hash)
        script_.violate("fork", fmt::format("node {} executes another block {}", node, height));
}

// The operators cannot be held to a plan of which no trace is left.
void RecoveryRules::note_loss(const std::function<bool(const Hash32&)>& is_known) {
    copies_.clear();
    has_gap_ = false;
    for (auto& [name, instance] : instances_)
        if (instance.plan && !is_known(instance.plan->name())) instance.plan.reset();
}

void RecoveryRules::note_copy(NodeId source) {
    Machine& machine = site_.machine(source);
    const ledger::LedgerView store = ledger::reader_at_head(machine.store_disk());
    // An observer is not trusted, so only what it can prove counts.
    const bool observes = site_.cluster().context().observers.contains(source);
    const Height head = observes ? store.certified() : store.head();
    // A journal can be of a later instance than a store that comes from a backup.
    const Hash32 voted_in = boots_.contains(source) ? boots_.at(source).instance : site_.id();
    copies_[source] = {
        .instance = chain::instance_at(ledger::recoveries(store.view()), head.next(), site_.id()),
        .head = head,
        .block = store.block_hash(head).value(),
        .journal =
            journal::scan(machine.journal_disk(), {.genesis = voted_in, .node = source}).records};
}

void RecoveryRules::note_approved(const chain::Recovery& plan,
                                  const std::function<bool(NodeId)>& counts) {
    Instance& instance = instances_[plan.instance];
    if (instance.plan && instance.plan->name() != plan.name())
        return script_.violate("fork", fmt::format("the operators have approved two plans for one "
                                                   "instance, after the blocks {} and {}",
                                                   instance.plan->height, plan.height));
    if (instance.plan) return;
    check_kept(plan, counts);
    instance.plan = plan;
    instance.approved_at = site_.machine(NodeId(1)).clock().wall_millis();
    if (instance.blocks.contains(plan.height.next())) script_.count("blocks lost with all copies");
    instance.blocks.erase(instance.blocks.upper_bound(plan.certified), instance.blocks.end());
    for (Height height = plan.certified.next(); height <= plan.height; ++height)
        instance.blocks[height] = plan.block_at(height).value();
}

void RecoveryRules::check_time(WallMillis time_ms) {
    constexpr WallMillis hour_ms = 3'600'000;
    if (time_ms > site_.machine(NodeId(1)).clock().wall_millis() + hour_ms)
        script_.violate("forged-time", "the last block of the plan is from the future");
}

void RecoveryRules::check_kept(const chain::Recovery& plan,
                               const std::function<bool(NodeId)>& counts) {
    const auto lose = [&](Height height, NodeId source, std::string_view where) {
        script_.violate("lost-block",
                        fmt::format("the plan up to block {} lacks block {}, which node {} has in "
                                    "its {}",
                                    plan.height, height, source, where));
    };
    Height stored = plan.certified;
    for (const auto& [id, copy] : copies_) {
        if (!counts(id) || copy.instance != plan.instance || copy.head <= plan.certified) continue;
        if (plan.block_at(copy.head) != copy.block) return lose(copy.head, id, "store");
        stored = std::max(stored, copy.head);
    }
    const Instance& instance = instances_[plan.instance];
    const auto has_payload = [&](const Copy& copy, Height height) {
        const auto payload = instance.payloads.find(height);
        return payload != instance.payloads.end() &&
               std::ranges::any_of(copy.journal, [&](const consensus::JournalRecord& record) {
                   return !std::ranges::search(*record.bytes, *payload->second).empty();
               });
    };
    for (Height height = stored.next(); instance.blocks.contains(height); ++height) {
        // If a journal begins with this block, it may lack an entry that the engine has before it.
        const auto holder = std::ranges::find_if(copies_, [&](const auto& one) {
            return counts(one.first) && has_payload(one.second, height) &&
                   (!has_gap_ || has_payload(one.second, height.previous()));
        });
        if (holder == copies_.end()) return;
        if (plan.block_at(height) != instance.blocks.at(height))
            return lose(height, holder->first, "journal");
        script_.count("block that only journals had");
    }
}

void RecoveryRules::compare_stores(const std::vector<NodeId>& nodes) {
    const ledger::LedgerView newest = site_.newest();
    const chain::Recoveries all = ledger::recoveries(newest.view());
    for (const NodeId id : nodes) {
        const ledger::LedgerView store = ledger::reader_at_head(site_.machine(id).store_disk());
        if (site_.instance_of(id) != site_.instance())
            script_.violate("fork", fmt::format("node {} is in another instance", id));
        for (Height height(1); height <= store.head(); ++height) {
            const auto& blocks = instances_[chain::instance_at(all, height, site_.id())].blocks;
            const auto expected = blocks.find(height);
            const auto hash = store.block_hash(height);
            if (hash && expected != blocks.end() && expected->second != *hash)
                script_.violate("fork", fmt::format("node {} has another block {}", id, height));
        }
    }
    for (const std::string& problem : ledger::verify(newest, site_.genesis(), {}).problems)
        script_.violate("verify", problem);
}

}  // namespace holdfast::sim
