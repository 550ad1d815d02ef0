// Statements and evidence: encoding, and which statements conflict.
#include "chain/members/statement.h"

namespace holdfast::chain {

Bytes statement_bytes(const Hash32& genesis, const Statement& statement) {
    ByteWriter body(1 + sizeof(uint64_t) + Hash32::size_bytes);
    body.u8(static_cast<uint8_t>(statement.kind));
    body.u64(statement.view);
    body.fixed(statement.digest);
    return crypto::signing_bytes("statement", genesis, statement.epoch, body.take());
}

bool conflict(const Statement& one, const Statement& other) {
    if (one.epoch != other.epoch || one.view != other.view) return false;
    const auto kinds = [&](StatementKind a, StatementKind b) {
        return (one.kind == a && other.kind == b) || (one.kind == b && other.kind == a);
    };
    if (kinds(StatementKind::skip, StatementKind::finalize)) return true;
    const bool comparable =
        one.kind == other.kind || kinds(StatementKind::notarize, StatementKind::finalize);
    return comparable && one.digest != other.digest;
}

Bytes encode(const Evidence& evidence) {
    return encoded(evidence);
}

Result<Evidence> decode_evidence(ByteView bytes) {
    auto evidence = decoded<Evidence>(bytes);
    if (!evidence) return fail(errc::evidence_malformed, describe(evidence.error()));
    return evidence;
}

Status verify_evidence(const Evidence& evidence, const crypto::NodePublicKey& key,
                       const Hash32& genesis) {
    if (!conflict(evidence.first.statement, evidence.second.statement))
        return fail(errc::evidence_no_conflict);
    for (const SignedStatement* part : {&evidence.first, &evidence.second})
        if (!crypto::verify(key, statement_bytes(genesis, part->statement), part->signature))
            return fail(errc::evidence_bad_signature);
    return {};
}

}  // namespace holdfast::chain
