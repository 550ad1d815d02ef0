// A ledger that goes back loses keys. So a commit counts only for a node that still has its block.
#include "sim/combined/key_checker.h"

#include <algorithm>

#include <fmt/format.h>

#include "ledger/contracts/links/links_arrivals.h"
#include "links/token_link.h"

namespace holdfast::sim {

KeyChecker::KeyChecker(LedgerSite& site, Script& script) : site_(site), script_(script) {
    site.on_block.emplace_back([this](NodeId node, const ledger::Executed& executed) {
        if (!blocks_.insert(executed.block.hash).second) return;
        for (const chain::Receipt& receipt : executed.receipts)
            for (const BundleEvent& event : bundle_events_in(receipt))
                take_event(event, node, executed.block);
    });
}

void KeyChecker::take_event(const BundleEvent& event, NodeId node, const chain::Block& block) {
    using enum chain::BundleStatus;
    if (event.payer) return;
    if (event.status == unknown) {
        const chain::Bundle& bundle = event.bundle;
        const chain::Move& first = bundle.moves.front();
        if (ledger::is_key_salt(bundle.salt) && bundle.coordinator() != site_.id())
            keys_[event.name] = {bundle.coordinator(), first.from, first.to, bundle.salt};
        return;
    }
    const auto key = keys_.find(event.name);
    if (key == keys_.end()) return;
    auto& commits = commits_[key->second];
    const ledger::LedgerView reader = ledger::reader_at_head(site_.machine(node).store_disk());
    // Older rules store no key, and cannot install the token link.
    if (event.status == committed &&
        reader.account_at_head(links::token_link::address()).code_hash !=
            chain::new_account().code_hash)
        commits.emplace(block.hash, block.header.number);
    const auto is_kept = [&reader](const auto& commit) {
        return reader.block_hash(commit.second) == commit.first;
    };
    if (std::ranges::none_of(commits, is_kept)) return;
    if (event.status == refused) script_.count("repeated transfer refused");
    if (event.status == held)
        script_.violate("once", fmt::format("{} holds {}, and has committed another attempt",
                                            site_.name(), to_hex0x(event.name.view())));
}

}  // namespace holdfast::sim
