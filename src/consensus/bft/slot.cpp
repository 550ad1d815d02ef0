// The statements and certificates of one view.
#include "consensus/bft/slot.h"

#include "base/check.h"

namespace holdfast::bft {

std::optional<SignedStatement> Slot::add_statement(NodeId signer,
                                                   const SignedStatement& signed_statement,
                                                   SignatureState trust) {
    auto& of_signer = received_[signer];
    std::optional<SignedStatement> contradicted;
    for (const auto& earlier : of_signer)
        if (earlier &&
            chain::conflict(earlier->signed_statement.statement, signed_statement.statement))
            contradicted = earlier->signed_statement;
    auto& place = of_signer.at(static_cast<size_t>(signed_statement.statement.kind));
    if (!place || (trust == SignatureState::good && place->trust != SignatureState::good))
        place = ReceivedStatement{.signed_statement = signed_statement, .trust = trust};
    return contradicted;
}

const ReceivedStatement* Slot::find(NodeId signer, StatementKind kind) const {
    const auto at = received_.find(signer);
    if (at == received_.end()) return nullptr;
    const auto& place = at->second.at(static_cast<size_t>(kind));
    return place ? &*place : nullptr;
}

void Slot::mark_checking(NodeId signer, StatementKind kind) {
    received_.at(signer).at(static_cast<size_t>(kind))->trust = SignatureState::checking;
}

void Slot::drop(NodeId signer, StatementKind kind) {
    if (const auto at = received_.find(signer); at != received_.end())
        at->second.at(static_cast<size_t>(kind)).reset();
}

Slot::Support Slot::support(const Statement& statement, const consensus::Members& members) const {
    Support support;
    for (const consensus::Voter& voter : members.voters) {
        const auto at = received_.find(voter.id);
        if (at == received_.end()) continue;
        const auto& place = at->second.at(static_cast<size_t>(statement.kind));
        if (!place || place->signed_statement.statement != statement) continue;
        switch (place->trust) {
            case SignatureState::good:
                support.good += voter.weight;
                break;
            case SignatureState::checking:
                support.checking += voter.weight;
                break;
            case SignatureState::unchecked:
                support.unchecked.push_back(voter.id);
                break;
        }
    }
    return support;
}

Certificate Slot::certificate(const Statement& statement) const {
    Certificate certificate{.statement = statement, .signatures = {}};
    for (const auto& [signer, by_kind] : received_) {
        const auto& place = by_kind.at(static_cast<size_t>(statement.kind));
        if (place && place->trust == SignatureState::good &&
            place->signed_statement.statement == statement)
            certificate.signatures.emplace_back(signer, place->signed_statement.signature);
    }
    return certificate;
}

std::optional<Certificate>& Slot::of_kind(StatementKind kind) {
    CHECK(kind != StatementKind::propose, "a proposal itself has no certificate");
    if (kind == StatementKind::notarize) return notarized;
    return kind == StatementKind::skip ? skipped : finalized;
}

const std::optional<Certificate>& Slot::of_kind(StatementKind kind) const {
    CHECK(kind != StatementKind::propose, "a proposal itself has no certificate");
    if (kind == StatementKind::notarize) return notarized;
    return kind == StatementKind::skip ? skipped : finalized;
}

}  // namespace holdfast::bft
