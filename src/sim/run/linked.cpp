// The ledgers run in their common time, until each is healed and nothing is open between them.
#include "sim/run/linked.h"

#include <algorithm>
#include <deque>

#include <fmt/format.h>

#include "base/sometimes.h"
#include "sim/check/links.h"
#include "sim/plan/draw.h"
#include "sim/plan/private_plans.h"
#include "sim/run/disasters.h"
#include "sim/run/link_traffic.h"

namespace holdfast::sim {
namespace {

BundleOutcomes ends_of(const LinkedChains& chains) {
    BundleOutcomes ends;
    for (const LinkedChain& ledger : chains.all)
        for (const auto& [name, part] : ledger.model().parts()) {
            if (part.bundle.coordinator() != ledger.id()) continue;
            ++(part.status == chain::BundleStatus::committed ? ends.committed
               : part.status == chain::BundleStatus::aborted ? ends.aborted
                                                             : ends.open);
        }
    return ends;
}

bool has_paid_across(const LinkedChain& ledger) {
    return std::ranges::any_of(ledger.model().parts(), [](const auto& it) {
        return it.second.status == chain::BundleStatus::committed &&
               !it.second.bundle.participants().empty();
    });
}

// The members of a private ledger can remove one that has not signed its last blocks. Then no other
// ledger can follow that change (docs/develop/private-ledgers.md).
bool lacks_proof_of_its_members(const Run* run) {
    if (!run->plan().is_private_ledger()) return false;
    Height changed, certified;
    for (const auto& [id, machine] : run->machines()) {
        const ledger::LedgerView reader = ledger::reader_at_head(machine->store_disk());
        changed = std::max(changed, reader.members_since(reader.head()));
        certified = std::max(certified, reader.certified());
    }
    return certified < changed;
}

}  // namespace

void add_outcome(Outcome& sum, Outcome one, std::string_view ledger) {
    sum.verdict = std::max(sum.verdict, one.verdict);
    for (Violation& violation : one.violations) {
        violation.what = fmt::format("{}: {}", ledger, violation.what);
        sum.violations.push_back(std::move(violation));
    }
    sum.trace = mix(sum.trace, one.trace);
    sum.simulated = std::max(sum.simulated, one.simulated);
    sum.events += one.events;
    sum.engine_steps += one.engine_steps;
    sum.blocks += one.blocks;
    sum.transfers_acknowledged += one.transfers_acknowledged;
    sum.transfers_unknown += one.transfers_unknown;
    sum.reads_completed += one.reads_completed;
    sum.elections += one.elections;
    sum.unrecoverable = sum.unrecoverable || one.unrecoverable;
    for (const auto& [kind, times] : one.faults) sum.faults[kind] += times;
    sum.coverage = std::move(one.coverage);  // those of all
}

Outcome link_and_run(std::vector<Run*> runs, BundleOutcomes* ends) {
    std::vector<const chain::Genesis*> geneses(runs.size());
    std::ranges::transform(runs, geneses.begin(), [](const Run* run) { return &run->genesis(); });
    const auto chains = std::make_shared<LinkedChains>(geneses);
    const auto books = std::make_shared<LinkedBooks>(IssuedMoney(geneses, chains->ids));
    for (size_t at = 0; at < runs.size(); ++at) {
        Run& run = *runs[at];
        for (auto& checker : make_link_checkers(chains, at, run)) run.add(std::move(checker));
        // These count at the head of a chain. For final blocks, `links-money` says the same.
        if (run.plan().is_pow())
            books->money.distrust(at);
        else
            for (auto& checker : make_money_checkers(books, at, run)) run.add(std::move(checker));
    }
    const auto is_private = [](const Run* run) { return run->plan().is_private_ledger(); };
    for (Run* run : runs)
        if (!is_private(run)) run->step();  // the stage is set
    std::vector<Run*> under_way = runs;
    LinkTraffic between(runs, *chains);
    const auto is_over = [&] {
        if (!between.is_over()) return false;
        if (!chains->are_at_rest() && std::ranges::any_of(runs, lacks_proof_of_its_members))
            chains->is_one_lost = true;
        return true;
    };
    for (Run* run : runs) run->outlast(is_over);
    runs.front()->outlast([&] { return std::ranges::none_of(under_way, is_private); });
    while (!under_way.empty()) {
        const auto first = std::ranges::min_element(under_way, {}, &Run::next_event);
        if ((*first)->step()) continue;
        if ((*first)->is_broken()) break;
        // It ended while the others still had open bundles with it.
        if (!between.is_over()) chains->is_one_lost = true;
        const bool was_host = *first == runs.front();
        under_way.erase(first);
        if (was_host) std::erase_if(under_way, is_private);
    }
    for (size_t at = 0; at < runs.size(); ++at) {
        if (!has_paid_across(chains->all[at])) continue;
        if (runs[at]->plan().is_pow()) HF_SOMETIMES("links.paid_with_proof_of_work");
        if (is_private(runs[at])) HF_SOMETIMES("links.paid_with_a_private_ledger");
    }
    if (ends != nullptr) *ends = ends_of(*chains);
    Outcome sum;
    for (const Run* run : runs) add_outcome(sum, run->outcome(), run->plan().engine);
    return sum;
}

Outcome run_linked(std::span<const Plan> plans, const RunOptions& options, BundleOutcomes* ends) {
    if (is_disaster_planned(plans)) return run_disasters(plans);
    std::deque<Run> runs;
    std::vector<Run*> all;
    for (const Plan& plan : plans) all.push_back(&runs.emplace_back(shared_part(plan), options));
    return link_and_run(std::move(all), ends);
}

}  // namespace holdfast::sim
