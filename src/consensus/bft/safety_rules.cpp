// Decides what this node may sign.
#include "consensus/bft/safety_rules.h"

#include "base/check.h"

namespace holdfast::bft {

const SignedStatement* VoteRecord::contradiction(const Statement& statement) const {
    for (const auto& signed_statement : by_kind_)
        if (signed_statement && chain::conflict(signed_statement->statement, statement))
            return &*signed_statement;
    return nullptr;
}

const SignedStatement* VoteRecord::find(StatementKind kind) const {
    const auto& signed_statement = by_kind_.at(static_cast<size_t>(kind));
    return signed_statement ? &*signed_statement : nullptr;
}

void VoteRecord::add(const SignedStatement& signed_statement) {
    auto& place = by_kind_.at(static_cast<size_t>(signed_statement.statement.kind));
    if (!place) place = signed_statement;
}

void VoteRecord::sign(const SignedStatement& signed_statement) {
    by_kind_.at(static_cast<size_t>(signed_statement.statement.kind)) = signed_statement;
}

bool SafetyRules::allows(const Statement& statement) const {
    if (place_of(statement) <= floor_) return false;
    const auto at = records_.find(place_of(statement));
    if (place_of(statement) <= closed_) {
        const SignedStatement* one = find(place_of(statement), statement.kind);
        return one != nullptr && one->statement == statement;
    }
    return at == records_.end() || at->second.contradiction(statement) == nullptr;
}

void SafetyRules::record(const SignedStatement& signed_statement) {
    CHECK(allows(signed_statement.statement), "bft: a statement that contradicts an earlier one");
    records_[place_of(signed_statement.statement)].add(signed_statement);
}

const SignedStatement* SafetyRules::find(EpochView place, StatementKind kind) const {
    const auto at = records_.find(place);
    return at == records_.end() ? nullptr : at->second.find(kind);
}

void SafetyRules::raise_floor(EpochView floor) {
    if (floor <= floor_) return;
    floor_ = floor;
    records_.erase(records_.begin(), records_.upper_bound(floor));
}

EpochView SafetyRules::highest() const {
    return records_.empty() ? closed() : std::max(closed(), records_.rbegin()->first);
}

}  // namespace holdfast::bft
