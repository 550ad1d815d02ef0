// A block's hash covers all transactions before it, so blocks are compared, not receipts.
#include "sim/combined/promises.h"

#include <fmt/format.h>

#include "chain/continuation_restart.h"
#include "ledger/continuations.h"

namespace holdfast::sim {

Promises::Promises(Site& site, Script& script) : site_(site), script_(script) {
    script_.every(300ms, [this] { read_certificates(); });
    if (site.plan().is_hosted()) return;
    site.on_block.emplace_back(
        [this](NodeId node, const ledger::Executed& it) { take_block(node, it.block); });
    site.on_going_back.emplace_back([this](Height last) { discard_after(last); });
}

Height Promises::height() const {
    return blocks_.empty() ? Height{} : blocks_.rbegin()->first;
}

void Promises::take_block(NodeId node, const chain::Block& block) {
    const Height height = block.header.number;
    const auto [known, is_new] =
        blocks_.try_emplace(height, Acknowledged{block.hash, block.transactions, {}});
    if (is_new) transactions_ += block.transactions.size();
    known->second.by.insert(node);
    if (known->second.hash != block.hash)
        script_.violate("acknowledged",
                        fmt::format("{}: node {} replaces block {}, which node {} had executed",
                                    site_.name(), node, height, *known->second.by.begin()));
}

// A recovery must keep what the remaining members have acknowledged. Below its last block, it can
// have other blocks than the lost members had, and so can a backup.
void Promises::discard_after(Height last) {
    const ledger::Reader reader = site_.newest();
    const chain::Continuation newest = ledger::continuations(reader.view()).back();
    for (const auto& [height, block] : blocks_)
        if (height <= last && reader.block_hash(height).value_or(block.hash) != block.hash)
            last = height.previous();
    discarded_.clear();
    for (auto one = blocks_.upper_bound(last); one != blocks_.end(); one = blocks_.erase(one)) {
        const auto& [height, block] = *one;
        discarded_.insert(discarded_.end(), block.transactions.begin(), block.transactions.end());
        for (const NodeId node : block.by)
            if (!chain::is_restart(newest) && newest.members.find(node) != nullptr &&
                site_.machine(node).journals_lost() <= 1)
                script_.violate("acknowledged",
                                fmt::format("{}: the recovery discards block {} of node {}",
                                            site_.name(), height, node));
    }
}

void Promises::read_certificates() {
    for (const auto& [id, machine] : site_.cluster().machines()) read_certificates_of(*machine);
}

void Promises::read_certificates_of(const Machine& machine) {
    const ledger::Reader reader = ledger::reader_at_head(machine.store_disk());
    const chain::Continuations recoveries = ledger::continuations(reader.view());
    auto& [life, upto] = read_[machine.id()];
    if (std::exchange(life, machine.lives()) != machine.lives()) upto = {};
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
