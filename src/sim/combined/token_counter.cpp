// Each block counts once, also if a restart discards it later.
#include "sim/combined/token_counter.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/hash.h"
#include "ledger/contracts/contract.h"
#include "sim/combined/users.h"

namespace holdfast::sim {

TokenCounter::TokenCounter(const Tokens& tokens, LedgerSite& site, Script& script)
    : tokens_(tokens), site_(site), script_(script) {
    site.on_block.emplace_back([this](NodeId, const ledger::Executed& it) { take_block(it); });
    site.on_going_back.emplace_back([this](Height) {
        if (had_vault_ && !has_contract(site_, links::token_link::address())) {
            had_vault_ = false;
            script_.count("vault lost with its deposits");
        }
    });
}

void TokenCounter::count(const TravellingToken& token, std::string_view what) {
    script_.count(fmt::format("{} {}", token.kind(), what));
}

void TokenCounter::take_block(const ledger::Executed& executed) {
    if (!blocks_.insert(executed.block.hash).second) return;
    for (const auto& one : executed.block.transactions)
        if (can_pay(one->transaction.data)) take_call(one->transaction.data);
    for (const chain::Receipt& receipt : executed.receipts) {
        for (const chain::Log& log : receipt.logs) take_log(log);
        for (const BundleEvent& event : bundle_events_in(receipt)) take_event(event);
    }
}

void TokenCounter::take_call(const Bytes& data) {
    const Hash32 now = site_.instance();
    const auto [first, is_new] = first_instances_.try_emplace(crypto::sha256(data), now);
    if (is_new) return;
    for (const TravellingToken& token : tokens_.all())
        if (!token.is_money() && !std::ranges::search(data, token.asset.view()).empty())
            count(token,
                  first->second == now ? "proof replayed" : "proof replayed after lost blocks");
}

void TokenCounter::take_log(const chain::Log& log) {
    static const Hash32 transfer = ledger::abi::topic("Transfer(address,address,uint256)");
    if (log.topics.size() < 3 || log.topics[0] != transfer) return;
    const auto token = std::ranges::find(
        tokens_.all(), log.address, [this](const auto& one) { return one.contract_on(site_); });
    if (token == tokens_.all().end()) return;
    const Hash32 from = log.topics[1], to = log.topics[2];
    if (token->home == &site_) {
        const Hash32 vault = ledger::abi::word_of(links::token_link::address());
        had_vault_ = had_vault_ || to == vault;
        if (to == vault) count(*token, "deposited");
        if (from == vault) count(*token, "withdrawn");
        return;
    }
    if (to.is_zero()) count(*token, "unwrapped");
    if (!from.is_zero()) return;
    count(*token, "wrapped");
    if (site_.plan().is_private_ledger()) count(*token, "wrapped on a private ledger");
    if (site_.money() != site_.id()) count(*token, "wrapped on a part");
}

void TokenCounter::take_event(const BundleEvent& event) {
    if (event.payer) return;
    const chain::Bundle& bundle = bundles_.try_emplace(event.name, event.bundle).first->second;
    const bool is_committed = event.status == chain::BundleStatus::committed;
    const bool is_again = is_committed && !committed_.insert(event.name).second;
    for (const chain::Move& move : bundle.moves) {
        const TravellingToken* token = tokens_.find(move.asset);
        if (token == nullptr || token->is_money()) continue;
        if (is_again) count(*token, "committed again after lost blocks");
        if (bundle.coordinator() != site_.id()) continue;
        if (is_committed && bundle.moves.size() > 1) count(*token, "sold");
        if (event.status == chain::BundleStatus::aborted) count(*token, "bundle aborted");
    }
}

}  // namespace holdfast::sim
