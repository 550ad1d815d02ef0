// A block's hash covers all transactions before it, so blocks are compared, not receipts.
#include "sim/combined/durability_checker.h"

#include <fmt/format.h>

#include "ledger/recovery/recoveries.h"

namespace holdfast::sim {

DurabilityChecker::DurabilityChecker(LedgerSite& site, Script& script)
    : site_(site), script_(script) {
    script_.every(300ms, [this] { read_certificates(); });
    if (site.plan().is_private_ledger()) return;
    site.on_block.emplace_back(
        [this](NodeId node, const ledger::Executed& it) { take_block(node, it.block); });
    site.on_going_back.emplace_back([this](Height last) { discard_after(last); });
}

Height DurabilityChecker::height() const {
    return blocks_.empty() ? Height{} : blocks_.rbegin()->first;
}

void DurabilityChecker::take_block(NodeId node, const chain::Block& block) {
    const Height height = block.header.number;
    const auto [known, is_new] =
        blocks_.try_emplace(height, Acknowledged{block.hash, block.transactions, node});
    if (is_new) transactions_ += block.transactions.size();
    if (known->second.hash != block.hash)
        script_.violate("acknowledged",
                        fmt::format("{}: node {} replaces block {}, which node {} had executed",
                                    site_.name(), node, height, known->second.first_by));
}

// A node acknowledges what a quorum has on disk, so it can lose that block in a power cut itself.
// Below the last block, a recovery can have other blocks than the lost members had, and so can a
// backup.
void DurabilityChecker::discard_after(Height last) {
    const ledger::LedgerView reader = site_.newest();
    for (const auto& [height, block] : blocks_)
        if (height <= last && reader.block_hash(height).value_or(block.hash) != block.hash)
            last = height.previous();
    if (last < site_.must_stay())
        script_.violate("acknowledged",
                        fmt::format("{}: the recovery discards block {}, which a member has",
                                    site_.name(), last.next()));
    discarded_.clear();
    for (auto one = blocks_.upper_bound(last); one != blocks_.end(); one = blocks_.erase(one))
        std::ranges::copy(one->second.transactions, std::back_inserter(discarded_));
}

void DurabilityChecker::read_certificates() {
    for (const auto& [id, machine] : site_.cluster().machines()) read_certificates_of(*machine);
}

void DurabilityChecker::read_certificates_of(const Machine& machine) {
    const ledger::LedgerView reader = ledger::reader_at_head(machine.store_disk());
    const chain::Recoveries recoveries = ledger::recoveries(reader.view());
    auto& [boot, upto] = read_[machine.id()];
    if (std::exchange(boot, machine.boots()) != machine.boots()) upto = {};
    for (Height height = upto.next(); height <= reader.head(); ++height) {
        const auto hash = reader.block_hash(height);
        if (!hash || !reader.certificate(height)) continue;
        const Hash32 instance = chain::instance_at(recoveries, height, site_.id());
        if (certified_.try_emplace({instance, height}, *hash).first->second != *hash)
            script_.violate("two-proofs", fmt::format("{}: two blocks {} have certificates",
                                                      site_.name(), height));
    }
    upto = reader.certified();
}

}  // namespace holdfast::sim
