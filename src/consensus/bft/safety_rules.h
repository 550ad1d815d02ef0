// The one place that decides whether this node may sign a statement: in normal operation, in replay
// and when catching up. With the same record, it detects when others lie.
#pragma once

#include <array>
#include <map>

#include "consensus/bft/values.h"

namespace holdfast::bft {

/// A statement without its signature was promised, but not made: a device still has to sign it.
inline bool is_signed(const SignedStatement& signed_statement) {
    return !signed_statement.signature.is_zero();
}

/// What one validator has signed in one view: at most one statement of each kind.
class VoteRecord {
  public:
    /// Null if an honest node may also make this statement. Repeating a statement is honest.
    [[nodiscard]] const SignedStatement* contradiction(const Statement& statement) const;
    /// Null if nothing of the kind is recorded.
    [[nodiscard]] const SignedStatement* find(StatementKind kind) const;
    /// Calls `visit` for each statement, by ascending kind.
    template <class Visit>
    void each(Visit visit) const {
        for (const auto& signed_statement : by_kind_)
            if (signed_statement) visit(*signed_statement);
    }
    /// The first of a kind stays.
    void add(const SignedStatement& signed_statement);
    void sign(const SignedStatement& signed_statement);

  private:
    std::array<std::optional<SignedStatement>, 4> by_kind_;
};

/// A node's own statements. A forgotten statement must not be contradicted. So nothing is signed up
/// to a floor, which only rises: at final views, and above what a lost journal may have held. Up to
/// `closed`, earlier statements stay and none are added.
class SafetyRules {
  public:
    [[nodiscard]] bool allows(const Statement& statement) const;
    /// The statement must be allowed.
    void record(const SignedStatement& signed_statement);
    /// Adds the signature to a statement that was recorded without.
    void sign(const SignedStatement& signed_statement) {
        records_.at(place_of(signed_statement.statement)).sign(signed_statement);
    }
    /// The statement in that view, or null.
    [[nodiscard]] const SignedStatement* find(EpochView place, StatementKind kind) const;
    /// From now on, nothing is signed at or below `floor`.
    void raise_floor(EpochView floor);
    [[nodiscard]] EpochView floor() const { return floor_; }
    void close(EpochView upto) { closed_ = std::max(closed_, upto); }
    /// The highest place where nothing new may be signed.
    [[nodiscard]] EpochView closed() const { return std::max(floor_, closed_); }
    /// Nothing was signed there, and nothing will be.
    [[nodiscard]] bool is_silent(EpochView at) const {
        return at <= closed() && !records_.contains(at);
    }
    /// The highest place at which this node signed anything, or may have.
    [[nodiscard]] EpochView highest() const;
    /// Everything above the floor, by ascending place.
    [[nodiscard]] const std::map<EpochView, VoteRecord>& all() const { return records_; }

  private:
    std::map<EpochView, VoteRecord> records_;
    EpochView floor_, closed_;
};

}  // namespace holdfast::bft
