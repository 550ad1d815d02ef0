// What validators of Byzantine agreement sign, and which two signed statements prove dishonesty.
// Used by the engine, by its detector of dishonest members, and by the ledger, which punishes.
#pragma once

#include "base/codec.h"
#include "base/number.h"
#include "crypto/ed25519.h"

namespace holdfast::chain {

namespace errc {
inline constexpr Errc evidence_malformed{"evidence.malformed"};
inline constexpr Errc evidence_no_conflict{"evidence.no_conflict"};  ///< an honest node signs both
inline constexpr Errc evidence_bad_signature{"evidence.bad_signature"};
}  // namespace errc

enum class StatementKind : uint8_t {
    propose = 0,   ///< by the leader of a view: this is my proposal
    notarize = 1,  ///< the proposal is valid and the first of its view that I saw
    skip = 2,      ///< I will not finalize anything in this view; without a digest
    finalize = 3,  ///< I saw the proposal notarized, and have not skipped the view
};

struct Statement {
    StatementKind kind = StatementKind::skip;
    uint64_t epoch = 0;
    uint64_t view = 0;
    Hash32 digest;  ///< of the proposal; zero in a skip
    auto operator<=>(const Statement&) const = default;
};

/// What a signature on the statement covers. It has a type of its own, so that the signature is
/// valid for nothing else.
Bytes statement_bytes(const Hash32& genesis, const Statement& statement);

/// Whether no honest node signs both, in any order and despite crashes: two proposals, or two votes
/// of one kind, for different digests of a view; a finalization and a skip; a finalization of
/// another digest than the notarized one. Statements of two views or epochs never conflict.
bool conflict(const Statement& one, const Statement& other);

struct SignedStatement {
    Statement statement;
    crypto::NodeSignature signature;
    bool operator==(const SignedStatement&) const = default;
};

/// Two conflicting statements of one signer: they prove its offence without a witness.
struct Evidence {
    NodeId offender;
    SignedStatement first;
    SignedStatement second;
    bool operator==(const Evidence&) const = default;
};

inline constexpr size_t evidence_bytes = 8 + 2 * (1 + 8 + 8 + 32 + 64);

Bytes encode(const Evidence& evidence);
/// Errors: errc::evidence_malformed.
Result<Evidence> decode_evidence(ByteView bytes);
/// `key` is the voting key of the accused. Errors: evidence_no_conflict, evidence_bad_signature.
Status verify_evidence(const Evidence& evidence, const crypto::NodePublicKey& key,
                       const Hash32& genesis);

void fields(auto& codec, Like<Statement> auto& it) {
    codec.one_of(it.kind, StatementKind::propose, StatementKind::finalize);
    codec(it.epoch, it.view, it.digest);
    codec.expect([&] { return it.kind != StatementKind::skip || it.digest.is_zero(); });
}
void fields(auto& codec, Like<SignedStatement> auto& it) {
    codec(it.statement, it.signature);
}
void fields(auto& codec, Like<Evidence> auto& it) {
    codec(it.offender, it.first, it.second);
}

}  // namespace holdfast::chain
