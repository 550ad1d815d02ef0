// Each node repeats its announcement every few seconds, so an entry that is not renewed expires.
#include "node/members/known_rules.h"

namespace holdfast::node {
namespace {

constexpr Duration interval = 5s;
constexpr Duration silent_after = 4 * interval;
/// A private ledger repeats a message after up to ten minutes (private/group/outbox.cpp).
constexpr Duration private_silent_after = 1200s;

}  // namespace

void KnownRules::on_tick() {
    if (context_.now() < next_) return;
    next_ = context_.now() + interval;
    if (!context_.observes)
        context_.broadcast(env::Priority::bulk, RulesKnown{context_.config.newest_rules});
    const bool is_private_ledger = context_.genesis.traits().is_private;
    const Duration recent = is_private_ledger ? private_silent_after : silent_after;
    for (auto& [id, announced] : announced_)
        announced.is_recent = announced.at + recent >= context_.now();
    std::erase_if(announced_, [&](const auto& one) {
        return !one.second.is_recent && context_.members.find(one.first) == nullptr;
    });
}

std::vector<std::pair<NodeId, chain::RuleSet>> KnownRules::all() const {
    std::vector<std::pair<NodeId, chain::RuleSet>> result;
    result.reserve(announced_.size());
    for (const auto& [id, announced] : announced_)
        if (announced.is_recent) result.emplace_back(id, announced.newest);
    return result;
}

std::optional<chain::RuleSet> KnownRules::last_announced_by(NodeId member) const {
    const auto found = announced_.find(member);
    return found == announced_.end() ? std::nullopt : std::optional(found->second.newest);
}

}  // namespace holdfast::node
