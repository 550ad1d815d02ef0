// The statements and certificates of one view.
#pragma once

#include <array>
#include <map>

#include "consensus/bft/values.h"
#include "consensus/quorum.h"

namespace holdfast::bft {

enum class SignatureState : uint8_t {
    unchecked,  ///< came from its signer, so only that can be blamed if it is bad
    checking,
    good,
};

struct ReceivedStatement {
    SignedStatement signed_statement;
    SignatureState trust = SignatureState::unchecked;
};

class Slot {
  public:
    /// Records the first statement of a kind. One that is known to be good replaces one that is
    /// not. Returns a statement of the signer that this one contradicts, even if it was just
    /// replaced.
    std::optional<SignedStatement> add_statement(NodeId signer,
                                                 const SignedStatement& signed_statement,
                                                 SignatureState trust);
    /// Null if the signer has no statement of the kind.
    [[nodiscard]] const ReceivedStatement* find(NodeId signer, StatementKind kind) const;
    /// The signature of what was found is being checked.
    void mark_checking(NodeId signer, StatementKind kind);
    /// The signature was bad: as if the statement had never come.
    void drop(NodeId signer, StatementKind kind);
    /// Forgets everything from the signer but what is in certificates.
    void forget(NodeId signer) { received_.erase(signer); }

    struct Support {
        consensus::Weight good = 0;
        consensus::Weight checking = 0;
        std::vector<NodeId> unchecked;
    };
    /// For one statement, by the weights of `members`.
    [[nodiscard]] Support support(const Statement& statement,
                                  const consensus::Members& members) const;
    /// From all good signatures of the statement.
    [[nodiscard]] Certificate certificate(const Statement& statement) const;

    /// Accepted certificates, by kind.
    std::optional<Certificate> notarized;
    std::optional<Certificate> skipped;
    std::optional<Certificate> finalized;
    /// What the view's leader proposed, as far as known here. More than one is a lie.
    std::vector<Hash32> proposed;

    [[nodiscard]] bool is_cleared() const { return notarized || skipped || finalized; }
    [[nodiscard]] std::optional<Certificate>& of_kind(StatementKind kind);
    [[nodiscard]] const std::optional<Certificate>& of_kind(StatementKind kind) const;

  private:
    std::map<NodeId, std::array<std::optional<ReceivedStatement>, 4>> received_;
};

}  // namespace holdfast::bft
